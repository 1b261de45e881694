import { refusalOf, type Operation, type State } from "@tidemark/device";
import { authorOf, filesOf, originalOf, summaryOf } from "./attributes.js";
import type { Conversation } from "./conversation.js";
import { classes, coloured, h, type Child } from "./dom.js";
import { clockOf, dayOf, hasLine, linesOf, type Line } from "./lines.js";
import { linked } from "./links.js";
import { highlighted, mentions } from "./mentions.js";
import { emojis } from "./reactions.js";
import { firstUnread } from "./shown.js";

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
  const root = c.replies?.root;
  // The count needs the cluster, and the replies may come from the store.
  const replies = Math.max(c.replies?.window?.tagged?.count ?? 0, lines.filter((line) => line.root).length);
  const quotable = [...lines, ...linesOf(root ? c.window : c.withReplies, c.account.user), ...c.quotes.lines];
  const unread = firstUnread(c, lines);
  const items = lines.flatMap((line, i) => {
    const [before, after] = [lines[i - 1], lines[i + 1]];
    const day = dayOf(line.time);
    const newDay = !before || dayOf(before.time) !== day;
    const heading = newDay && h("li", { class: "day" }, day);
    if (line.notice) return [heading, h("li", { class: "notice", "data-key": line.id }, line.text)];
    const first = newDay || before.seq === root || authorOf(before) !== authorOf(line);
    const { pending, recalled } = line;
    const own = isOwn(line);
    const endsRun = !after || !isOwn(after) || !after.seq;
    const waiting = pending?.state === "queued" || pending?.state === "unknown";
    const mentioned = !own && mentions(line, c.account.principal);
    const style = classes({ message: true, own, mentioned, first, recalled, waiting, failed: pending?.reason });
    const sender = h("strong", { class: classes({ sender: true, unseen: own || !first || !c.isGroup }) },
      authorOf(line));
    const { reply_to, topic, forwarded_from } = line.attributes;
    const original = reply_to || line.target ? originalOf(line, quotable) : undefined;
    const quotes = !!line.target || (!!reply_to && !(root && original?.seq === root));
    return [
      heading,
      line === unread && h("li", { class: "unread-from" }, "New messages"),
      h("li", { class: style, "data-key": line.id, "data-seq": line.seq, tabindex: -1 },
        h("div", { class: "bubble" },
          coloured(line.sender, sender),
          topic ? detail(`Topic: ${topic}`) : quotes && quote(line, original, line.id === focused),
          !!forwarded_from && detail(`Forwarded from ${forwarded_from}`),
          ...filesOf(line).map(detail),
          h("span", { class: "text" }, ...linked(line.text).flatMap((part) => highlighted(part, line))),
          h("time", {}, !recalled && (line.streamed ? "still writing · " : line.edited && "edited · "),
            clockOf(line.time)),
          !recalled && actions(c, line, line.id === focused)),
        !recalled && reactions(c, line, line.id === focused),
        !root && threadButton(c, line, line.id === focused),
        pending ? state(c, pending) : own && endsRun && !line.root && !root && !c.timeline.left && receipt(c, line.seq)),
      line.seq === root && h("li", { class: "divider" }, repliesInWords(replies)),
    ];
  });
  const rootless = !!root && c.isGone(root);
  return [rootless && h("li", { class: "divider" }, "The first message is not available"), ...items];
}

const repliesInWords = (count: number): string => (count === 1 ? "1 reply" : `${count || "No"} replies`);

/** Leads from a root to its thread, or from a reply that stands in the main line. */
function threadButton(c: Conversation, { id, root, summary }: Line, focused: boolean): Child {
  const count = summary?.replies?.count ?? 0;
  const unread = c.timeline.collapsedThreads && !summary?.following ? 0 : summary?.replies?.unread ?? 0;
  const attributes = { class: "replies", "data-do": "Thread", "data-id": id, tabindex: !focused && -1 };
  if (root) return h("button", attributes, "In a thread");
  return count > 0 &&
    h("button", attributes, repliesInWords(count), unread > 0 && h("span", { class: "badge" }, ` ${unread} new`));
}

