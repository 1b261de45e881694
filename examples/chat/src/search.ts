import { userOf } from "@tidemark/device";
import * as backend from "./backend.js";
import { h, type Child } from "./dom.js";

const url = await backend.searchServer();

/** How long the user must pause before the server is asked, in milliseconds. */
const pause = 200;

/** Hit is a message that the search server has found. */
export interface Hit {
  seq: number;
  sender: string;
  time: Date;
  excerpt: Child[];
}

/** The fields of tidemark.v1.SearchHit that the chat shows. */
interface SearchHit {
  seq_id: string;
  sender?: string;
  server_time: string;
  snippet?: { text: string; match?: boolean }[];
}

/** ServerSearch keeps the search server's answer to the latest query. Without a server it finds nothing. */
export class ServerSearch {
  #question = "";
  #found?: Map<string, SearchHit[]>;
  #asking?: AbortController;

  constructor(readonly changed: () => void) {}

  get answered(): boolean {
    return !!this.#found;
  }

  /** Starts a search unless it is the present one, and calls `changed` with its answer. "" only ends the last one. */
  ask(query: string, timelines: string[]): void {
    const question = JSON.stringify([query, [...timelines].sort()]);
    if (!url || question === this.#question) return;
    this.#asking?.abort();
    [this.#question, this.#found, this.#asking] = [question, undefined, new AbortController()];
    const { signal } = this.#asking;
    if (!query) return;
    setTimeout(async () => {
      // The chat has no grants that would keep a user to its own conversations, so it asks for each.
      const answers = timelines.map(async (id) => [id, await search(query, id, signal)] as const);
      const found = await Promise.all(answers).catch(() => undefined); // the device's own hits remain
      if (!found || signal.aborted) return;
      this.#found = new Map(found);
      this.changed();
    }, pause);
  }

  /** Returns the hits in a timeline. */
  hits(timeline: string): Hit[] {
    return (this.#found?.get(timeline) ?? []).map((hit) => ({
      seq: Number(hit.seq_id), sender: userOf(hit.sender), time: new Date(hit.server_time),
      excerpt: (hit.snippet ?? []).map(({ text, match }) => (match ? h("mark", {}, text) : text)),
    }));
  }
}

async function search(query: string, timeline: string, signal: AbortSignal): Promise<SearchHit[]> {
  const response = await fetch(url + "/tidemark.v1.SearchService/Search", {
    method: "POST", headers: { "Content-Type": "application/json" }, signal,
    body: JSON.stringify({ query, timeline, type: "text", page_size: 50 }),
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()).hits ?? [];
}
