/** Wraps a function, so that it is computed once for each object. Only for objects that never change; a result is freed with its object. */
export function memoize<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const results = new WeakMap<Key, Value>();
  return key => {
    const known = results.get(key);
    if (known !== undefined) return known;
    const value = compute(key);
    results.set(key, value);
    return value;
  };
}

/** Wraps a function, so that it returns its last result while `keyOf` returns the same values. These have to cover all that the result depends on. */
export function memoizeLast<Given extends readonly unknown[], Value>(
  keyOf: (...given: NoInfer<Given>) => readonly unknown[],
  compute: (...given: Given) => Value,
): (...given: Given) => Value {
  let last: {key: readonly unknown[]; value: Value} | undefined;
  return (...given) => {
    const key = keyOf(...given);
    if (last?.key.length !== key.length || last.key.some((each, index) => each !== key[index]))
      last = {key, value: compute(...given)};
    return last.value;
  };
}
