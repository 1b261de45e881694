// A restore can bring back a participant who was removed. The device therefore lists the participants after it has
// written, and again before it sends anything that is older than a restore. The hash of a list has the time of each
// join. If the two are equal, everybody who takes part now did so from before the backup until after the last write.
// A write's answer has the version of the participants, so the list is due only after a change. The gateway then sends
// only its hash.

import { shortHash } from "../../digest.js";
import { millisOf, num } from "../../encoding.js";
import { awaitsAudience, diverged, participantsChanged, writes } from "../../operation.js";
import { mayPass } from "../../problems.js";
import { Doubt, type Audience } from "../../timeline.js";
import type { DeviceFrame, GatewayFrame, ListParticipantsResponse } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import { outdate, type Outbox } from "./outbox.js";

/** The most participants that are compared: one page of a gateway. */
const maxAudience = 400;

/** Reports whether a timeline has participants or a recipient set, as far as the device knows. */
export const hasAudience = (t: Tracked): boolean => !!(t.role || t.left || t.audience?.exists);

/** Audiences finds out who could read what the device has written. */
export class Audiences {
  /** Counts the appends and edits whose answers have yet to come. */
  readonly #writing = new Map<Tracked, number>();
  /** The timeline whose participants were last asked for, until a write in it is answered. */
  #listing?: Tracked;

  constructor(private readonly ledger: Ledger, private readonly link: Link, private readonly outbox: Outbox) {}

  /** Follows a write that leaves, or its answer. */
  countWrites(t: Tracked, change: 1 | -1): void {
    const writing = (this.#writing.get(t) ?? 0) + change;
    if (writing > 0) this.#writing.set(t, writing);
    else this.#writing.delete(t);
  }

  disconnect(): void {
    this.#writing.clear();
  }

  /** Takes the answer to an append or an edit. */
  wrote(t: Tracked, { append, revise }: GatewayFrame): void {
    if (this.link.v2 && this.#listing === t) this.#listing = undefined; // an echo may overtake an older list
    const before: Audience = t.audience ?? {};
    const participants = num((append ?? revise)?.participants_version);
    const field = participants ? "participants" : "version";
    const version = participants || (append?.inboxes ? num(append.recipients_version) : 0);
    if (participants) this.link.hashes = true;
    if (version > 0 && version !== before[field]) {
      this.ledger.change(t.id)!.audience = { exists: true, [field]: version, outdated: true };
      return;
    }
    const outdated = version === 0 || !before.hash;
    if (outdated !== !!before.outdated) this.ledger.change(t.id)!.audience = { ...before, outdated };
  }

  /** Reports whether the participants are to be listed. An answer that is yet to come may spare that. */
  needsAudience(t: Tracked): boolean {
    if (hasAudience(t) && t.audience?.outdated && !t.audience.tooMany && !this.#writing.has(t)) return true;
    return this.outbox.operations.some((op) => op.timeline === t.id && awaitsAudience(op));
  }

  /** Lists the participants. */
  askAudience(t: Tracked): void {
    const { turn } = t;
    this.#listing = t;
    const request: DeviceFrame = { list_participants: { timeline: t.id, page_size: maxAudience } };
    if (this.link.hashes) request.accept_hash = true;
    this.link.ask("audience", request, async ({ list_participants: page, participants_hash, problem }) => {
      if (!page && mayPass(problem)) {
        this.link.greeted = false; // the cluster that answers next may be a restored one
        this.link.pause(problem);
      } else if (t.turn === turn && t.doubt !== Doubt.Restored) {
        this.#takeAudience(this.ledger.change(t.id)!, participants_hash || await audienceHash(page), page);
      }
    });
  }

  /**
   * Lets the operations go that have waited for the participants, or keeps them for the user to decide. There is no
   * page if the cluster has refused it.
   */
  #takeAudience(t: Tracked, hash: string, page?: ListParticipantsResponse): void {
    const waiting = this.outbox.operations.filter((op) => op.timeline === t.id && awaitsAudience(op));
    // What was never sent is no replay. It stays only if a change is known, or behind something else that stays.
    const same = t.audience?.hash ? t.audience.hash === hash : !waiting.some((op) => op.maybe);
    for (const op of waiting) {
      delete op.restored;
      if (same) this.outbox.storeOperation(op);
      else this.outbox.end(op, participantsChanged);
    }
    t.audience = { ...t.audience, hash, tooMany: !hash, outdated: this.#writing.has(t) || this.#listing !== t };
    if (page) t.audience.participants = num(page.conversation?.version); // it may be older or newer than the last write
    // The recipient set does not follow the participants of a conversation without fan-out.
    if (num(page?.conversation?.count) > 0 && !page?.conversation?.fan_out) t.audience.version = 0;
  }

  /** Follows a change of the history. What the outbox has waits for a comparison of the participants. */
  doubtAudiences(): void {
    for (const op of this.outbox.operations) {
      const t = this.ledger.timelines.get(op.timeline)!;
      if (op.adrift && op.reason === diverged) this.outbox.revive(op); // it may still be sent
      if (!writes(op) || op.reason || !hasAudience(t)) continue;
      const fenced = this.link.v2 && op.kind === "append";
      if (op.maybe || (op.state === "sending" && !fenced)) outdate(t); // it may have been applied after the last list
      op.restored = true;
      this.outbox.storeOperation(op);
    }
    for (const t of this.ledger.timelines.values()) {
      t.audience &&= { exists: !!t.audience.exists, hash: (!t.audience.outdated && t.audience.hash) || "" };
    }
  }
}

/** Returns "" unless the page has all participants. Of a plain recipient set it has only the version. */
async function audienceHash(page?: ListParticipantsResponse): Promise<string> {
  if (!page || page.next_page_token) return "";
  const lines = (page.participants ?? []).map((p) => `${p.user} ${num(p.first_seq_id)} ${millisOf(p.joined_at)}\n`);
  return shortHash(lines.join("") || String(num(page.recipients_version)));
}
