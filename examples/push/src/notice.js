// Turns an event of the hook server into what a user sees. Nothing here is about Web Push.

import { createHash } from "node:crypto";

/**
 * The fields of `undelivered`, `withdrawn` and `badge` that are used. docs/hooks.md has all.
 * @typedef {object} HookEvent
 * @property {string} id
 * @property {string} type
 * @property {string} user
 * @property {string} [device] Only for a push to one device.
 * @property {string} [timeline] A badge has none of these three.
 * @property {string} [seq_id]
 * @property {number} [unread]
 * @property {number} badge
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
 * @property {number} unread Of the conversation.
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
  const { message, badge, reason, timeline = "" } = event;
  // A muted conversation shows no count. Nor does a lost message, whose SeqId would hide the next notices.
  const unread = reason === "muted" || reason === "lost" ? 0 : (event.unread ?? 0);
  const sender = message?.sender?.replace(/^user:|#.*/gs, "");
  const count = unread === 1 ? "1 unread message" : `${unread} unread messages`;
  const text = message?.type === "text" && message.body;
  return {
    tag: tagOf(event), device, conversation: timeline, seq: Number(event.seq_id ?? 0), unread, badge,
    title: shortened(sender || "Tidemark chat", maxTitle), body: text ? shortened(text, maxBody) : count,
    withdrawn: event.type !== "undelivered",
  };
}
