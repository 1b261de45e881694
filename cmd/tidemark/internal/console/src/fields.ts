// What a person types. A field takes what the pages print, and an error names a field by its label.

import { Failure } from "./client.js";
import { sizeUnits } from "./format.js";
import type { Params } from "./route.js";

export interface Field {
  label: string;
  hint?: string;
  required?: boolean;
  type?: "password";
  /** Makes it a choice. The first option is the default. */
  options?: string[];
  /** Returns a text that is not blank as the command line takes it, or throws what is wrong with it. */
  parse?: (typed: string) => string;
  /** Its name in requests, if that differs from its name in the form. */
  api?: string;
  /** Typing into this field empties the field with that name. */
  excludes?: string;
}

/** Fields are the inputs of a form, by the name of their value. */
export type Fields = Record<string, Field>;

/** Returns the values as the command line takes them. It throws at the first bad one, unless it is lenient. */
export function parsed(fields: Fields, values: Params, lenient = false): Params {
  const result = { ...values };
  for (const [name, { label, required, parse }] of Object.entries(fields)) {
    const typed = values[name]?.trim();
    try {
      if (!parse) continue;
      if (!typed && required) throw new Error("it is empty");
      result[name] = typed ? parse(typed) : undefined;
    } catch (error) {
      if (!lenient) throw new Error(`“${label}”: ${(error as Error).message}`, { cause: error });
    }
  }
  return result;
}

/** Returns a node's refusal of a request with labels in place of the API's names and flags. Quoted text stays. */
export function reworded(fields: Fields, error: Error): Error {
  if (!(error instanceof Failure) || error.reason !== "INVALID_ARGUMENT") return error;
  const labels = new Map(Object.entries(fields).map(([name, { api = name, label }]) => [api, `“${label}”`]));
  // The message begins with the path of a field. Elsewhere, only an underscore tells a name from a plain word.
  const message = error.message.replace(/"(?:[^"\\]|\\.)*"|^[\w.]+|\w+_\w+| \(--[\w-]+\)/g, (part) =>
    part[0] === " " ? "" : part[0] === '"' ? part : labels.get(part.split(".").at(-1)!) ?? part);
  return new Failure(message, error.status, error.reason);
}

/** Removes the commas of 1,000. Those of 1,5 stay, since that may mean one and a half. */
const ungrouped = (typed: string) =>
  typed.replace(/(?<![\d,.])\d{1,3}(,\d{3})+(?![\d,])/g, (digits) => digits.replaceAll(",", ""));

export function countText(typed: string): string {
  const digits = ungrouped(typed);
  if (!/^\d+$/.test(digits)) throw new Error(`${typed} is not a whole number such as 1,000`);
  if (BigInt(digits) >= 2n ** 63n) throw new Error(`${typed} is too large`);
  return String(BigInt(digits));
}

export const seqText = (typed: string) => countText(typed.replace(/^#(?=\d)/, ""));

/** Returns the bytes of 1,000 or 1.5 GiB. */
export function sizeText(typed: string): string {
  const [, n, unit = ""] = /^(\d*\.?\d+) *(\w*)$/.exec(ungrouped(typed)) ?? [];
  const power = sizeUnits.indexOf(unit || "B");
  if (!n || power < 0) throw new Error(`${typed} is not a number of bytes, or a size such as 1 GiB`);
  return countText(power ? String(BigInt(Math.ceil(Number(n) * 1024 ** power))) : n);
}

const unitSeconds: Record<string, number> = { ms: 0.001, s: 1, m: 60, h: 3600, d: 86400, w: 7 * 86400, y: 365 * 86400 };

const durationPart = /(\d*\.?\d+)(ms|[smhdwy])/g;

/** Takes 30d, 1d12h or 30 min. A number alone means hours. 30m0s tells the command line that no months are meant. */
export function durationText(typed: string): string {
  const text = ungrouped(typed).replace(/(?<!\d)\s+|\s+(?![\d\s])/g, "")
    .replace(/min$/, "m0s").replace(/^[\d.]+$/, "$&h");
  if (text.replace(durationPart, "")) throw new Error(`${typed} is not a number of hours, or a duration such as 30d`);
  if (!(parseFloat(durationOf(text)) <= 290 * unitSeconds.y!)) throw new Error(`${typed} is longer than 290 years`);
  return text;
}

/** Returns the Duration of the API for a result of durationText. */
export function durationOf(text: string): string {
  let seconds = 0;
  for (const [, n, unit] of text.matchAll(durationPart)) seconds += Number(n) * unitSeconds[unit!]!;
  return `${Math.round(seconds * 1000) / 1000}s`;
}

/** Returns a Duration of the API exactly, as a field takes it. */
export function durationField(of: string | undefined): string {
  if (!of) return "";
  const unit = ([[86400, "d"], [3600, "h"], [60, "min"]] as const).find(([size]) => parseFloat(of) % size === 0);
  return unit ? parseFloat(of) / unit[0] + unit[1] : of;
}

/** A test compares these with the verbs of the nodes. */
const verbs = [
  "read", "tail", "append", "append-as", "ack", "ack-any", "revise", "trim", "delete", "recipients", "policy",
  "import", "changes", "backup", "audit", "member", "admin", "inspect", "sign-out", "erase-user", "moderate",
];

/** Returns verbs with commas between them. */
export function verbsText(typed: string): string {
  const names = typed.match(/[^\s,]+/g) ?? [typed];
  const unknown = names.find((name) => !verbs.includes(name));
  if (unknown) throw new Error(`there is no such verb as ${unknown}. The verbs are ${verbs.join(", ")}`);
  return names.join();
}
