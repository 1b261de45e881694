// JavaScript has no compiler that finds a misspelt field, and a spread hides one in TypeScript. A device that ignored
// `expected_revision` would overwrite another edit, so it refuses what it does not know.

import type { Interval } from "./intervals.js";
import type { Content, SharedOptions, Submission, SyncOptions } from "./options.js";
import { reactionIn } from "./tags.js";
import { notificationLevels, type DialogUpdate, type View } from "./timeline.js";
import { check, checkSeq, checkTags, checkTimeline, checkUser } from "./validate.js";

/** Rule is what a value must be, in words and as a test. */
type Rule = [what: string, holds: (value: unknown) => boolean];

/** Shape has a rule for each field of T, so the compiler notices a new one. */
type Shape<T> = Record<keyof T, Rule>;

/** Unlike instanceof, this also knows the objects of another frame. */
const isA = (kind: string, value: unknown) => Object.prototype.toString.call(value) === `[object ${kind}]`;
const isText = (value: unknown) => typeof value === "string";
const isFunction = (value: unknown) => typeof value === "function";

const text: Rule = ["a string", isText];
const flag: Rule = ["true or false", (value) => typeof value === "boolean"];
const amount: Rule = ["a number, and not negative", (value) => typeof value === "number" && value >= 0];
const callback: Rule = ["a function", isFunction];

const content: Shape<Content> = {
  type: text,
  payload: ["a string or a Uint8Array", (value) => isText(value) || isA("Uint8Array", value)],
  attributes: ["a plain object of strings", (value) => isA("Object", value) && Object.values(value!).every(isText)],
  silent: flag,
  merge: flag,
  replace: flag,
  timerSeconds: amount,
  tags: ["an array of strings", (value) => Array.isArray(value) && value.every(isText)],
};

const submission: Shape<Submission> = {
  ...content, kind: text, timeline: text, id: text, target: amount, clientTime: text, expectedRevision: amount,
  targetId: text,
};

const update: Shape<DialogUpdate> = {
  muted: flag, mutedUntilMillis: amount, pinned: flag, markedUnread: flag, attributes: content.attributes,
  notificationLevel: [notificationLevels.join(" or "), (value) => notificationLevels.includes(value as never)],
};

const view: Shape<View> = {
  tag: text, withoutReplies: flag, last: amount, count: amount, around: amount, after: amount, optimistic: flag,
};

const interval: Shape<Interval> = { first: amount, last: amount };

const options: Shape<Omit<SharedOptions, "name" | "store">> = {
  user: text, device: text, conversations: text, maxAttempts: amount, maxAgeMillis: amount, maxBehind: amount,
  migrations: ["an array of functions", (value) => Array.isArray(value) && value.every(isFunction)],
  overwritingEdits: flag, withoutPushes: flag, dial: callback, token: callback, appVersion: text, onEvent: callback,
  adoptCopy: flag, maxStoreBytes: amount, offline: flag,
};

/** Throws unless an object has only the fields of a shape. One that is null or undefined counts as absent. */
function checkShape(name: string, given: unknown, shape: Record<string, Rule>, required: string[] = []): void {
  check(isA("Object", given), name, "must be an object");
  const fields = given as Record<string, unknown>;
  const known = Object.keys(shape);
  for (const field of Object.keys(fields)) {
    check(known.includes(field), field, `is no field of ${name}, which has ${known.join(", ")}`);
  }
  for (const [field, [what, holds]] of Object.entries(shape)) {
    const absent = fields[field] === undefined || fields[field] === null;
    check(absent ? !required.includes(field) : holds(fields[field]), field, "must be " + what);
  }
}

/** Throws unless it is the content of a message. It may have the other fields of a submission. */
export const checkContent = (given: Content): void => checkShape("the content", given, submission);

/** Throws unless it is a submission. */
export function checkSubmission(given: Submission): void {
  checkShape("the submission", given, submission, ["kind", "timeline"]);
}

/** Throws unless it is an update of a dialog, with the fields that are required. */
export function checkUpdate(given: DialogUpdate, required?: string[]): void {
  checkShape("the update", given, update, required);
}

/** Throws unless it is a view. */
export function checkView(given: View): void {
  checkShape("the view", given, view, ["count"]);
  checkSeq("last", given.last ?? 0);
  checkSeq("count", given.count);
  checkSeq("around", given.around ?? 0);
  checkSeq("after", given.after ?? 0);
  check(!given.around || !given.last, "around", "must not go with last");
  if (!given.tag) return;
  checkTags("tag", [given.tag]);
  const fits = !reactionIn(given.tag) && !given.withoutReplies;
  check(fits, "tag", "must not be that of a reaction, or go with withoutReplies");
}

/** Throws unless it is an interval. */
export const checkInterval = (given: Interval): void => checkShape("the interval", given, interval, ["first", "last"]);

/** Throws unless they are the options of `Device.open`. */
export function checkOptions(given: unknown): void {
  const isStore = (value: unknown) => ["scan", "commit"].every((method) => isFunction(Object(value)[method]));
  checkShape("the options", given, { ...options, store: ["a Store", isStore] }, ["user", "device", "dial", "store"]);
}

/** Throws unless they are the options of `openShared`. */
export function checkSharedOptions(given: unknown): void {
  checkShape("the options", given, { ...options, name: text, store: callback }, ["user", "device", "dial"]);
}

/** Throws unless they are the options of `Device.sync`. */
export function checkSyncOptions(given: SyncOptions): void {
  const signal: Rule = ["an AbortSignal", (value) => isFunction(Object(value).addEventListener)];
  checkShape("the options", given, { timeoutMillis: amount, signal });
}

/** Throws unless a gateway can watch each of these users and timelines. */
export function checkWatch(presence: string[], receipts: string[]): void {
  checkShape("the watch", { presence, receipts }, { presence: content.tags, receipts: content.tags }, [
    "presence", "receipts",
  ]);
  presence.forEach(checkUser);
  receipts.forEach(checkTimeline);
  check(!receipts.some((id) => id.startsWith("presence/")), "receipts", "must not begin with presence/");
}
