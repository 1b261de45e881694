// When pages call. No page has a timer of its own, so none can call while it is hidden or after it was left.

import { useContext, useEffect, useState } from "preact/hooks";
import { Failure } from "./client.js";
import { parsed, reworded, type Fields } from "./fields.js";
import { Round, type Params } from "./route.js";

/** The pause between two loads of a page that is live, and before a retry. */
export const liveMillis = 3000;

/** Waits for a time, and then until the page is visible. It never returns once the signal is aborted. */
export async function pause(millis: number, signal: AbortSignal): Promise<void> {
  if (millis) await new Promise((resolve) => setTimeout(resolve, millis));
  while (document.hidden) {
    await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true, signal }));
  }
  if (signal.aborted) await new Promise(() => {});
}

/** Loaded is the last result, and the error of the last attempt if that has failed. */
export interface Loaded<T> {
  data?: T;
  error?: Error;
}

/**
 * Loads something: again when a key or the round changes, after an action, after a transient failure, and `every`
 * milliseconds after the last answer if that is given. A slow link therefore gets fewer calls, and never a queue.
 */
export function useLoad<T>(
  load: (signal: AbortSignal, last?: T) => Promise<T>, keys: unknown[] = [], every = 0,
): Loaded<T> {
  const key = JSON.stringify([keys, useContext(Round)]);
  const [state, setState] = useState<Loaded<T> & { key?: string }>({});
  const [actions, setActions] = useState(0);
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    addEventListener("acted", () => setActions(actions + 1), { signal });
    let data = state.key === key ? state.data : undefined;
    (async () => {
      for (let wait = 0; ; ) {
        await pause(wait, signal);
        let error: Error | undefined;
        await load(signal, data).then((loaded) => (data = loaded), (failure) => (error = failure));
        if (signal.aborted) return;
        setState({ key, data, error });
        wait = !error ? every : error instanceof Failure && error.transient ? liveMillis : 0;
        if (!wait) return;
      }
    })();
    return () => controller.abort();
  }, [key, every, actions]);
  return state.key === key ? state : {};
}

/** useAnswer is useLoad for the question of a form. It parses the values, and gives errors in the form's words. */
export function useAnswer<T>(
  fields: Fields, values: Params, load: (signal: AbortSignal, values: Params) => Promise<T>, keys: unknown[] = [],
): Loaded<T> {
  const { data, error } = useLoad(async (signal) => load(signal, parsed(fields, values)), [values, keys]);
  return { data, error: error && reworded(fields, error) };
}
