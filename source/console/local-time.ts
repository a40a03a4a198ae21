/** Month and day in this machine's time zone. */
export function localDay(at: number): string {
  if (!Number.isFinite(at)) return '??-??';
  const date = new Date(at);
  return [date.getMonth() + 1, date.getDate()].map(part => String(part).padStart(2, '0')).join('-');
}

/** The time of day in this machine's time zone, in 24-hour format. */
export function localTimeOfDay(at: number): string {
  if (!Number.isFinite(at)) return '??:??:??';
  const date = new Date(at);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(part => String(part).padStart(2, '0')).join(':');
}

export function dayAndTime(at: number): string {
  return `${localDay(at)} ${localTimeOfDay(at)}`;
}
