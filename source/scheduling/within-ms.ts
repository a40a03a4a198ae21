/** The answer, or undefined when it takes longer. */
export async function withinMs<T>(answer: Promise<T>, milliseconds: number): Promise<T | undefined> {
  const limit = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => limit.resolve(undefined), milliseconds);
  const first = await Promise.race([answer, limit.promise]);
  clearTimeout(timer);
  return first;
}
