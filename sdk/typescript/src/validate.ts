// These are the cluster's rules. An operation that breaks one would only be rejected later.

import { sizeOf, utf8 } from "./encoding.js";
import { DeviceError } from "./errors.js";
import { isAmendment, takesTimer } from "./operation.js";
import { brokenRule, reactionOf, splitTags } from "./tags.js";
import { maxSeconds, silentAttribute, type MergingDraft, type Config } from "./timeline.js";

/** Throws unless a rule is kept. */
export function check(kept: boolean, field: string, rule: string): void {
  if (!kept) throw new DeviceError("INVALID_ARGUMENT", `${field} ${rule}`);
}

/** Throws unless it is a text of at most so many bytes. */
export function checkText(field: string, text: string, limit: number): void {
  check(typeof text === "string" && !/\p{Cs}/u.test(text), field, "must be valid Unicode");
  check(utf8(text).length <= limit, field, `must have at most ${limit} bytes`);
}

function checkName(field: string, name: string, limit: number): void {
  check(/^\P{Cc}+$/u.test(name), field, "must not be empty, or contain control characters");
  checkText(field, name, limit);
}

/** Throws unless it is the id of a timeline. */
export const checkTimeline = (id: string): void => checkName("timeline", id, 320);

/** Reports whether it is the id of a timeline. */
export const isTimeline = (id: string): boolean => /^[^\p{Cc}\p{Cs}]+$/u.test(id) && utf8(id).length <= 320;

/** Reports whether it is a time in RFC 3339. */
export const isTime = (text: string): boolean =>
  /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.test(text) && !isNaN(Date.parse(text));

/** Throws unless it is a SeqId or 0. A fraction or a string would get into the store. */
export function checkSeq(field: string, seq: number): void {
  check(Number.isSafeInteger(seq) && seq >= 0, field, "must be a whole number, and not negative");
}

/** Throws unless it is the name of a user. */
export function checkUser(user: string): void {
  checkName("user", user, 255);
  check(!/#|^_|^role:/.test(user), "user", 'must not contain "#", or begin with "_" or "role:"');
}

/** Throws unless the user and the device are valid. */
export function checkConfig({ user, device, maxBehind = 0, maxStoreBytes = 0 }: Config): void {
  checkUser(user);
  checkName("device", device, 64);
  checkName("user#device", `${user}#${device}`, 255);
  checkSeq("maxBehind", maxBehind);
  checkSeq("maxStoreBytes", maxStoreBytes);
}

/** Throws unless the cluster would find an operation valid. */
export function checkDraft(draft: MergingDraft): void {
  const { kind, id, timeline, target = 0, type, payload, attributes, clientTime, expectedRevision } = draft;
  checkTimeline(timeline);
  checkName("message_id", id, 255);
  checkText("type", type ?? "", 255);
  check(sizeOf(payload ?? "") <= 256 << 10, "payload", "must have at most 256 KiB");
  const texts = Object.entries(attributes ?? {}).flat();
  for (const text of [...texts, texts.join("")]) checkText("attributes", text, 4 << 10);
  check(attributes?.[""] === undefined, "attributes", "must not have an empty key");
  checkTags("tags", splitTags(attributes));
  const silent = kind === "append" && attributes?.[silentAttribute] !== undefined;
  check(silent || !reactionOf(draft), "tags", "has a reaction, which must be a silent append");
  check(!clientTime || isTime(clientTime), "client_time", "must be in RFC 3339");
  checkSeq("target", target);
  const revises = kind === "edit" || kind === "recall";
  const fits = revises ? target > 0 || isAmendment(draft) : (kind === "append" || kind === "leave") && target === 0;
  check(fits, "kind", "must be append or leave without a target, or edit or recall with one");
  const timer = draft.timerSeconds ?? 0;
  check(timer !== draft.timerSeconds || takesTimer(draft), "timerSeconds", "goes with an append that is no reaction");
  checkSeq("timerSeconds", timer);
  check(timer <= maxSeconds, "timerSeconds", "must be at most " + maxSeconds);
  check(!draft.merge || kind === "edit", "merge", "goes with an edit only");
  check(!draft.replace || (kind === "edit" && !draft.merge), "replace", "goes with an edit only, and not with merge");
  if (expectedRevision === undefined) return;
  check(revises, "expectedRevision", "goes with an edit or a recall only");
  checkSeq("expectedRevision", expectedRevision);
}

/** Throws unless a message could have these tags. */
export function checkTags(field: string, tags: string[]): void {
  const rule = brokenRule(tags);
  check(!rule, field, rule ?? "");
}

/** Throws unless the cluster would find a signal valid. Its refusal would not be answered. */
export function checkSignal(timeline: string, type: string, payload: string): void {
  checkTimeline(timeline);
  checkText("type", type, 255);
  check(sizeOf(payload) <= 16 << 10, "payload", "must have at most 16 KiB");
}
