// Turns an event of the hook server into what a user sees. Nothing here is about Web Push.

import { createHash } from "node:crypto";

/**
 * The fields of notifications, withdrawals and badges that are used. docs/reference/hooks.md has all.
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
 * @property {string} [reason]
 * @property {string} [notification_level]
 * @property {string} [thread_seq_id] A collapsed thread has its own notification.
 * @property {string} [reacted_seq_id] So have the reactions to a message.
 * @property {string} [reaction]
 * @property {boolean} [newest] No later notification has replaced the corrected one.
 * @property {{ sender?: string, type?: string, body?: string, expires_at?: string, expired?: boolean }} [message]
 */

/**
 * What one conversation or thread shows from now on. A notice replaces the earlier ones with its tag.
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
 * @property {boolean} [corrected] It replaces the text without a sound.
 * @property {boolean} [aside] It is about a thread or reactions, and its withdrawal leaves no count.
 * @property {number} [expiresAt] When the body must disappear, in milliseconds since 1970.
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
function tagOf({ user, timeline = "", thread_seq_id: thread, reacted_seq_id: reacted }) {
  const line = thread ? `\nthread ${thread}` : reacted ? `\nreacted ${reacted}` : "";
  return createHash("sha256").update(`${user}\n${timeline}${line}`).digest("base64url").slice(0, 32);
}

/** @type {(event: HookEvent) => boolean} */
export const hasNotice = ({ type, newest }) =>
  type === "corrected" ? !!newest : ["undelivered", "reacted", "withdrawn", "badge"].includes(type);

/** @type {(event: HookEvent) => string | undefined} */
function textOf({ type, reaction, message }) {
  if (type === "reacted") return reaction ? `Reacted ${reaction} to your message` : "Reacted to your message";
  return message?.type === "text" ? message.body : undefined;
}

/**
 * @param {HookEvent} event
 * @param {string} device
 * @returns {Notice}
 */
export function noticeOf(event, device) {
  const { message, reason, timeline = "" } = event;
  const muted = event.muted || reason === "muted";
  // A lost message shows no count, because its SeqId would hide the next notices.
  // Neither does a level that lets only some of the counted mentions through.
  const uncounted = reason === "lost" || (!message && (event.notification_level ?? "mentions") !== "mentions");
  const unread = uncounted ? 0 : ((muted ? event.unread_mentions : event.unread) ?? 0);
  const badge = event.badge + (event.muted_mentions ?? 0);
  const sender = message?.sender?.replace(/^user:|#.*/gs, "");
  const count = `${unread} unread ${muted ? "mention" : "message"}${unread === 1 ? "" : "s"}`;
  const expiresAt = message?.expires_at ? Date.parse(message.expires_at) : Infinity;
  const shows = !!message && !message.expired && Date.now() < expiresAt;
  const text = shows && textOf(event);
  return {
    tag: tagOf(event), device, conversation: timeline, seq: Number(event.seq_id ?? 0), unread, badge,
    title: shortened(sender || "Tidemark chat", maxTitle) + (event.mention ? " mentioned you" : ""),
    body: text ? shortened(text, maxBody) : count,
    withdrawn: !shows,
    ...(shows && event.type === "corrected" && { corrected: true }),
    ...(shows && expiresAt < Infinity && { expiresAt }),
    ...((event.thread_seq_id || event.reacted_seq_id) && { aside: true }),
  };
}
