import { askAudience, needsAudience } from "./audience.js";
import { askCursors, maxCursors } from "./cursors.js";
import { greet, list, mayBeFlooded } from "./dialogs.js";
import { compareText } from "./encoding.js";
import { askHidden, mayBeHidden } from "./fallback.js";
import { ask, pause, type RequestKind } from "./link.js";
import { ack, hasUnsentMarks } from "./marks.js";
import { sendOutbox } from "./outbox.js";
import { hasPreviews } from "./preview.js";
import { history, pull } from "./pull.js";
import { mayList } from "./restore.js";
import { askViews, hasTags, pullPages } from "./selections.js";
import { mayUpdate, updateDialogs } from "./settings.js";
import { mustProbe } from "./skip.js";
import { broadcast, frozen, hasCounts, type State, type Tracked } from "./state.js";
import { sendTagMarks } from "./tagmarks.js";
import { Doubt, Priority } from "./timeline.js";
import { verify } from "./verify.js";
import type { Follow } from "./wire.js";

/** In milliseconds. It lets the acknowledgements of what was stored come together. */
const ackDelay = 200;

/** Bounds the items of one request. */
const maxSubscribes = 256;

/** The last four needs take turns with requests of another kind. */
type Need = RequestKind | "hide" | "update" | "ask hidden" | "mark tags";

/** Returns the timelines that need each kind of request, by priority and then by id. */
function findNeeds(r: State): Map<Need, Tracked[]> {
  const needs = new Map<Need, Tracked[]>();
  for (const t of [...r.pending].sort((a, b) => b.priority - a.priority || compareText(a.id, b.id))) {
    let needed = false;
    const add = (kind: Need, needsIt: boolean) => {
      if (!needsIt || t.refused || t.left) return;
      needed = true;
      if (!needs.has(kind)) needs.set(kind, []);
      needs.get(kind)!.push(t);
    };
    pullPages(r, t);
    const sure = t.doubt === Doubt.NoDoubt;
    add("verify", !sure);
    const probe = mustProbe(r, t);
    add("subscribe", sure && t.priority > Priority.Background && !t.subscribed && !t.unfollowable && !probe);
    add("unsubscribe", t.priority === Priority.Background && t.subscribed);
    // The rest of the inbox may tell where the stream of a joined conversation begins.
    const count = sure && (probe || (t.stale && !hasUnsentMarks(t)) || !!t.joinedMillis);
    needed ||= count;
    add("count", count && (!t.joinedMillis || r.hasWholeInbox()));
    add("pull", !frozen(t) && (t.announced > t.complete || history(t).length > 0));
    // A cursor of each device in the broadcasts would be a write for each device and broadcast.
    const acks = t.id !== broadcast || !!r.config.withoutPushes;
    add("ack stored", acks && !frozen(t) && !t.unackable && t.complete > t.delivered);
    add("ack read", sure && hasUnsentMarks(t));
    add("hide", sure && !t.unackable && !!t.hiding && !t.cleared);
    needed ||= !!t.unsent;
    add("update", sure && !!t.unsent && mayUpdate(r, t));
    add("ask hidden", !r.listing.dialogs && !frozen(t) && !t.stale && mayBeHidden(t, hasPreviews(r)));
    add("audience", sure && needsAudience(r, t));
    add("select", r.link!.knowsTags && !frozen(t) && (t.views.pages.length > 0 || hasCounts(t.views.wished)));
    add("mark tags", r.link!.knowsTags && sure && !!t.unsentTags && !t.unsettable);
    if (!needed) r.pending.delete(t);
  }
  return needs;
}

/** Sends what is due. What is on the screen comes first, and the inbox last. */
export async function request(r: State): Promise<void> {
  const l = r.link!;
  if (r.now < l.pausedUntil) return r.wakeAt(l.pausedUntil);
  if (!l.greeted || mayBeFlooded(r)) {
    if (!l.busy.has("count")) greet(r);
    return;
  }
  const needs = findNeeds(r);
  const ifDue = <T>(kind: RequestKind, send: (r: State, timelines: Tracked[]) => T, need: Need = kind) =>
    needs.has(need) && !l.busy.has(kind) && send(r, needs.get(need)!);
  ifDue("subscribe", subscribe);
  if (!l.busy.has("unsubscribe")) unsubscribe(r, needs.get("unsubscribe")?.[0]);
  ifDue("count", askCursors);
  await ifDue("verify", (r, all) => verify(r, all.find((t) => t.id === r.inbox) ?? all[0]!)); // see doubtByInbox
  ifDue("pull", pull);
  sendOutbox(r);
  ifDue("audience", (r, [t]) => askAudience(r, t!));
  ifDue("ack read", (r, timelines) => ack(r, "ack read", timelines));
  ifDue("ack read", (r, timelines) => ack(r, "hide", timelines), "hide");
  const mayWrite = r.now >= (l.outboxPausedUntil ?? r.now);
  if (mayWrite) ifDue("ack read", updateDialogs, "update");
  if (hasTags(r)) {
    if (mayWrite) ifDue("ack read", (r, [t]) => sendTagMarks(r, t!), "mark tags");
    ifDue("select", askViews);
  } else if (needs.has("select") || needs.has("mark tags")) {
    r.wakeAt(l.tagsAt);
  }
  ifDue("count", (r, timelines) => askHidden(r, timelines.slice(0, maxCursors)), "ask hidden");
  ifDue("ack stored", (r, timelines) => isAckDue(r) && ack(r, "ack stored", timelines));
  if (l.live && !l.busy.has("count") && mayList(r)) list(r);
}

function subscribe(r: State, all: Tracked[]): void {
  const asked = all.slice(0, maxSubscribes);
  const timelines = asked.map((t): Follow => {
    t.subscribed = true;
    const after = t.fromNow ? 0 : t.complete; // a trim moves complete before it is learnt
    return { timeline: t.id, after_seq_id: String(after), newest: t.fromNow, digest: after ? t.digest : "" };
  });
  ask(r, "subscribe", { subscribe: { timelines } }, (f) => {
    if (f.done) return;
    pause(r, f.problem);
    for (const t of asked) {
      t.subscribed = false;
      r.change(t.id);
    }
  });
}

/** Gives up a subscription. The timeline gets a new one if it needs one. */
export function unfollow(r: State, t: Tracked): void {
  if (t.subscribed && r.link) r.gateway.unfollowed.push(t.id);
  t.subscribed = false;
}

/** Ends one subscription: one that was given up and not replaced, or else a needless one. */
function unsubscribe(r: State, needless?: Tracked): void {
  const g = r.gateway;
  g.unfollowed = g.unfollowed.filter((id) => !r.timelines.get(id)?.subscribed);
  if (g.unfollowed.length === 0 && needless) unfollow(r, needless);
  if (g.unfollowed.length > 0) ask(r, "unsubscribe", { unsubscribe: g.unfollowed.shift()! }, () => {});
}

function isAckDue(r: State): boolean {
  const l = r.link!;
  l.ackAt ??= r.now + ackDelay;
  if (r.now < l.ackAt) {
    r.wakeAt(l.ackAt);
    return false;
  }
  l.ackAt = undefined;
  return true;
}
