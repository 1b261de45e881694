// Turns an event of the hook server into what a user sees. Nothing here is about Web Push.

import { createHash } from "node:crypto";

/**
 * The fields of `undelivered`, `withdrawn` and `badge` that are used. docs/reference/hooks.md has all.
 * @typedef {object} HookEvent
 * @property {string} id
 * @property {string} type
 * @property {string} user
 * @property {string} [device] Only for a push to one device.
 * @property {string} [timeline] A badge has none of these three.
 * @property {string} [seq_id]
 * @property {number} [unread]
 * @property {number} badge
 * @property {number} [muted_mentions] Of all conversations. The badge leaves them out.
 * @property {number} [unread_mentions] Of the conversation.
 * @property {boolean} [mention]
 * @property {boolean} [muted]
 * @property {boolean} [gone] The message has expired while its event was held.
 * @property {string} [reason]
 * @property {{ sender?: string, type?: string, body?: string }} [message]
 */

/**
 * What one conversation shows from now on. A notice replaces the earlier ones with its tag.
 * @typedef {object} Notice
 * @property {string} tag 32 characters of URL-safe base64, which name neither the user nor the conversation.
 * @property {string} device
 * @property {string} conversation Empty if the notice only sets the badge.
 * @property {number} seq
 * @property {string} title
 * @property {string} body
 * @property {number} unread Of the conversation. In a muted one, only mentions count.
 * @property {number} badge Of all conversations.
 * @property {boolean} withdrawn It makes no sound. If nothing is unread, it only removes the notification.
 */

/** Push services take about 4,000 bytes, and JSON takes up to six for a character. */
const maxTitle = 40;
const maxBody = 200;

/** @type {(text: string, limit: number) => string} */
function shortened(text, limit) {
  const characters = Array.from(text.slice(0, 2 * limit + 1));
  return characters.length > limit ? characters.slice(0, limit - 1).join("") + "…" : text;
}

/** @type {(event: HookEvent) => string} */
const tagOf = ({ user, timeline = "" }) =>
  createHash("sha256").update(`${user}\n${timeline}`).digest("base64url").slice(0, 32);

/**
 * @param {HookEvent} event
 * @param {string} device
 * @returns {Notice}
 */
export function noticeOf(event, device) {
  const { message, reason, timeline = "" } = event;
  const muted = event.muted || reason === "muted";
  // A lost message shows no count, because its SeqId would hide the next notices.
  const unread = reason === "lost" ? 0 : ((muted ? event.unread_mentions : event.unread) ?? 0);
  const badge = event.badge + (event.muted_mentions ?? 0);
  const sender = message?.sender?.replace(/^user:|#.*/gs, "");
  const count = `${unread} unread ${muted ? "mention" : "message"}${unread === 1 ? "" : "s"}`;
  const text = message?.type === "text" && message.body;
  return {
    tag: tagOf(event), device, conversation: timeline, seq: Number(event.seq_id ?? 0), unread, badge,
    title: shortened(sender || "Tidemark chat", maxTitle) + (event.mention ? " mentioned you" : ""),
    body: text ? shortened(text, maxBody) : count,
    withdrawn: event.type !== "undelivered" || !!event.gone,
  };
}
