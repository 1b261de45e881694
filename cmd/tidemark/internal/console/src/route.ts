// The address says what is shown, so that it can be passed on: #/timeline?id=conv/7.

import { createContext } from "preact";
import { useEffect, useState } from "preact/hooks";

/** Params are the parameters of a page. None is empty. */
export type Params = Partial<Record<string, string>>;

/** Returns the address of a page. */
export function href(page: string, params: Params = {}): string {
  const query = new URLSearchParams(Object.entries(params).filter((entry): entry is [string, string] => !!entry[1]));
  return `#/${page}${query.size ? "?" + query : ""}`;
}

function routeOf(hash: string): { page: string; params: Params } {
  const [, page, query] = /^#\/([^?]*)\??(.*)/.exec(hash) ?? [];
  return { page: page || "overview", params: Object.fromEntries(new URLSearchParams(query)) };
}

/** Reports whether an address names the open page, in any spelling. */
function isOpen(hash: string): boolean {
  const [asked, open] = [hash, location.hash].map(routeOf)
    .map(({ page, params }) => href(page, Object.fromEntries(Object.entries(params).sort())));
  return asked === open;
}

/** Opens a page. If it is open already, it asks its question again. */
export function go(page: string, params: Params) {
  if (isOpen(href(page, params))) dispatchEvent(new Event("again"));
  else location.hash = href(page, params);
}

/** Round counts how often an open page was asked for again. Each round drops the answers of the one before. */
export const Round = createContext(0);

/** Returns the page that the address names, and the round. */
export function useRoute(): { page: string; params: Params; round: number } {
  const [[hash, setHash], [round, setRound]] = [useState(location.hash), useState(0)];
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    const [changed, again] = [() => setHash(location.hash), () => setRound((n) => n + 1)];
    changed();
    addEventListener("hashchange", changed, { signal });
    addEventListener("again", again, { signal });
    addEventListener("click", ({ target }) => {
      const link = (target as Element).closest("a")?.getAttribute("href");
      if (link?.startsWith("#/") && isOpen(link)) again();
    }, { signal });
    return () => controller.abort();
  }, []);
  return { ...routeOf(hash), round };
}
