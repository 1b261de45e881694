// The list comes by sync_dialogs, which tells of each change once. So Timeline.dialog takes every answer, and a
// timeline that cannot take its marks and its preview stays stale in the store until a count has brought them.

import { pruned, wireLevels } from "../../dialog.js";
import { compareText, millisOf, num, seqOf } from "../../encoding.js";
import { outdated } from "../../operation.js";
import { mayPass } from "../../problems.js";
import { Doubt, notificationLevels, Priority, type Dialog } from "../../timeline.js";
import type { DialogsChanged, SyncDialogsResponse } from "../../wire.js";
import type { Blocks } from "../blocks/blocks.js";
import type { Ledger } from "../ledger/ledger.js";
import { frozen, type Tracked } from "../ledger/tracked.js";
import { noTally, setTally } from "../ledger/unread.js";
import type { Link } from "../link/link.js";
import type { Outbox } from "../outbox/outbox.js";
import { maySkip } from "../stream/behind.js";
import { roleOf } from "../stream/participation.js";
import type { Resets } from "../stream/resets.js";
import { withPreviews, type Cursors } from "./cursors.js";
import { dropOutdated } from "./outdated.js";
import { upgradeList } from "./upgrade.js";
import type * as wire from "../../wire.js";

/** The least milliseconds between two syncs. It lets changes come together. */
const syncGap = 200;
/** Bounds the first answer of a connection, because the screen waits behind it. */
const greetingBytes = 32 << 10;
/** With maxBehind, the device asks where the inbox ends before it catches up with more entries. */
const fewEntries = 64;
/** How many milliseconds connections go without the inbox's cursor. Nothing else tells of a trim of its old entries. */
const inboxLife = 24 * 3_600_000;

/** Listing is what a connection knows of dialogs. */
interface Listing {
  /** The next sync goes at syncAt or later. synced says that one has ended. */
  syncAt?: number;
  synced?: boolean;
  /** This sync has had a join or a removal. probes says that the inbox's cursor is needed. */
  repeats?: boolean;
  probes?: boolean;
  /** Where the inbox stood when the connection began. */
  inboxFrom?: number;
  /** The device has asked where the inbox ends since the last sync. */
  inboxAsked?: boolean;
}

