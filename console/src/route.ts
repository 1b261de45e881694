// The address says what is shown, so that it can be passed on: #/timeline?id=conv/7.

import { useEffect, useState } from "preact/hooks";

/** Params are the parameters of a page. None is empty. */
export type Params = Partial<Record<string, string>>;

/** Returns the address of a page. */
export function href(page: string, params: Params = {}): string {
  const query = new URLSearchParams(Object.entries(params).filter((entry): entry is [string, string] => !!entry[1]));
  return `#/${page}${query.size ? "?" + query : ""}`;
}

/** Opens a page. */
export const go = (page: string, params: Params) => void (location.hash = href(page, params));

/** Returns the page that the address names. */
export function useRoute(): { page: string; params: Params } {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const changed = () => setHash(location.hash);
    changed();
    addEventListener("hashchange", changed);
    return () => removeEventListener("hashchange", changed);
  }, []);
  const [, page, query] = /^#\/([^?]*)\??(.*)/.exec(hash) ?? [];
  return { page: page || "overview", params: Object.fromEntries(new URLSearchParams(query)) };
}
