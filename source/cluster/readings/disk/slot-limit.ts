/** The parameter in which the repair `slot-limit` notes the configured max_slot_wal_keep_size, and then the values to which it has raised that. */
export const slotLimitNote = 'pgaf.slot_limit';

/** The parameters of ALTER SYSTEM as somebody has configured them, without what that repair has changed. */
export function withConfiguredSlotLimit(parameters: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const [configured = '', ...raised] = parameters.get(slotLimitNote)?.split(',') ?? [];
  const own = new Map(parameters);
  own.delete(slotLimitNote);
  if (raised.includes(own.get('max_slot_wal_keep_size') ?? '')) own.set('max_slot_wal_keep_size', configured);
  return own;
}