/** Dialogs keeps the list of the user's conversations up to date. */
export class Dialogs {
  #listing: Listing = {};

  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly blocks: Blocks,
    private readonly outbox: Outbox,
    private readonly resets: Resets,
    private readonly cursors: Cursors,
  ) {}

  /** A sync of this connection has ended. */
  get synced(): boolean {
    return !!this.#listing.synced;
  }

  /** Reports whether the list has every change that the connection has heard of. */
  isCurrent(): boolean {
    const { greeted, listed, busy, changed } = this.link;
    return greeted && listed && !this.cursors.pageToken && !busy.has("count") && !changed;
  }

  /** Decides how a new connection gets the list. */
  beginListing(): void {
    this.cursors.reset();
    upgradeList(this.ledger, this.link);
    for (const t of this.ledger.timelines.values()) t.unseen ||= t.stale;
    if (this.ledger.account.forgotten?.length) this.link.relist();
    const { token, inboxMillis = 0 } = this.ledger.account;
    const probes = !token || Math.abs(this.ledger.now - inboxMillis) >= inboxLife;
    this.#listing = { probes, inboxAsked: probes, inboxFrom: this.#inbox.complete };
    // A new device has no older state, and after a restore its state is newer than the cluster's.
    this.link.hasState = this.#inbox.fromNow || this.#inbox.doubt === Doubt.Restored;
  }

  get #inbox(): Tracked {
    return this.ledger.timelines.get(this.ledger.inbox)!;
  }

  /** Sends the request whose answer tells the history. */
  greet(): void {
    if (!this.link.hasState) return this.#syncDialogs(greetingBytes);
    this.link.greeted = false;
    this.#listing.inboxAsked = true;
    this.cursors.askCursors([this.#inbox]);
  }

  /** Asks for what the backlog waits for: the next page of the state, and then the inbox's cursor if that is due. */
  prepare(): void {
    if (this.link.busy.has("count")) return;
    if (!this.link.hasState) return this.#syncDialogs(withPreviews.max_bytes);
    if (!this.#listing.probes || this.#inbox.probed) return;
    this.#inbox.unseen = false; // it has no preview
    this.cursors.askCursors([this.#inbox]);
  }

  /** Reports whether a timeline is the inbox, and is not subscribed to yet because it may have to skip. */
  holdsInbox(t: Tracked): boolean {
    return t === this.#inbox && maySkip(this.ledger, t) &&
      (!this.link.hasState || (!!this.#listing.probes && !t.probed));
  }

  /** Reports whether the device asks where the inbox ends before it catches up with so many entries. */
  #isMany(entries: number) {
    return entries > Math.min(fewEntries, this.ledger.config.maxBehind || fewEntries);
  }

  /** Reports whether the inbox may be far behind by pushes, of which no dialog tells. */
  mayBeFlooded(): boolean {
    const { inboxFrom = 0 } = this.#listing;
    if (this.link.live || this.#inbox.probed) return false;
    return maySkip(this.ledger, this.#inbox) && this.#isMany(this.#inbox.complete - inboxFrom);
  }

  /** Asks for the next part of the list, if one is due. */
  list(): void {
    const { inboxAsked, syncAt = 0 } = this.#listing;
    const ended = this.link.listed && !this.cursors.pageToken;
    if ((ended && !this.link.changed) || !this.link.hasWholeInbox()) return;
    if (!this.ledger.account.token && !inboxAsked) this.greet();
    else if (ended && this.ledger.now < syncAt) this.ledger.wakeAt(syncAt);
    else this.#syncDialogs(withPreviews.max_bytes);
  }

  #syncDialogs(max_bytes: number): void {
    const first = !this.link.listed || !this.cursors.pageToken;
    if (first) {
      this.cursors.beginList();
      this.link.changed = false;
      this.#listing.syncAt = this.ledger.now + syncGap;
    }
    const request = {
      user: this.ledger.config.user, sync_token: this.cursors.pageToken || this.ledger.account.token,
      with_previews: true, max_bytes,
    };
    this.link.ask("count", { sync_dialogs: request }, ({ sync_dialogs: page, problem }) => {
      if (page) return this.#takeSync(page, first);
      // That includes UPGRADE_INCOMPLETE, while a restored cluster reconciles its dialogs.
      this.link.listed &&= !first;
      if (!mayPass(problem)) this.link.relist(); // the token may be the reason
      return this.link.pause(problem);
    });
  }

  async #takeSync(page: SyncDialogsResponse, first: boolean): Promise<void> {
    this.resets.takeHistory(page.history);
    this.link.hasState ||= this.#inbox.doubt === Doubt.Restored;
    this.link.blocksVersion = num(page.blocks_version);
    if (page.from_start && this.ledger.account.token) {
      this.ledger.setToken();
      this.ledger.endRefusals(); // the grants may be the reason
    }
    if (!this.link.listed || this.link.greeted || !this.blocks.isOutdated()) return this.#takePage(page, first);
    // They judge the page's previews too.
    this.blocks.list("count", () => {
      this.link.listed &&= !this.blocks.isOutdated();
      return this.#takePage(page, first);
    });
  }

  /**
   * Takes a page of a sync. Only joins and removals wait for their place in the inbox: otherwise the messages after a
   * join would not arrive, nor those before a removal. A sync that has any is repeated when the inbox has caught up.
   * Only the last page's token is stored: what a whole list lacks is known only then.
   */
  async #takePage(page: SyncDialogsResponse, first: boolean): Promise<void> {
    const early = !this.link.hasState || !this.#listing.inboxAsked; // the page may be ahead of the inbox
    if (!this.link.listed) return;
    if (page.from_start && (!first || (early && this.link.hasState))) return this.link.relist();
    this.#listing.repeats ||= page.from_start && early;
    if (page.from_start && !early) {
      this.ledger.account.forgotten = undefined;
      this.ledger.storeAccount();
    }
    this.link.greeted = true;
    for (const id of page.removed ?? []) this.#takeRemoved(id, early);
    for (const d of page.dialogs ?? []) {
      const t = this.ledger.timelines.get(d.timeline!);
      const joins = early && (!t || t.left || (!!t.joinedMillis && !this.link.hasState));
      this.#listing.repeats ||= joins || (early && t!.role !== roleOf(d.role));
      if (joins) this.link.ahead.set(d.timeline!, d);
      else await this.#takeDialog(d);
    }
    if (page.has_more) this.cursors.pageToken = page.sync_token ?? "";
    else if (this.link.listed) await this.#takeEnd(page.sync_token);
  }

  /** Takes the news that the user has no dialog in a timeline any more. */
  #takeRemoved(id: string, early: boolean): void {
    this.link.setForgotten(id, false);
    const t = this.ledger.change(id);
    if (t) t.dialog = undefined;
    if (early && (!this.link.hasState || (t && !t.left))) {
      this.link.ahead.set(id, undefined);
      this.#listing.repeats = true;
    } else if (t) {
      this.cursors.takeUnlisted(t, true);
    }
  }

  /** Follows the last page. */
  async #takeEnd(token?: string): Promise<void> {
    if (!this.link.hasState) {
      let behind = 0;
      for (const t of this.ledger.timelines.values()) {
        behind += t.announced - t.complete;
        const unlisted = t.dialog?.exists && !this.cursors.roll.shown.has(t.id) && !this.link.ahead.get(t.id);
        if (!this.ledger.account.token && unlisted) this.#takeRemoved(t.id, true); // the whole list lacks it
      }
      this.#listing.probes ||= maySkip(this.ledger, this.#inbox) && this.#isMany(behind);
      this.link.hasState = true;
    }
    this.link.paged = true;
    if (!this.#listing.repeats) return this.#endSync(token);
    this.#listing.repeats = this.link.listed = this.#inbox.probed = false;
    this.#listing.probes = this.#listing.inboxAsked = true;
  }

  /**
   * Applies link.ahead to the timelines of this step: one that the inbox has added gets its dialog, and one that awaits
   * its removal counts nothing.
   */
  async review(): Promise<void> {
    for (const t of [...this.ledger.touched].sort((a, b) => compareText(a.id, b.id))) {
      if (!this.link.ahead.has(t.id) || !this.ledger.timelines.has(t.id) || t.left) continue;
      const d = this.link.ahead.get(t.id);
      if (d) {
        t.overtaken = true; // the device may have heard of later marks
        // If the dialog allows no estimate, the part of the backlog that came with the join must not count either.
        if (!t.joinedMillis && !frozen(t) && num(d.last_seq_id) > Math.max(t.counted, t.complete)) {
          setTally(t, noTally);
        }
        await this.#takeDialog(d);
        if (!t.joinedMillis) this.link.ahead.delete(t.id);
      } else {
        t.listed = t.uncounted = false;
        t.counted = Math.max(t.counted, t.complete);
        setTally(t, noTally);
      }
    }
  }

  async #takeDialog(d: wire.Dialog): Promise<void> {
    const dialog = dialogOf(d);
    this.outbox.takeJoin(d.timeline, millisOf(d.joined_at));
    if (this.link.awaitsSync() && dropOutdated(this.ledger.change(d.timeline), dialog, num(d.read_seq_id))) {
      this.ledger.emit({ kind: "refused", timeline: d.timeline!, reason: outdated });
    }
    await this.cursors.takeListed({ ...d, last_server_time: d.active_at, preview: { ...d.preview, role: d.role } });
    const t = this.ledger.change(d.timeline);
    this.link.setForgotten(d.timeline ?? "", !t);
    if (!t) return;
    t.movedBack ||= (dialog.rewinds ?? 0) > (t.dialog?.rewinds ?? 0);
    t.dialog = dialog;
    t.channel = d.channel || undefined;
    t.quietReactions = d.quiet_reactions || undefined;
    t.reactionKeys = d.reaction_limits?.keys?.length ? d.reaction_limits.keys : undefined;
    t.reactionsPerUser = d.reaction_limits?.per_user || undefined;
    if (!t.hiding && t.doubt !== Doubt.Restored) {
      t.hiddenAt = t.dialog.hiddenBefore || undefined;
      if (num(d.last_seq_id) >= t.complete) t.revived = undefined;
    }
    if (d.hidden) t.hiddenTo = num(d.last_seq_id);
    // A hide that the device repeats changes nothing, so no later sync would tell.
    if (!d.hidden && t.dialog.hiddenBefore! > (t.revived ?? 0)) t.revived = t.dialog.hiddenBefore;
    if (num(d.last_seq_id) >= t.complete || t.doubt === Doubt.Restored) t.activityMillis = millisOf(d.active_at);
    if (frozen(t)) t.stale = t.unseen = true;
    else if (this.link.v2 && !t.left && t.complete === num(d.last_seq_id)) t.digest ||= lastDigest(d);
  }

  /** Draws the conclusions about the timelines that no page has shown. */
  async #endSync(token?: string): Promise<void> {
    const { synced, inboxAsked } = this.#listing;
    for (const id of this.cursors.roll.end(this.ledger, !this.ledger.account.token || !synced)) {
      const t = this.ledger.timelines.get(id);
      if (!t) continue;
      const followsSettings = id === this.ledger.settings && t.priority > Priority.Background;
      if (this.ledger.isSynced(t) && t.left && !t.overtaken) {
        this.resets.readmit(this.ledger.change(id)!); // it has got a new dialog since the removal
      } else if (this.ledger.isSynced(t) || (followsSettings && !t.stale && !inboxAsked)) {
        t.probed = true;
      } else if (!this.ledger.account.token || !synced) {
        this.ledger.change(id)!.dialog = undefined;
        // A connected device hears of a removal. What leaves the list otherwise has lost its grant.
        this.cursors.takeUnlisted(t, !synced);
      }
      if (!this.link.listed) return;
    }
    if (inboxAsked) {
      this.ledger.account.inboxMillis = this.ledger.now;
      this.ledger.storeAccount();
    }
    this.cursors.pageToken = "";
    this.#listing.synced = true;
    this.#listing.inboxAsked = false;
    this.link.compared = true;
    await this.cursors.endList();
    this.ledger.setToken(token);
  }

  /** Takes the gateway's word that dialogs, or the user's grants, have changed. */
  takeDialogsChanged({ access }: DialogsChanged): void {
    this.link.resync();
    if (!access) return;
    this.link.grants++;
    this.ledger.endRefusals();
  }

  /** Holds the list back until the inbox has told of all joins since a restore, if leaveAgain needs that. */
  mayList(): boolean {
    if (!this.ledger.account.restored) return true;
    return this.link.hasWholeInbox() && (this.#inbox.doubt === Doubt.NoDoubt || this.#inbox.refused);
  }
}

function dialogOf(d: wire.Dialog): Dialog {
  return pruned({
    exists: true, muted: d.muted, mutedUntilMillis: millisOf(d.muted_until), pinned: d.pinned,
    markedUnread: d.marked_unread, attributes: d.attributes, hiddenBefore: num(d.hidden_before_seq_id),
    timed: !!d.muted_until || undefined, direct: d.direct || undefined,
    notificationLevel: d.notification_level && notificationLevels.find((l) => wireLevels[l] === d.notification_level),
    joinedMillis: millisOf(d.joined_at), settingsVersion: num(d.settings_version), rewinds: num(d.rewinds),
  })!;
}

/** Returns the digest of a dialog's last entry, or "". With it, the next message can be taken from the inbox. */
function lastDigest({ digest, preview, last_seq_id }: wire.Dialog): string {
  return digest || (seqOf(preview?.newest) === num(last_seq_id) && preview?.newest?.digest) || "";
}
