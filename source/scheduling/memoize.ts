/** Wraps a function, so that it is computed once for each object. Only for objects that never change; a result is freed with its object. */
export function memoize<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const results = new WeakMap<Key, Value>();
  return key => results.getOrInsertComputed(key, compute);
}
