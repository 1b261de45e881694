// Checks of the shapes of arguments. JavaScript has no compiler to find a misspelt field, and neither has a spread in
// TypeScript. To ignore such a field could turn a dry run into a real one.

import { types } from "node:util";
import { invalid } from "./failure.js";
import { toCount } from "./values.js";

/** Throws InvalidArgumentError unless the value suits the field. */
export type Check = (field: string, value: unknown) => void;

/** Returns "Object", "Map", "String" and so on. Unlike instanceof, it also works across contexts of node:vm. */
const kindOf = (value: unknown) => Object.prototype.toString.call(value).slice("[object ".length, -1);

export const isRecord = (value: unknown): value is Record<string, unknown> => kindOf(value) === "Object";

export const isGiven = (value: unknown): boolean => value !== undefined && value !== null;

/** Returns the check that `holds` describes. Its error names only the type of the value, which may be a secret. */
export function must(be: string, holds: (value: unknown) => boolean): Check {
  return (field, value) => {
    if (!holds(value)) throw invalid(field, `must be ${be}, not this ${kindOf(value).toLowerCase()} value`);
  };
}

const isText = (value: unknown) => typeof value === "string" && value.isWellFormed();

export const text = must("a string of valid Unicode", isText);
export const name = must("a string of valid Unicode that is not empty", (value) => isText(value) && value !== "");
export const flag = must("true or false", (value) => typeof value === "boolean");
export const number = must("a number", (value) => typeof value === "number");
export const bytes = must("a Uint8Array", types.isUint8Array);
export const content = must("a string of valid Unicode or a Uint8Array", (v) => isText(v) || types.isUint8Array(v));
export const date = must("a valid Date", (value) => types.isDate(value) && !Number.isNaN(value.getTime()));
export const array = must("an array", Array.isArray);
export const callback = must("a function", (value) => typeof value === "function");

const isNumeric = (value: unknown) => ["bigint", "number", "string"].includes(typeof value);
const numeric = must("a bigint, a number or a decimal string", isNumeric);
const record = must("a plain object", isRecord);

export const count: Check = (field, value) => {
  numeric(field, value);
  toCount(field, value as bigint | number | string);
};

export function arrayOf(item: Check): Check {
  return (field, value) => {
    array(field, value);
    for (const [at, each] of (value as unknown[]).entries()) item(`${field}[${at}]`, each);
  };
}

export function recordOf(item: Check): Check {
  return (field, value) => {
    record(field, value);
    for (const [key, each] of Object.entries(value as object)) {
      text(`a key of ${field}`, key);
      item(`${field}.${key}`, each);
    }
  };
}

/** A check for each field of T. The compiler thereby keeps a shape and its interface alike. */
export type Fields<T> = Record<keyof T & string, Check>;

/**
 * Returns the check of an object with these fields and no others. A field that is null or undefined counts as absent.
 * If the object is a whole argument, pass "" as its field: errors then name its fields without a prefix.
 */
export function shape<T>(what: string, fields: Fields<T>, required: readonly (keyof T & string)[] = []): Check {
  const checks = new Map<string, Check>(Object.entries(fields));
  const needed = new Set<string>(required);
  return (field, value) => {
    record(field || what, value);
    const prefix = field && `${field}.`;
    for (const name in value as object) {
      if (!checks.has(name)) throw invalid(prefix + name, `is not a field of ${what}; ${advice(name, checks)}`);
    }
    for (const [name, check] of checks) {
      const each = (value as Record<string, unknown>)[name];
      if (isGiven(each) || needed.has(name)) check(prefix + name, each);
    }
  };
}

function advice(unknown: string, checks: Map<string, Check>): string {
  const names = [...checks.keys()];
  const meant = names.find((name) => name.toLowerCase() === unknown.replaceAll("_", "").toLowerCase());
  return meant ? `write ${meant}` : `it has ${names.join(", ") || "none"}`;
}
