import type { Account } from "./account.js";
import type { Line } from "./lines.js";
import { nameOf } from "./names.js";

/** The reactions that each message offers, with their names. */
export const emojis = new Map([["👍", "Like"], ["❤️", "Love"], ["😂", "Laugh"]]);

/** Those that the picker offers. The page shows any other key too. */
export const allEmojis = [...emojis.keys(), ..."👎🎉🙏👏🔥👀✅💯🚀🤔😮😢😡😍😅😎🤝💡🙌🥳🍕"];

/** Gives a reaction in the open conversation, or takes it back if the user has given it. Both work offline. */
export async function toggleReaction({ device, openId }: Account, line: Line, key: string): Promise<void> {
  if (line.summary?.reactions.some((r) => r.key === key && r.own)) await device.unreact(openId, line.seq, key);
  else await device.react(openId, line.seq, key);
}

/** Asks the cluster for the first users who have given a reaction. A device stores only their number. */
export async function reactorsOf({ device, openId }: Account, line: Line, key: string): Promise<string> {
  const { read } = await device.call({ read: { timeline: openId, tags: [`react/${line.seq}/${key}`], limit: 20 } });
  const names = new Set(read?.messages?.map((m) => nameOf(m.sender)));
  return [...names].join(", ") + (read?.has_more ? " and others" : "");
}
