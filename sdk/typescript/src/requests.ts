import type { Parts } from "./assemble.js";
import { compareText } from "./encoding.js";
import { isPulledOnly } from "./parts/fetch/ranks.js";
import { frozen, hasUnsentMarks, history, type Tracked } from "./parts/ledger/tracked.js";
import { hasCounts } from "./parts/ledger/viewing.js";
import type { RequestKind } from "./parts/link/link.js";
import { maySkip, mustProbe } from "./parts/stream/behind.js";
import { Doubt, Priority } from "./timeline.js";

/** Keeps the frame of a hello small. */
const maxHelloSubscribes = 32;

/** A report is no request. The needs after it take turns with requests of another kind. */
type Need = RequestKind | "report" | "hide" | "update" | "mark tags" | "follow" | "list threads" | "clear";

/** Returns the timelines that need each kind of request, by priority and then by id. */
function findNeeds(p: Parts): Map<Need, Tracked[]> {
  const needs = new Map<Need, Tracked[]>();
  const pending = [...p.ledger.pending].sort((a, b) => b.priority - a.priority || compareText(a.id, b.id));
  p.allowances.allot(pending);
  p.channels.choose(pending);
  for (const t of pending) {
    const chosen = p.channels.has(t);
    const waits = (t.announced > t.complete && p.allowances.awaitsList(t)) || p.holes.holds(t);
    const holds = p.dialogs.holdsInbox(t);
    let needed = waits || holds || (chosen && !t.subscribed);
    const add = (kind: Need, needsIt: boolean) => {
      if (!needsIt || t.refused || (t.left && kind !== "clear")) return;
      needed = true;
      if (!needs.has(kind)) needs.set(kind, []);
      needs.get(kind)!.push(t);
    };
    p.pages.pullPages(t);
    const sure = t.doubt === Doubt.NoDoubt;
    add("verify", !sure);
    const probe = mustProbe(p.ledger, t);
    add(p.subscriptions.opens(t) ? "open" : "subscribe", sure && !probe && !holds && p.subscriptions.lacks(t));
    add("unsubscribe", (t.priority === Priority.Background || isPulledOnly(t)) && t.subscribed && !chosen);
    // The rest of the inbox may tell where the stream of a joined conversation begins.
    const count = sure && (probe || (t.stale && !hasUnsentMarks(t)) || !!t.joinedMillis);
    needed ||= count;
    add("count", count && (!t.joinedMillis || p.link.hasWholeInbox()));
    add("pull", !waits && !frozen(t) && (t.announced > t.complete || history(t).length > 0));
    add(p.link.v2 ? "report" : "ack stored", p.marks.owesStored(t) || p.reports.carriesRead(t));
    needed ||= p.marks.holdsRead(t);
    const clears = p.marks.clearsByUpdate(t);
    add("ack read", sure && !clears && hasUnsentMarks(t) && !p.reports.carriesRead(t) && !p.marks.holdsRead(t));
    add("hide", sure && !clears && !t.unackable && !!t.hiding && !t.cleared);
    needed ||= !!t.unsent;
    add("update", sure && !!t.unsent && p.settings.mayUpdate(t));
    add("audience", sure && p.audiences.needsAudience(t));
    add("select", !frozen(t) && (t.views.pages.length > 0 || hasCounts(t.views.wished)));
    add("mark tags", sure && !!t.unsentTags && !t.unsettable);
    needed ||= !!t.unsentFollows;
    add("follow", sure && !!t.unsentFollows && p.threads.maySendFollows(t));
    add("list threads", sure && !!t.threads?.partial);
    add("clear", clears && !t.unackable && (sure || !!t.left));
    if (!needed) p.ledger.pending.delete(t);
  }
  return needs;
}

/** Sends what is due. What is on the screen comes first, and the inbox last. */
export async function request(p: Parts): Promise<void> {
  if (p.ledger.now < p.link.pausedUntil) return p.ledger.wakeAt(p.link.pausedUntil);
  p.copies.ask();
  if (!p.link.greeted || p.dialogs.mayBeFlooded()) {
    if (!p.link.busy.has("count")) p.dialogs.greet();
    return;
  }
  if (p.copies.unsure) return;
  p.dialogs.prepare();
  p.holes.askSources();
  const needs = findNeeds(p);
  const ifDue = <T>(kind: RequestKind, send: (timelines: Tracked[]) => T, need: Need = kind) =>
    needs.has(need) && !p.link.busy.has(kind) && send(needs.get(need)!);
  ifDue("subscribe", (all) => p.subscriptions.subscribe(all));
  if (p.subscriptions.open(needs.get("open"), needs.get("unsubscribe"))) {
    needs.delete("unsubscribe");
    ifDue("select", (all) => p.pages.askViews(all)); // next to the open, it shares its read
  }
  if (!p.link.busy.has("unsubscribe")) p.subscriptions.unsubscribe(needs.get("unsubscribe")?.[0]);
  ifDue("count", (all) => p.cursors.askCursors(all));
  // The inbox comes first, because the others are judged by it.
  await ifDue("verify", (all) => p.repair.verify(all.find((t) => t.id === p.ledger.inbox) ?? all[0]!));
  await ifDue("pull", (all) => p.pulls.pull(all));
  const mayWrite = p.ledger.now >= p.link.outboxPausedUntil;
  p.blocks.request(mayWrite);
  p.sender.sendOutbox();
  ifDue("audience", ([t]) => p.audiences.askAudience(t!));
  ifDue("ack read", (all) => p.marks.ack("ack read", all));
  ifDue("ack read", (all) => p.marks.ack("hide", all), "hide");
  if (mayWrite) {
    ifDue("ack read", (all) => p.settings.updateDialogs(all), "update");
    ifDue("ack read", ([t]) => p.tagMarks.sendTagMarks(t!), "mark tags");
    ifDue("ack read", ([t]) => p.threads.sendFollows(t!), "follow");
    // The list tells first whether a restore has undone the removal.
    if (p.ledger.account.token) ifDue("ack read", ([t]) => p.marks.sendClear(t!), "clear");
  }
  ifDue("select", (all) => p.pages.askViews(all));
  ifDue("ack stored", (all) => p.marks.isAckDue() && p.marks.ack("ack stored", all));
  if (p.link.live && !p.link.busy.has("count") && p.dialogs.mayList()) p.dialogs.list();
  ifDue("count", ([t]) => p.threads.listThreads(t!), "list threads");
  if (p.link.v2) p.reports.report(needs.get("report"));
}

/** Asks for the history, and for what the user waits to see. */
export function requestWithHello(p: Parts): void {
  p.copies.ask();
  p.dialogs.greet();
  if (p.copies.unsure) return;
  // Only after a sync does the gateway hold back what is meant for another history.
  if (!p.ledger.out.frames[0]!.sync_dialogs && p.ledger.account.history) return;
  const needs = findNeeds(p);
  // What may be skipped waits for the answer, which tells how far behind it is.
  const early = needs.get("subscribe")?.filter((t) => t.fromNow || !maySkip(p.ledger, t));
  if (early?.length) p.subscriptions.subscribe(early.slice(0, maxHelloSubscribes));
  p.subscriptions.open(needs.get("open"));
  p.pages.askViews(needs.get("select") ?? []);
}
