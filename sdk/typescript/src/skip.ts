import { drain } from "./incoming.js";
import { span } from "./intervals.js";
import { forgetSent } from "./outbox.js";
import { setMissed } from "./participation.js";
import { dropPreview } from "./preview.js";
import { unfollow } from "./requests.js";
import { forgetViews } from "./selections.js";
import { frozen, type State, type Tracked } from "./state.js";
import { Priority } from "./timeline.js";

/** Reports whether maxBehind applies to a timeline. */
export const maySkip = (r: State, t: Tracked): boolean =>
  !!r.config.maxBehind && (r.isConversation(t.id) || t.id === r.inbox);

/** Reports whether a timeline that ends at a SeqId is not caught up with, by maxBehind. */
export function isFarBehind(r: State, t: Tracked, last: number): boolean {
  return maySkip(r, t) && !frozen(t) && last - t.complete > r.config.maxBehind!;
}

/**
 * Reports whether a subscription has to wait for the cursor. It would otherwise bring what is below the user's floor,
 * or all that a skip spares.
 */
export function mustProbe(r: State, t: Tracked): boolean {
  if (t.priority === Priority.Background || t.subscribed || t.probed || r.isFeed(t.id)) return false;
  return t.complete === 0 || !!t.joinedMillis || maySkip(r, t);
}

/** Has the stream of messages go on at the end of the timeline. */
export async function skip(r: State, t: Tracked): Promise<void> {
  r.emit({ kind: "skipped", timeline: t.id, from: t.complete + 1, to: t.announced });
  if (t.id === r.inbox) {
    setMissed(r, true);
  } else {
    r.drop(t, span(1)); // what is skipped may have edited or recalled any of it
    forgetViews(t);
    t.stale ||= t.counted < t.announced;
    if (t.previewed < t.announced) dropPreview(t);
  }
  t.turn++;
  t.wanted = [];
  unfollow(r, t);
  await jump(r, t, t.announced);
}

/** Moves complete forward without the messages. */
export async function jump(r: State, t: Tracked, to: number): Promise<void> {
  if (to > t.complete) {
    t.complete = to;
    t.delivered = to;
    t.consumed = to;
    t.announced = Math.max(t.announced, to);
    t.counted = Math.max(t.counted, to);
    t.digest = "";
    forgetSent(r, t);
  }
  await drain(r, t);
}
