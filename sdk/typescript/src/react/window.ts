import { seqOf } from "../encoding.js";
import type { Device, Message, Operation, Unsubscribe, View, Window } from "../index.js";
import { useObserved } from "./observed.js";
import { useDevice } from "./provider.js";

/** The messages of a view without a count, and those that `older` and `newer` add. */
const page = 50;

/** GrowingWindow is a window with the functions that extend it. They ignore arguments, so they can handle events. */
export interface GrowingWindow {
  /** Is absent until the store has been read. */
  window?: Window;
  /** Those of the window, or none. */
  messages: Message[];
  pending: Operation[];
  /** Adds a page of older messages. It does nothing if there are none, or while such a page is loading. */
  older(): void;
  /** Is `older` for the other end of a view with `around`. */
  newer(): void;
}

const empty: GrowingWindow = { messages: [], pending: [], older() {}, newer() {} };

/**
 * Returns the newest messages of a timeline, or those of a view, and keeps the timeline on screen. Views are compared
 * by value. Another timeline or view begins empty and at its first size.
 */
export function useWindow(timeline: string | undefined, view: Partial<View> = {}): GrowingWindow {
  const device = useDevice();
  const shown = timeline !== device.inbox && timeline; // the inbox has no priority
  useObserved(null, (_, fail) => (shown ? device.show(shown, fail) : undefined), [device, shown]);
  const first = { ...view, count: view.count ?? page };
  const identity = [device, timeline, JSON.stringify(first, Object.keys(first).sort())];
  return useObserved(empty, (observer) => (timeline ? grow(device, timeline, first, observer) : undefined), identity);
}

/** Observes a view that can be extended. The smaller window stays until the larger one is there. */
function grow(device: Device, timeline: string, view: View, observer: (window: GrowingWindow) => void): Unsubscribe {
  const { around = 0 } = view;
  /** The sides that are whole, and have more. A list may ask for more with each pixel that it scrolls. */
  let ready: { older?: boolean; newer?: boolean } = {};
  const take = (window: Window): void => {
    const { messages, pending, loading } = window;
    const { count, after = 0 } = view;
    const later = around ? messages.filter((m) => seqOf(m) > around).length : 0;
    // Offline, one side may be loading for long while the store has the other.
    ready = {
      older: window.older && (!loading || messages.length - later >= count),
      newer: window.newer && (!loading || later >= after),
    };
    // Without room at the end, the user's next message would vanish as soon as it is sent.
    const follows = around > 0 && after > 0 && !window.newer && window.timeline.complete >= around;
    if (follows && after - later < page / 2) extend({ after: later + page });
    observer({ window, messages, pending, older, newer });
  };
  const extend = (larger: Partial<View>): void => {
    const stopSmaller = stopView;
    view = { ...view, ...larger };
    stopView = device.view(timeline, view, take);
    stopSmaller();
  };
  const addPage = (side: keyof typeof ready, size: "count" | "after"): void => {
    if (!ready[side]) return;
    ready[side] = false;
    extend({ [size]: (view[size] ?? 0) + page });
  };
  const older = (): void => addPage("older", "count");
  const newer = (): void => addPage("newer", "after");
  let stopView = device.view(timeline, view, take);
  return () => {
    ready = {};
    stopView();
  };
}
