// Makes results acceptable to JSON.stringify, which throws for a bigint.

function digits(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(digits);
  return typeof value === "bigint" ? String(value) : value;
}

function toJSON(this: object): object {
  // The program has chosen a form for all bigints.
  if ("toJSON" in BigInt.prototype) return this;
  return Object.fromEntries(Object.entries(this).map(([key, value]) => [key, digits(value)]));
}

/** It is not enumerable and not on a prototype, so a result still equals a plain object with the same fields. */
const property: PropertyDescriptor = { value: toJSON, writable: true, configurable: true };

/** Reports whether the value is a bigint, or an array with one. It prepares the objects within the value. */
function prepare(value: unknown): boolean {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return typeof value === "bigint";
  let found = false;
  for (const each of Array.isArray(value) ? value : Object.values(value)) found = prepare(each) || found;
  if (Array.isArray(value)) return found;
  if (found) Object.defineProperty(value, "toJSON", property);
  return false;
}

/** Returns the result, whose bigints JSON.stringify now writes as decimal strings, at any depth. */
export function withJson<T>(result: T): T {
  prepare(result);
  return result;
}
