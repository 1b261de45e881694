// The cluster counts reactions by their tags. The page of earlier releases wrote messages of the type "reaction"
// instead, which this page counts itself. A copy of this example does not need those.

import { textOf, type Message, type Operation, type Summary } from "@tidemark/device";
import type { Account } from "./account.js";
import type { Line } from "./lines.js";
import { nameOf } from "./names.js";

/** The reactions that each message offers, with their names. */
export const emojis = new Map([["👍", "Like"], ["❤️", "Love"], ["😂", "Laugh"]]);

/** Those that the picker offers. The page shows any other key too. */
export const allEmojis = [...emojis.keys(), ..."👎🎉🙏👏🔥👀✅💯🚀🤔😮😢😡😍😅😎🤝💡🙌🥳🍕"];

/** OldReactions has the names of the users for each emoji. */
export type OldReactions = Map<string, Set<string>>;

/** Applies a message of the type "reaction" to the reactions of its target. */
export function takeOldReaction(reactions: OldReactions, user: string, message: Message | Operation): void {
  const emoji = textOf(message);
  if (!emojis.has(emoji)) return;
  const users = reactions.get(emoji) ?? new Set();
  if (message.attributes?.on === "true") users.add(user);
  else users.delete(user);
  if (users.size > 0) reactions.set(emoji, users);
  else reactions.delete(emoji);
}

/** Returns the reactions of both kinds to a message. */
export function reactionsOf({ summary, oldReactions }: Line, user: string): Summary["reactions"] {
  const all = new Map([...oldReactions].map(([key, users]) => [key, { key, count: users.size, own: users.has(user) }]));
  for (const { key, count, own } of summary?.reactions ?? []) {
    const old = all.get(key) ?? { count: 0, own: false };
    all.set(key, { key, count: count + old.count - Number(own && old.own), own: own || old.own });
  }
  return [...all.values()];
}

/** Gives a reaction in the open conversation, or takes it back if the user has given it. Both work offline. */
export async function toggleReaction({ device, openId, user }: Account, line: Line, key: string): Promise<void> {
  const old = line.oldReactions.get(key)?.has(user);
  if (old) {
    const attributes = { target: String(line.seq), on: "false" };
    await device.send(openId, { type: "reaction", payload: key, attributes, silent: true });
  }
  if (line.summary?.reactions.some((r) => r.key === key && r.own)) await device.unreact(openId, line.seq, key);
  else if (!old) await device.react(openId, line.seq, key);
}

/** Asks the cluster for the first users who have given a reaction. A device stores only their number. */
export async function reactorsOf({ device, openId }: Account, line: Line, key: string): Promise<string> {
  const { read } = await device.call({ read: { timeline: openId, tags: [`react/${line.seq}/${key}`], limit: 20 } });
  const names = new Set([...line.oldReactions.get(key) ?? [], ...(read?.messages ?? []).map((m) => nameOf(m.sender))]);
  return [...names].join(", ") + (read?.has_more ? " and others" : "");
}
