// A reaction is a silent message that names its target. Another one takes it back, so both work offline.

import { textOf, type Content, type Message, type Operation } from "@tidemark/device";

/** The reactions that the page offers, with their names. It shows no others. */
export const emojis = new Map([["👍", "Like"], ["❤️", "Love"], ["😂", "Laugh"]]);

/** Reactions has the names of the users for each emoji. */
export type Reactions = Map<string, Set<string>>;

/** Returns the message that gives a reaction, or takes it back. */
export function reaction(target: number, emoji: string, on: boolean): Content {
  return { type: "reaction", payload: emoji, attributes: { target: String(target), on: String(on) }, silent: true };
}

/** Applies a user's message to the reactions of its target. */
export function react(reactions: Reactions, user: string, message: Message | Operation): void {
  const emoji = textOf(message);
  if (!emojis.has(emoji)) return;
  const users = reactions.get(emoji) ?? new Set();
  if (message.attributes?.on === "true") users.add(user);
  else users.delete(user);
  if (users.size > 0) reactions.set(emoji, users);
  else reactions.delete(emoji);
}
