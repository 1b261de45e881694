// This runs the scripts that testdata/device/README.md describes.

import { isDeepStrictEqual } from "node:util";
import { Memory, refusalOf, Replica, seqOf, textOf, totalsOf } from "@tidemark/device";
import type { Batch, DeviceFrame, Event, GatewayFrame, Output, Priority, Store, Timeline } from "@tidemark/device";
import type { Message, TagCount, Window } from "@tidemark/device";
import { nanosOf } from "../dist/encoding.js";
import { hasFailed } from "../dist/operation.js";
import { notificationLevels } from "../dist/timeline.js";
import { rowsOf } from "../dist/views.js";

export interface Script {
  name: string;
  user: string;
  device: string;
  max_attempts?: number;
  max_age_millis?: number;
  max_behind?: number;
  max_store_bytes?: number;
  conditional_edits?: boolean;
  pushes?: boolean;
  steps: (Input & Outcome)[];
}

interface Input {
  at: number;
  do: string;
  frames?: GatewayFrame[];
  timeline?: string;
  id?: string;
  priority?: Priority;
  first?: number;
  last?: number;
  count?: number;
  around?: number;
  after?: number;
  operation?: Parameters<Replica["submit"]>[1] &
    { client_time?: string; expected_revision?: number; timer_seconds?: number; target_id?: string };
  update?: Parameters<Replica["updateDialog"]>[2] &
    { muted_until_millis?: number; marked_unread?: boolean; notification_level?: number };
  tag?: string;
  without_replies?: boolean;
  optimistic?: boolean;
  offset?: number;
  confirm?: boolean;
  store_fails?: boolean;
}

interface Outcome {
  fails?: boolean;
  sent?: DeviceFrame[];
  events?: string[];
  state?: string[];
  window?: string;
  shows?: string;
  wake?: number;
}

/** Player does the steps of a script. */
export class Player {
  replica!: Replica;
  /** Describes the window of the last step, if that was one. */
  seen?: string;
  #described?: string;
  #full = false;
  #saved: [string, string][] = [];
  #copy?: { device: string; adoptCopy: boolean };

  constructor(readonly script: Script, readonly store: Store) {}

