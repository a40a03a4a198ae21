/** A WAL record, and with its parents all WAL up to it. `lsn` is its end. */
export type WalRecord = {parent: WalRecord | undefined; lsn: number; timeline: number; isImport: boolean};

export function firstRecord(): WalRecord {
  return {parent: undefined, lsn: 0x3000000, timeline: 1, isImport: false};
}

export function append(parent: WalRecord, kind: 'commit' | 'checkpoint' | 'import' | 'promotion'): WalRecord {
  const bytes = {commit: 200, checkpoint: 120, promotion: 56, import: 100 * 1024 ** 2}[kind];
  const timeline = parent.timeline + (kind === 'promotion' ? 1 : 0);
  return {parent, lsn: parent.lsn + bytes, timeline, isImport: kind === 'import'};
}

/** Whether WAL that ends at `end` has this record. */
export function contains(end: WalRecord, record: WalRecord): boolean {
  let at: WalRecord | undefined = end;
  while (at !== undefined && at.lsn > record.lsn) at = at.parent;
  return at === record;
}

/** The farthest record after `from`, on the way to `to`, before the next import. It is the import itself if that comes first. */
export function nextStop(from: WalRecord, to: WalRecord): WalRecord {
  let stop = to;
  for (let at = to; at !== from && at.parent !== undefined; at = at.parent)
    if (at.isImport) stop = at.parent === from ? at : at.parent;
  return stop;
}
