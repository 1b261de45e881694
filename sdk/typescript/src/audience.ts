// A restore can bring back a participant who was removed. The device therefore lists the participants after it has
// written, and again before it sends anything that is older than a restore. The hash of a list has the time of each
// join. If the two are equal, everybody who takes part now did so from before the backup until after the last write.

import { shortHash } from "./digest.js";
import { millisOf, num } from "./encoding.js";
import { ask, mayPass, pause } from "./link.js";
import { end, storeOperation, waits } from "./outbox.js";
import type { State, Tracked } from "./state.js";
import { Doubt, type Audience, type Operation } from "./timeline.js";
import type { AppendResponse, ListParticipantsResponse } from "./wire.js";

/** The reason of an operation that might reach other people than it was written for. */
export const participantsChanged = "PARTICIPANTS_CHANGED";

/** The most participants that are compared: one page of a gateway. */
const maxAudience = 400;

/** Reports whether an operation has content that others get to read. */
export const writes = (op: Operation): boolean => op.kind === "append" || op.kind === "edit";

/** Reports whether an operation waits for the comparison of the participants. */
export const awaitsAudience = (op: Operation): boolean => !!op.restored && writes(op) && waits(op);

/** Reports whether a timeline has participants or a recipient set, as far as the device knows. */
export const hasAudience = (t: Tracked): boolean => !!(t.role || t.left || t.audience?.exists);

/** Notes that the device has written since it listed the participants. */
export function outdate(t: Tracked): void {
  if (!t.audience?.outdated) t.audience = { ...t.audience, outdated: true };
}

/** Takes the answer to an append or an edit. There is none for an edit. */
export function wrote(r: State, t: Tracked, answer?: AppendResponse): void {
  const before: Audience = t.audience ?? {};
  const version = answer?.inboxes ? num(answer.recipients_version) : 0;
  if (version > 0 && version !== before.version) {
    r.change(t.id)!.audience = { exists: true, version, outdated: true };
    return;
  }
  const outdated = version === 0 || !before.hash;
  if (outdated !== !!before.outdated) r.change(t.id)!.audience = { ...before, outdated };
}

/** Reports whether the participants are to be listed. An answer that is yet to come may spare that. */
export function needsAudience(r: State, t: Tracked): boolean {
  if (!r.gateway.modern) return false;
  if (hasAudience(t) && t.audience?.outdated && !t.audience.tooMany && t.writing === 0) return true;
  return r.outbox.some((op) => op.timeline === t.id && awaitsAudience(op));
}

/** Lists the participants. */
export function askAudience(r: State, t: Tracked): void {
  const { turn } = t;
  const list_participants = { timeline: t.id, page_size: maxAudience };
  ask(r, "audience", { list_participants }, async ({ list_participants: page, problem }) => {
    if (!page && mayPass(problem)) {
      r.link!.greeted = false; // the cluster that answers next may be a restored one
      pause(r, problem);
    } else if (t.turn === turn && t.doubt !== Doubt.Restored) {
      await takeAudience(r, r.change(t.id)!, page);
    }
  });
}

/**
 * Lets the operations go that have waited for the participants, or keeps them for the user to decide. There is no page
 * if the cluster has refused it.
 */
async function takeAudience(r: State, t: Tracked, page?: ListParticipantsResponse): Promise<void> {
  const hash = await audienceHash(page);
  const waiting = r.outbox.filter((op) => op.timeline === t.id && awaitsAudience(op));
  // What was never sent is no replay. It stays only if a change is known, or behind something else that stays.
  const same = t.audience?.hash ? t.audience.hash === hash : !waiting.some((op) => op.maybe);
  for (const op of waiting) {
    delete op.restored;
    if (same) storeOperation(r, op);
    else end(r, op, participantsChanged);
  }
  t.audience = { ...t.audience, hash, tooMany: !hash, outdated: t.writing > 0 };
  // The recipient set does not follow the participants of a conversation without fan-out.
  if (num(page?.conversation?.count) > 0 && !page?.conversation?.fan_out) t.audience.version = 0;
}

/** Returns "" unless the page has all participants. Of a plain recipient set it has only the version. */
async function audienceHash(page?: ListParticipantsResponse): Promise<string> {
  if (!page || page.next_page_token) return "";
  const lines = (page.participants ?? []).map((p) => `${p.user} ${num(p.first_seq_id)} ${millisOf(p.joined_at)}\n`);
  return shortHash(lines.join("") || String(num(page.recipients_version)));
}

/** Follows a change of the history. What the outbox has waits for a comparison of the participants. */
export function doubtAudiences(r: State): void {
  for (const op of r.outbox) {
    const t = r.timelines.get(op.timeline)!;
    if (!writes(op) || op.reason || !hasAudience(t)) continue;
    if (op.maybe || op.state === "sending") outdate(t); // it may have been applied after the last list
    op.restored = true;
    storeOperation(r, op);
  }
  for (const t of r.timelines.values()) {
    t.audience &&= { exists: !!t.audience.exists, hash: (!t.audience.outdated && t.audience.hash) || "" };
  }
}