  async open(): Promise<this> {
    const { user, device, max_attempts: maxAttempts, max_age_millis: maxAgeMillis } = this.script;
    const commit = (batch: Batch) => (this.#full ? Promise.reject(new Error("full")) : this.store.commit(batch));
    const store = { scan: this.store.scan.bind(this.store), commit };
    const { max_behind: maxBehind, max_store_bytes: maxStoreBytes, conditional_edits: conditional, pushes } = this.script;
    const switches = { overwritingEdits: !conditional, withoutPushes: !pushes };
    const config = { user, device, maxAttempts, maxAgeMillis, maxBehind, maxStoreBytes, ...switches };
    this.replica = await Replica.open(store, { ...config, ...this.#copy });
    return this;
  }

  /** Describes what the app shows, if that has changed since the last call. */
  shows(): string | undefined {
    const before = this.#described;
    this.#described = describeScreen(this.replica, this.script.user);
    return this.#described === before ? undefined : this.#described;
  }

  async play(input: Input): Promise<Output> {
    const { at, timeline = "", id = "", first = 0, last = 0, operation } = input;
    const r = this.replica;
    this.#full = !!input.store_fails;
    this.seen = undefined;
    switch (input.do) {
      case "back_up":
        this.#saved = await this.store.scan("", "\uffff");
        return r.tick(at);
      case "open_copy":
        await this.store.commit({ deletes: [["", "\uffff"]], puts: new Map(this.#saved) });
        this.#copy = { device: id, adoptCopy: true };
        return (await this.open()).replica.tick(at);
      case "restart": return (await this.open()).replica.tick(at);
      case "restart_without_terms": {
        const records = [...(await this.store.scan("a", "a")), ...(await this.store.scan("t", "u"))];
        const dropped = (json: string) =>
          JSON.stringify({ ...JSON.parse(json), terms: undefined, timerSeconds: undefined });
        await this.store.commit({ deletes: [], puts: new Map(records.map(([key, json]) => [key, dropped(json)])) });
        return (await this.open()).replica.tick(at);
      }
      case "tick": return r.tick(at);
      case "hello": return r.hello(at);
      case "flush": return r.flush(at, !!input.confirm);
      case "connected": return r.connected(at);
      case "mark_tag_read": return r.markTagRead(at, timeline, input.tag ?? "", last);
      case "set_clock_offset": return r.setClockOffset(at, input.offset ?? 0);
      case "update_dialog": {
        const { muted_until_millis, marked_unread, notification_level = 0, ...others } = input.update!;
        return r.updateDialog(at, timeline, {
          ...others, mutedUntilMillis: muted_until_millis, markedUnread: marked_unread,
          notificationLevel: notificationLevels[notification_level - 1],
        });
      }
      case "disconnected": return r.disconnected(at);
      case "receive": return r.receive(at, ...(input.frames ?? []));
      case "follow": return r.follow(at, timeline, input.priority ?? 0);
      case "load": return r.load(at, timeline, { first, last });
      case "mark_read": return r.markRead(at, timeline, last);
      case "mark_main_read": return r.markMainRead(at, timeline, last);
      case "follow_thread": return r.setFollowing(at, timeline, last, true);
      case "leave_thread": return r.setFollowing(at, timeline, last, false);
      case "block": return r.setBlocked(at, id, true);
      case "unblock": return r.setBlocked(at, id, false);
      case "mark_unread": return r.markUnread(at, timeline, last);
      case "clear": return r.clear(at, timeline);
      case "hide": return r.hide(at, timeline);
      case "evict": return r.evict(at, timeline);
      case "forget": return r.forget(at, timeline);
      case "window": {
        const { tag, without_replies: withoutReplies, count = 0, around, after, optimistic } = input;
        const view = { tag, withoutReplies, last, count, around, after, optimistic };
        const [window, output] = await r.view(at, timeline, view);
        this.seen = describeWindow(window) + (optimistic ? describeTexts(window) : "");
        return output ?? r.tick(at);
      }
      case "submit": {
        const { client_time: clientTime, expected_revision: expectedRevision, timer_seconds, target_id } = operation!;
        const renamed = { clientTime, expectedRevision, timerSeconds: timer_seconds, targetId: target_id };
        return r.submit(at, { ...operation!, ...renamed });
      }
      case "retry": return r.retry(at, timeline, id);
      case "discard": return r.discard(at, timeline, id);
    }
    throw new Error("no step does " + input.do);
  }
}

/** Runs a script, and returns its first difference, if it has one. */
export async function firstDifference(script: Script, store: Store = new Memory()): Promise<string | undefined> {
  const player = await new Player(script, store).open();
  for (const [n, step] of script.steps.entries()) {
    let error = "";
    const got = await player.play(step).then(
      ({ frames, events, changed, blocksChanged, wake }): Outcome => ({
        sent: frames, events: events.map(describeEvent), wake, window: player.seen, shows: player.shows(),
        state: changed.map((id) => describeTimeline(id, player.replica.timeline(id)))
          .concat(blocksChanged ? [`blocks [${player.replica.blocks().join()}]`] : []),
      }),
      (thrown): Outcome => ((error = `\n${(thrown.cause ?? thrown).stack}`), { fails: true }),
    );
    for (const part of ["fails", "sent", "events", "state", "window", "shows", "wake"] as const) {
      const [has, wants] = [plain(got[part]), plain(step[part])];
      if (isDeepStrictEqual(has, wants)) continue;
      const where = `${script.name}, step ${n} (${step.do}), ${part}`;
      return `${where}:\ngot  ${JSON.stringify(has)}\nwant ${JSON.stringify(wants)}${error}`;
    }
  }
  return undefined;
}

/** Returns a value without the fields that are zero, and with times in one form. */
function plain(value: unknown, name = ""): unknown {
  if (Array.isArray(value)) return value.length > 0 ? value.map((item) => plain(item)) : undefined;
  if (name === "attributes") return value && Object.keys(value).length > 0 ? value : undefined;
  if (["muted", "pinned", "marked_unread", "timer_seconds"].includes(name)) return value; // zero counts too
  if (!value || (value === "0" && /seq_id$|^first$|^last$/.test(name))) return undefined;
  if (["client_time", "muted_until", "expires_at"].includes(name)) return String(nanosOf(String(value)));
  if (typeof value !== "object") return value;
  const fields = Object.entries(value).map(([key, field]) => [key, plain(field, key)]);
  return Object.fromEntries(fields.filter(([, field]) => field !== undefined));
}

function wordsOf(e: Event): unknown[] {
  switch (e.kind) {
    case "arrived": return [seqOf(e.new), e.new.message_id, textOf(e.new)];
    case "revised": return [seqOf(e.new), textOf(e.old), "to", textOf(e.new)];
    case "outbox": case "removed":
      return [e.operation.id, e.operation.state, e.operation.seqId, e.operation.reason, e.operation.detail];
    case "refused": return [e.reason];
    case "joined": case "changed": return [e.role, e.to];
    case "history_changed": case "news": case "left": return [];
    default: return ["from" in e ? e.from : 0, "to" in e ? e.to : 0];
  }
}

function describeEvent(e: Event): string {
  return [e.kind, "timeline" in e ? e.timeline : "", ...wordsOf(e)].join(" ").trim().replace(/\s+/g, " ");
}

function describeTimeline(id: string, t?: Timeline): string {
  if (!t) return id + " forgotten";
  const fields = ["floor", "complete", "announced", "read", "delivered", "unread", "stale", "doubt"] as const;
  const intervals = t.intervals.map((i) => `${i.first}-${i.last}`);
  const threads = t.unreadThreads?.map((th) => `${th.root}:${th.unread}:${th.unreadMentions}`) ?? [];
  const words = [
    id, `[${intervals.join()}]`, ...fields.map((field) => `${field}=${t[field]}`),
    t.newest && `newest=${seqOf(t.newest)}:${textOf(t.newest)}`, t.attributes?.title && `title=${t.attributes.title}`,
    t.role && `role=${t.role}`, t.left && "left", t.hidden && "hidden",
    t.muted && `muted=${t.mutedUntilMillis ?? 0}`, t.pinned && "pinned", t.markedUnread && "marked",
    ...Object.entries(t.dialogAttributes ?? {}).map(([key, value]) => `${key}:${value.slice(0, 8)}`).sort(),
    t.unreadMentions && `mentions=${t.unreadMentions}:${t.nextMention}`, t.expired && `expired=${t.expired}`,
    t.timerSeconds && `timer=${t.timerSeconds}`,
    t.muted && t.notificationLevel !== "mentions" && `level=${t.notificationLevel}`,
    t.collapsedThreads && `threads=${t.unreadReplies ?? 0}[${threads.join()}]`, t.channel && "channel",
    t.quietReactions && `quiet=${t.reactionsPerUser ?? 0}[${t.reactionKeys?.join() ?? ""}]`,
    t.newestBlocked && "blocked",
    (t.unsent || t.unsentTags || t.unsentFollows) && "unsent",
  ];
  return words.filter(Boolean).join(" ");
}

/** Returns the line of the badge, the list and the outbox. It is screen.String in Go's device/shown_model_test.go. */
function describeScreen(r: Replica, user: string): string {
  const rows = rowsOf(r.timelines().filter((t) => !r.isFeed(t.id)), r.outbox(), user).map((t) =>
    `${t.id}:${t.unread}:${seqOf(t.newest)}${t.pendingNewest ? ">" + describeText(t.pendingNewest) : ""}` +
    (t.failed ? `!${t.failed}` : ""));
  const outbox = r.outbox().map((op) =>
    hasFailed(op) ? `${op.id}!${refusalOf(op, r.timeline(op.timeline)).cause}` : op.id);
  return `badge=${totalsOf(r.timelines()).badge} rows=[${rows.join()}] outbox=[${outbox.join()}]`;
}

const describeText = (m: Message) => (m.revision?.redacted ? "-" : textOf(m));

const describeTexts = ({ messages, pending }: Window) =>
  ` texts=[${messages.map(describeText).join()}] pending=[${pending.map((op) => op.id).join()}]`;

const describeCount = (name: string, c?: TagCount) =>
  (c?.count ? ` ${name}=${c.count}:${c.unread}:${c.firstUnread}` : "");

/** Returns the line of a window in a script. */
export function describeWindow(w: Window): string {
  const messages = w.messages.map((m) => {
    const seq = seqOf(m);
    const { reactions = [], replies, following } = w.summaries?.[seq] ?? {};
    const keys = reactions.map((c) => ` ${c.key}=${c.count}${c.own ? "*" : ""}`);
    const flags = (following ? " following" : "") + (w.blocked?.includes(seq) ? " blocked" : "");
    return seq + (m.revision?.expired ? " expired" : "") + keys.join("") + describeCount("replies", replies) + flags;
  });
  const newer = w.newer ? " newer" : "";
  return `[${messages.join()}] loading=${w.loading} older=${w.older}${newer}${describeCount("tagged", w.tagged)}`;
}
