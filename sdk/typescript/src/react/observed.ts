import { useMemo, useSyncExternalStore, type DependencyList } from "react";
import type { Unsubscribe } from "../engine.js";

/** Starts an observation. It returns undefined if there is nothing to observe. */
type Observe<T> = (tell: (value: T) => void, fail: (error: Error) => void) => Unsubscribe | undefined;

/**
 * Returns the latest value of an observation, or `empty` before the first one and on a server. Each `identity` has its
 * own value, so not even the first render after a change shows that of another user or timeline. A failure is
 * thrown by the next render.
 */
export function useObserved<T>(empty: T, observe: Observe<T>, identity: DependencyList): T {
  const store = useMemo(() => {
    const initial: { value: T; error?: Error } = { value: empty };
    let latest = initial;
    const subscribe = (changed: () => void): Unsubscribe => {
      const update = (news: Partial<typeof initial>): void => {
        latest = { ...latest, ...news };
        changed();
      };
      const stop = observe((value) => update({ value }), (error) => update({ error }));
      return () => {
        // React subscribes again when a hidden tree returns. The value is outdated by then.
        latest = initial;
        stop?.();
      };
    };
    return { subscribe, latest: () => latest, initial: () => initial };
  }, identity);
  const { value, error } = useSyncExternalStore(store.subscribe, store.latest, store.initial);
  if (error) throw error;
  return value;
}
