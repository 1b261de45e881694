// A gateway ends a session whose frame it cannot parse. These checks follow protobuf's JSON, so a call fails alone.

import { utf8 } from "./encoding.js";
import { check, checkText, isTime } from "./validate.js";
import { requestFields, type DeviceFrame } from "./wire.js";

/** A gateway takes 512 KiB, of which the id needs some. */
const maxBytes = (512 << 10) - 32;

const isWhole = (signed: boolean, bits: number) => (value: unknown) =>
  typeof value !== "object" && (signed ? /^-?(0|[1-9]\d*)$/ : /^(0|[1-9]\d*)$/).test(String(value)) &&
  Math.abs(Number(value)) <= 2 ** bits - 1;
const matches = (pattern: RegExp) => (value: unknown) => typeof value === "string" && pattern.test(value);

function isBase64(value: unknown): boolean {
  if (!matches(/^([A-Za-z\d+/]*|[\w-]*)={0,2}$/)(value)) return false;
  const rest = (value as string).length % 4;
  return (value as string).endsWith("=") ? rest === 0 : rest !== 1;
}

const scalars: Record<string, (value: unknown) => boolean> = {
  string: (value) => typeof value === "string",
  bool: (value) => typeof value === "boolean",
  base64: isBase64,
  uint32: isWhole(false, 32),
  uint64: isWhole(false, 64),
  int32: isWhole(true, 31),
  int64: isWhole(true, 63),
  Timestamp: (value) => typeof value === "string" && isTime(value),
  Duration: matches(/^-?\d+(\.\d{1,9})?s$/),
};

/** Returns the fields that JSON would carry. */
function fieldsOf(path: string, value: unknown): [string, unknown][] {
  check(Object.prototype.toString.call(value) === "[object Object]", path, "must be an object");
  return Object.entries(value!).filter(([, field]) => field !== undefined);
}

function checkValue(path: string, type: string, given: unknown): void {
  const value = given instanceof Date ? given.toJSON() : given;
  const fields = requestFields[type];
  if (type.endsWith("[]")) {
    check(Array.isArray(value), path, "must be an array");
    for (const item of value as unknown[]) checkValue(path, type.slice(0, -2), item);
  } else if (type.endsWith("{}")) {
    for (const [key, item] of fieldsOf(path, value)) {
      checkText(path, key, maxBytes);
      checkValue(`${path}.${key}`, type.slice(0, -2), item);
    }
  } else if (fields) {
    for (const [name, field] of fieldsOf(path, value)) {
      const fieldType = fields[name.replace(/[A-Z]/g, (letter) => "_" + letter.toLowerCase())];
      check(typeof fieldType === "string", name, `is no field of ${path}`);
      if (field !== null) checkValue(`${path}.${name}`, fieldType!, field);
    }
  } else {
    const holds = scalars[type]?.(value) ?? (typeof value === "number" || type.split("|").includes(value as string));
    check(holds && typeof value !== "bigint", path, "must be of the type " + type);
    if (typeof value === "string") checkText(path, value, maxBytes);
  }
}

/** Throws unless it is one request that an app may send. */
export function checkCall(request: DeviceFrame): void {
  const names = fieldsOf("request", request).filter(([, field]) => field !== null).map(([name]) => name);
  for (const name of names) check(!/^(hello|frames|report|history|after)$/.test(name), name, "is the device's to send");
  checkValue("request", "DeviceFrame", request);
  check(names.filter((name) => !/^(id$|accept)/.test(name)).length === 1, "request", "must have exactly one call");
  check(utf8(JSON.stringify(request)).length <= maxBytes, "request", "must have less than 512 KiB of JSON");
}
