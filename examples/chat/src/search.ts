import type { DeviceError, wire } from "@tidemark/device";
import type { Account } from "./account.js";
import { searchServer } from "./backend.js";
import { h, type Child } from "./dom.js";
import { nameOf } from "./names.js";

/** How long the user must pause before the server is asked, in milliseconds. */
const pause = 200;

/** Hit is a message that the search server has found. */
export interface Hit {
  seq: number;
  sender: string;
  time: Date;
  excerpt: Child[];
}

/** ServerSearch keeps the search server's answer to the latest query. Without a server it finds nothing. */
export class ServerSearch {
  #question = "";
  #found?: wire.SearchHit[];
  #asking?: AbortController;
  #url?: string;

  constructor(readonly account: Account) {}

  get answered(): boolean {
    return !!this.#found;
  }

  /** Starts a search unless it is the present one, and has its answer rendered. "" only ends the last one. */
  ask(query: string, timelines: string[]): void {
    const question = JSON.stringify([query, [...timelines].sort()]);
    if (question === this.#question) return;
    this.#asking?.abort();
    [this.#question, this.#found, this.#asking] = [question, undefined, new AbortController()];
    const { signal } = this.#asking;
    if (!query) return;
    setTimeout(async () => {
      const found = await this.#search(query, timelines, signal).catch(() => undefined); // the device's own hits remain
      if (!found || signal.aborted) return;
      this.#found = found;
      this.account.changed();
    }, pause);
  }

  /** Returns the hits in a timeline. */
  hits(timeline: string): Hit[] {
    return (this.#found ?? []).filter((hit) => hit.timeline === timeline).map((hit) => ({
      seq: Number(hit.seq_id), sender: nameOf(hit.sender), time: new Date(hit.server_time!),
      excerpt: (hit.snippet ?? []).map(({ text, match }) => (match ? h("mark", {}, text) : text)),
    }));
  }

  async #search(query: string, timelines: string[], signal: AbortSignal): Promise<wire.SearchHit[]> {
    const { principal, user } = this.account;
    // The server finds only what the user may read. Without certificates that is everything, so each is named.
    const scopes = principal === user ? timelines.map((timeline) => ({ timeline })) : [{ prefix: "conv/" }];
    const found: wire.SearchHit[] = [];
    for (const scope of scopes) {
      signal.throwIfAborted();
      const { hits = [] } = await this.#send({ query, ...scope, type: "text", page_size: 50 }, signal);
      found.push(...hits);
    }
    return found;
  }

  /** Asks the gateway. If that does not search, the backend may know a search server. */
  async #send(request: wire.SearchRequest, signal: AbortSignal): Promise<wire.SearchResponse> {
    const { device, backend } = this.account;
    try {
      return await device.search(request);
    } catch (error) {
      if ((error as DeviceError).reason !== "UNSUPPORTED") throw error;
      this.#url ??= await searchServer();
      if (!this.#url) throw error;
    }
    const headers = { "Content-Type": "application/json", Authorization: "Bearer " + (await backend.token()) };
    const response = await fetch(this.#url + "/tidemark.v1.SearchService/Search", {
      method: "POST", headers, body: JSON.stringify(request), signal,
    });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }
}
