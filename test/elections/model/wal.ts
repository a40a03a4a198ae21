/** A WAL record, and with its parents all WAL up to it. `lsn` is its end. */
export type ModelRecord = {parent: ModelRecord | undefined; lsn: number; timeline: number; isImport: boolean};

export function firstRecord(): ModelRecord {
  return {parent: undefined, lsn: 0x3000000, timeline: 1, isImport: false};
}

export function append(parent: ModelRecord, kind: 'commit' | 'checkpoint' | 'import' | 'promotion'): ModelRecord {
  const bytes = {commit: 200, checkpoint: 120, promotion: 56, import: 100 * 1024 ** 2}[kind];
  const timeline = parent.timeline + (kind === 'promotion' ? 1 : 0);
  return {parent, lsn: parent.lsn + bytes, timeline, isImport: kind === 'import'};
}

/** Whether WAL that ends at `end` has this record. */
export function contains(end: ModelRecord, record: ModelRecord): boolean {
  let at: ModelRecord | undefined = end;
  while (at !== undefined && at.lsn > record.lsn) at = at.parent;
  return at === record;
}

/** The farthest record after `from`, on the way to `to`, before the next import. It is the import itself if that comes first. */
export function nextStop(from: ModelRecord, to: ModelRecord): ModelRecord {
  let stop = to;
  for (let at = to; at !== from && at.parent !== undefined; at = at.parent)
    if (at.isImport) stop = at.parent === from ? at : at.parent;
  return stop;
}
