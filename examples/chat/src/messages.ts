import type { Operation, State } from "@tidemark/device";
import { authorOf, filesOf, originalOf, summaryOf } from "./attributes.js";
import type { Conversation } from "./conversation.js";
import { classes, coloured, h, type Child } from "./dom.js";
import { clockOf, dayOf, type Line } from "./lines.js";
import { linked } from "./links.js";
import { emojis } from "./reactions.js";

const states: Record<State, string> = {
  queued: "Waiting to be sent",
  sending: "Sending…",
  sent: "Sent",
  unknown: "May have arrived; it will not arrive twice",
  rejected: "Not sent",
};

/** Returns the items of the list of messages. Only the buttons of the line with the focus are stops of the Tab key. */
export function messageItems(c: Conversation, lines: Line[], focused?: string): Child[] {
  const isOwn = (line: Line) => line.sender === c.account.user;
  return lines.flatMap((line, i) => {
    const [before, after] = [lines[i - 1], lines[i + 1]];
    const day = dayOf(line.time);
    const newDay = !before || dayOf(before.time) !== day;
    const heading = newDay && h("li", { class: "day" }, day);
    if (line.notice) return [heading, h("li", { class: "notice", "data-key": line.id }, line.text)];
    const first = newDay || authorOf(before) !== authorOf(line);
    const { pending, recalled } = line;
    const own = isOwn(line);
    const endsRun = !after || !isOwn(after) || !after.seq;
    const waiting = pending?.state === "queued" || pending?.state === "unknown";
    const style = classes({ message: true, own, first, recalled, waiting, failed: pending?.reason });
    const sender = h("strong", { class: classes({ sender: true, unseen: own || !first || !c.isGroup }) },
      authorOf(line));
    const { reply_to, topic, forwarded_from } = line.attributes;
    return [
      heading,
      h("li", { class: style, "data-key": line.id, "data-seq": line.seq, tabindex: -1 },
        h("div", { class: "bubble" },
          coloured(line.sender, sender),
          topic ? detail(`Topic: ${topic}`) : !!reply_to && quote(originalOf(line, lines)),
          !!forwarded_from && detail(`Forwarded from ${forwarded_from}`),
          ...filesOf(line).map(detail),
          h("span", { class: "text" }, ...linked(line.text)),
          h("time", {}, line.edited && !recalled && "edited · ", clockOf(line.time)),
          line.seq > 0 && !recalled && c.writable && actions(c, line, line.id === focused)),
        !recalled && line.reactions.size > 0 && reactions(c, line, line.id === focused),
        pending ? state(pending) : own && endsRun && !c.timeline.left && receipt(c, line.seq)),
    ];
  });
}

const detail = (text: string): HTMLElement => h("span", { class: "detail" }, ...linked(text));

/** A reply has only the id of its original. A copy of the text would outlive a recall. */
function quote(original?: Line): HTMLElement {
  return h("span", { class: "quote" }, h("span", { class: "unseen" }, "In reply to "),
    original ? `${original.sender}: ${summaryOf(original)}` : "an earlier message");
}

function actions(c: Conversation, line: Line, focused: boolean): HTMLElement {
  const own = line.sender === c.account.user;
  const common = { "data-id": line.id, tabindex: !focused && -1 };
  const button = (name: string) => h("button", { ...common, "data-do": name }, name);
  const offers = [...emojis].map(([emoji, name]) =>
    h("button", { ...common, class: "emoji", "data-do": "React", "data-emoji": emoji, "aria-label": name }, emoji));
  return h("div", { class: "actions" },
    button("Reply"), own && button("Edit"), own ? button("Recall") : c.moderates && button("Remove"), ...offers);
}

function reactions(c: Conversation, line: Line, focused: boolean): HTMLElement {
  return h("div", { class: "reactions" }, ...[...line.reactions].map(([emoji, users]) =>
    h("button", {
      "data-do": "React", "data-id": line.id, "data-emoji": emoji, title: [...users].join(", "),
      "aria-pressed": String(users.has(c.account.user)), tabindex: !focused && -1, disabled: !c.writable && "",
    }, `${emoji} ${users.size}`)));
}

function state({ id, state, reason, detail }: Operation): HTMLElement {
  const button = (name: string, text = name) => !!reason && h("button", { "data-do": name, "data-id": id }, text);
  if (reason === "PARTICIPANTS_CHANGED") {
    const question = "The server was restored, and the members may have changed. Send this to those who are here now?";
    return h("p", { class: "state" }, question, button("Retry", "Send"), button("Discard"));
  }
  if (reason === "DIVERGED") {
    return h("p", { class: "state" }, "Not applied: the server has lost the message", button("Discard"));
  }
  // Only the backend's text is written for users.
  const why = reason === "REFUSED" && detail ? `: ${detail}` : reason && ` (${reason})`;
  return h("p", { class: "state" }, states[state], why, button("Retry"), button("Discard"));
}

function receipt(c: Conversation, seq: number): HTMLElement {
  const read = c.account.live.reached(c.others, "read", seq);
  const delivered = c.account.live.reached(c.others, "delivered", seq);
  if (!c.isGroup || !read.length) {
    return h("p", { class: "state" }, read.length ? "Read" : delivered.length ? "Delivered" : "Sent");
  }
  const summary = h("summary", {}, `Read by ${read.length} of ${c.others.length}`);
  return h("details", { class: "receipt" }, summary, read.join(", "));
}
