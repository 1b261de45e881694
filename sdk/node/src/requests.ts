// Checks a request of `call` against the .proto files.

import * as is from "./checks.js";
import { invalid } from "./failure.js";
import { enums, type Field, messages } from "./generated/schema.js";

/** The generated types allow a number, a bigint and a decimal string for 64 bits, but only a number for 32. */
function integer(bits: 32 | 64, signed: boolean): is.Check {
  const least = signed ? -(2n ** BigInt(bits - 1)) : 0n;
  const most = least + 2n ** BigInt(bits) - 1n;
  const isLong = (value: unknown) => typeof value === "bigint" || (typeof value === "string" && /^-?\d+$/.test(value));
  return is.must(`a whole number from ${least} to ${most}`, (value) => {
    if (!Number.isSafeInteger(value) && !(bits === 64 && isLong(value))) return false;
    const exact = BigInt(value as number);
    return least <= exact && exact <= most;
  });
}

/** By the name of a type. Messages and enums are added when they are first needed. */
const checks = new Map<string, is.Check>([
  ["string", is.text],
  ["bytes", is.bytes],
  ["bool", is.flag],
  ["int32", integer(32, true)],
  ["uint32", integer(32, false)],
  ["int64", integer(64, true)],
  ["sfixed64", integer(64, true)],
  ["sint64", integer(64, true)],
  ["uint64", integer(64, false)],
  ["fixed64", integer(64, false)],
  ["double", is.number],
  [".google.protobuf.Timestamp", is.date],
]);

function checkOfType(type: string): is.Check {
  let check = checks.get(type);
  if (!check) {
    const name = type.slice(type.lastIndexOf(".") + 1);
    const values: unknown[] | undefined = enums[type];
    check = values ? is.must(`a value of pb.${name}`, (value) => values.includes(value)) : checkOfMessage(type, name);
    checks.set(type, check);
  }
  return check;
}

function checkOfField({ type, many }: Field): is.Check {
  // The type is looked up late, because a message may contain itself.
  const one: is.Check = (field, value) => checkOfType(type)(field, value);
  if (many === "map") return is.recordOf((field, value) => value === undefined || one(field, value));
  return many === "list" ? is.arrayOf(one) : one;
}

function checkOfMessage(type: string, what: string): is.Check {
  const described = messages[type];
  if (!described) throw new Error(`the SDK has no check for the type ${type}`);
  const fields = Object.entries(described);
  const byName = Object.fromEntries(fields.map(([name, field]) => [name, checkOfField(field)]));
  const checkFields = is.shape<typeof described>(what, byName);
  return (path, value) => {
    checkFields(path, value);
    // Of two fields of a oneof, a node would see only the last.
    const chosen = new Map<string, string>();
    for (const [name, { oneof }] of fields) {
      if (oneof === undefined || !is.isGiven((value as Record<string, unknown>)[name])) continue;
      const other = chosen.get(oneof);
      if (other) throw invalid(path ? `${path}.${name}` : name, `must not be given together with ${other}`);
      chosen.set(oneof, name);
    }
  };
}

/** Throws InvalidArgumentError unless the value is a message of the type, such as "TrimRequest". */
export function checkRequest(type: string, value: unknown): void {
  checkOfType(`.tidemark.v1.${type}`)("", value);
}
