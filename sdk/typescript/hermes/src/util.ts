/** Stands in for the function of node:util, for values of JSON. */
export function isDeepStrictEqual(a: unknown, b: unknown): boolean {
  if (!a || !b || typeof a !== "object" || typeof b !== "object") return Object.is(a, b);
  if (Array.isArray(a) !== Array.isArray(b) || Object.keys(a).length !== Object.keys(b).length) return false;
  return Object.entries(a).every(([key, value]) => key in b && isDeepStrictEqual(value, Reflect.get(b, key)));
}
