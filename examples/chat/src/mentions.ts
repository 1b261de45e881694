// A mention is a tag. The text has the name for people, and the tag has the principal for the cluster.

import { mentionAll, mentionTag } from "@tidemark/device";
import type { Conversation } from "./conversation.js";
import { h, type Child } from "./dom.js";
import type { Line } from "./lines.js";
import { nameOf } from "./names.js";

/** The characters are those of userName in signin.go. An address such as ann@example.com mentions nobody. */
const mention = /(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu;

const withoutPunctuation = (word: string): string => word.replace(/(?<![.-])[.-]+$/, "");

/** Returns the name that a word means. Its case may differ, and a sentence may end after it. */
function meant(word: string, names: string[]): string | undefined {
  const bare = withoutPunctuation(word);
  return [word, bare].find((name) => names.includes(name)) ??
    names.find((name) => name.toLowerCase() === bare.toLowerCase());
}

/** Returns the tags for the members that a text mentions. While the members are unknown, each name counts. */
export function mentionsIn(text: string, { members, account }: Conversation): string[] {
  const prefix = account.principal.slice(0, -account.user.length);
  const names = ["all", ...members.map((member) => member.name)];
  return [...text.matchAll(mention)].flatMap(([, word = ""]) => {
    const name = meant(word, names) ?? (members.length === 0 && withoutPunctuation(word));
    if (!name) return [];
    return name === "all" ? mentionAll : mentionTag(members.find((m) => m.name === name)?.principal ?? prefix + name);
  });
}

/** Returns the part of a name with which a text ends, after its "@". */
export function begunName(text: string): string | undefined {
  const last = [...text.matchAll(mention)].at(-1);
  return last && last.index + last[0].length === text.length ? last[1] : undefined;
}

export const mentions = ({ tags }: Line, principal: string): boolean =>
  tags.includes(mentionAll) || tags.includes(mentionTag(principal));

/** Marks the names in a part of a message's text. One without a tag has notified nobody, and stays plain. */
export function highlighted(part: Child, { tags }: Line): Child[] {
  if (typeof part !== "string" || tags.length === 0) return [part];
  const names = tags.filter((tag) => tag.startsWith("@")).map((tag) => nameOf(tag.slice(1)));
  return part.split(mention).flatMap((word, i): Child[] => {
    if (i % 2 === 0) return [word];
    const end = meant(word, names)?.length;
    return end ? [h("span", { class: "mention" }, "@" + word.slice(0, end)), word.slice(end)] : ["@" + word];
  });
}