const detail = (text: string): HTMLElement => h("span", { class: "detail" }, ...linked(text));

/** A reply has only the id of its original. A copy of the text would outlive a recall. */
function quote({ target }: Line, original: Line | undefined, focused: boolean): HTMLElement {
  const link = original && { "data-quoted": original.seq, tabindex: !focused && -1 };
  return h(link ? "button" : "span", { class: "quote", ...link },
    target ? "Instead of " : h("span", { class: "unseen" }, "In reply to "),
    original ? `${original.sender}: ${summaryOf(original)}` : "an earlier message");
}

function actions(c: Conversation, line: Line, focused: boolean): Child {
  const own = line.sender === c.account.user;
  const common = { "data-id": line.id, tabindex: !focused && -1 };
  const button = (name: string) => h("button", { ...common, "data-do": name }, name);
  // A failed line has its buttons below it.
  if (!line.seq) return !line.pending?.reason && h("div", { class: "actions" }, button("Edit"), button("Discard"));
  if (!c.mayReact) return false;
  const offers = [...emojis].map(([emoji, name]) =>
    h("button", { ...common, class: "emoji", "data-do": "React", "data-emoji": emoji, "aria-label": name }, emoji));
  const more = h("button", { ...common, class: "emoji", "data-do": "Pick", "aria-label": "More reactions" }, "+");
  const inMainLine = !c.replies && !line.root;
  const writes = [
    button("Reply"), inMainLine && button("Thread"), own && button("Edit"),
    own ? button("Recall") : c.moderates && button("Remove"),
  ];
  return h("div", { class: "actions" }, ...(c.writable ? writes : []), ...offers, more);
}

function reactions(c: Conversation, line: Line, focused: boolean): Child {
  const all = line.summary?.reactions ?? [];
  return all.length > 0 && h("div", { class: "reactions" }, ...all.map(({ key, count, own }) =>
    h("button", {
      "data-do": "React", "data-id": line.id, "data-emoji": key,
      "aria-pressed": String(own), tabindex: !focused && -1, disabled: !c.mayReact && "",
    }, h("bdi", {}, key), ` ${count}`)));
}

function state(c: Conversation, op: Operation): HTMLElement {
  if (!op.reason) return h("p", { class: "state" }, states[op.state]);
  const { cause, text, retry } = refusalOf(op, c.timeline);
  const button = (name: string, label = name) => h("button", { "data-do": name, "data-id": op.id }, label);
  // The device holds these back after a restore, and has not tried them.
  const held = cause === "participants-changed" || cause === "inherited";
  const editable = c.writable && !held && cause !== "lost" && op.kind !== "recall" && hasLine(op);
  return h("p", { class: "state" }, !held && `${states[op.state]}. `, text,
    retry && button("Retry", held ? "Send" : cause === "conflict" ? "Use this text" : "Retry"),
    editable && button("Edit"), button("Discard"));
}

function receipt(c: Conversation, seq: number): HTMLElement {
  // Of a large group, the device has only the highest marks, and counts for the newest messages. The page may not have
  // listed the members with those marks.
  const counts = c.window?.readBy;
  const others = counts ? c.account.live.marked.filter((name) => name !== c.account.user) : c.others;
  const read = c.account.live.reached(others, "read", seq);
  const delivered = c.account.live.reached(others, "delivered", seq);
  if (!c.isGroup || !read.length || (counts && !counts[seq])) {
    return h("p", { class: "state" }, read.length ? "Read" : delivered.length ? "Delivered" : "Sent");
  }
  if (counts) {
    return h("details", { class: "receipt" }, h("summary", { "data-readers": seq }, `Read by ${counts[seq]}`),
      c.account.live.readers.get(seq) ?? "…");
  }
  const summary = h("summary", {}, `Read by ${read.length} of ${c.account.live.addressed(c.others, seq).length}`);
  return h("details", { class: "receipt" }, summary, read.join(", "));
}
