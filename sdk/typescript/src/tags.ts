// docs/reference/tags.md defines tags. They are one attribute, with a line feed between two of them.

import { num, utf8 } from "./encoding.js";

/** The key of the attribute that has a message's tags. */
export const tagsAttribute = "tidemark.tags";

/** Bounds the tags of a message, and the marks of a request. */
export const maxTags = 16;

/** The tag that mentions every user of a conversation. */
export const mentionAll = "@all";

/** Returns the tag that mentions a user. */
export const mentionTag = (user: string): string => "@" + user;

/** Returns the tag of the replies to a message. */
export const threadTag = (root: number): string => "thread/" + root;

/** Reaction is what a silent message says of an earlier one. */
export interface Reaction {
  target: number;
  key: string;
  /** It takes the reaction back. */
  removed: boolean;
}

/** Tagged is a message or an operation. */
export interface Tagged {
  attributes?: Record<string, string>;
  source?: unknown;
  revises?: unknown;
  thread_seq_id?: string;
}

const seqIn = (digits?: string) => (digits && BigInt(digits) < 1n << 63n ? Number(digits) : 0);

/** Returns the root of a thread's tag, or 0. */
export const rootOf = (tag = ""): number => seqIn(/^thread\/([1-9]\d*)$/.exec(tag)?.[1]);

/** Returns the reaction that a tag stands for, if any. */
export function reactionIn(tag = ""): Reaction | undefined {
  const [, un, digits, key = ""] = /^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(tag) ?? [];
  const target = seqIn(digits);
  return target && utf8(key).length <= 64 ? { target, key, removed: !!un } : undefined;
}

/** Returns the rule that the tags of one message break, if any. */
export function brokenRule(tags: string[]): string | undefined {
  if (tags.length > maxTags || new Set(tags).size < tags.length) return "must be at most 16, each once";
  for (const tag of tags) {
    if (typeof tag !== "string" || !/^[^\p{Cc}\p{Cs}]+$/u.test(tag) || utf8(tag).length > 128) {
      return "must have 1 to 128 bytes of Unicode without control characters";
    }
    if (tag.startsWith("thread/") && !rootOf(tag)) return "must name a thread as thread/SEQ";
    if (/^(un)?react\//.test(tag) && (!reactionIn(tag) || tags.length > 1)) {
      return "must have a reaction alone, with a SeqId and a key of 1 to 64 bytes";
    }
  }
  return tags.filter(rootOf).length > 1 ? "must name at most one thread" : undefined;
}

/** Returns the tags in attributes, valid or not. */
export function splitTags(attributes?: Record<string, string>): string[] {
  const text = attributes?.[tagsAttribute];
  return text ? text.split("\n") : [];
}

/**
 * Returns the tags of a message or an operation. A revision entry and a copy in an inbox have none. A reply keeps that
 * of its thread through a recall.
 */
export function tagsOf(of?: Tagged): string[] {
  if (!of || of.source || of.revises) return [];
  const root = num(of.thread_seq_id);
  const tags = splitTags(root ? referringTo(of.attributes, root) : of.attributes);
  return tags.length === 0 || brokenRule(tags) ? [] : tags;
}

/** Returns a copy of attributes whose reaction, or else whose thread, is that of a message. */
export function referringTo(attributes: Record<string, string> | undefined, seq: number): Record<string, string> {
  const reference = /^(thread|react|unreact)\/\d+/;
  const tags = tagsOf({ attributes }).map((tag) => tag.replace(reference, "$1/" + seq));
  if (!tags.some((tag) => reference.test(tag))) tags.push(threadTag(seq));
  return { ...attributes, [tagsAttribute]: tags.join("\n") };
}

/** Returns the SeqId of the message that a message or an operation replies to, or 0. */
export const threadOf = (of?: Tagged): number => rootOf(tagsOf(of).find(rootOf));

/** Returns the reaction that a message or an operation gives or takes back, if it is one. */
export const reactionOf = (of?: Tagged): Reaction | undefined => reactionIn(tagsOf(of)[0]);

/** Returns the SeqId that a reply or a reaction names, or 0. */
export const refersTo = (of?: Tagged): number => reactionOf(of)?.target ?? threadOf(of);

/** Reports whether a message mentions a user, by name or by mentionAll. */
export const mentions = (of: Tagged, user: string): boolean =>
  tagsOf(of).some((tag) => tag === mentionAll || tag === mentionTag(user));
