// Calls of the HTTP API, with the credentials of whoever has signed in.

import type { Calls } from "./api.js";

/** Settings are what the server of the page says about its surroundings. */
export interface Settings {
  /** The path below which each node is reached. */
  nodes: string[];
  /** The address of each node, if `tidemark console` serves the page. */
  node_addresses?: string[];
  search_urls: string[] | null;
  trace_url: string;
  oidc_issuer: string;
  oidc_client_id: string;
  oidc_scopes?: string[];
  oidc_audience?: string;
  oidc_resource?: string;
  oidc_token?: "access" | "id";
  oidc_origins?: string[];
}

export const settings: Settings = await (await fetch("settings.json")).json();

// A proxy may serve the node below a path. The page is one level below that.
settings.nodes = settings.nodes.map((node) => new URL("..", location.href).pathname.slice(0, -1) + node);

/** Returns the address of one of settings.nodes. Without a list, the node itself serves the page. */
export const addressOf = (node: string) => settings.node_addresses?.[settings.nodes.indexOf(node)] ?? location.host;

/** While it is on, reads show what one node has, and need no leader. */
export const localReads = { on: false };

/** The reads that take a consistency. */
const reads = /\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/;

/** The key or token stays in this tab, and ends with it. */
export const token = {
  get: () => sessionStorage.getItem("token") ?? "",
  set: (value: string) => sessionStorage.setItem("token", value),
};

/** The reasons of transient failures after which nothing was changed. */
const notApplied = ["OVERLOADED", "NO_LEADER", "NOT_LEADER", "STOPPING", "DISK_FULL", "ARCHIVE_UNAVAILABLE"];

/** Failure is a call that did not succeed. The status is 0 if there was no answer. The reason may be empty. */
export class Failure extends Error {
  constructor(message: string, readonly status: number, readonly reason = "") {
    super(message);
  }

  /** The same call may succeed later, or at another node. 501 is an unknown call. */
  get transient(): boolean {
    return this.status === 0 || this.status === 429 || (this.status >= 500 && this.status !== 501);
  }

  /** A write may have been applied. */
  get uncertain(): boolean {
    return this.transient && !notApplied.includes(this.reason);
  }
}

/** Disconnected is a call that `tidemark console` did not take. It says nothing about the node behind it. */
export class Disconnected extends Failure {
  constructor() {
    super("tidemark console does not answer", 0);
  }
}

/** Returns the reason in the details of an error of Connect. It is the first field of an ErrorInfo, and short. */
function reasonOf(details: { type: string; value: string }[] = []): string {
  const info = atob(details.find(({ type }) => type === "google.rpc.ErrorInfo")?.value ?? "");
  return info[0] === "\x0a" ? info.slice(2, 2 + info.charCodeAt(1)) : "";
}

const timeoutMillis = 15_000;

/** Returns the text at an address: by POST if there is a request, and else by GET. */
export async function send(url: string, request: object | undefined, signal: AbortSignal): Promise<string> {
  const headers = new Headers(request && { "Content-Type": "application/json" });
  headers.set("Tidemark-Accept", "withheld"); // the console keeps no message
  if (token.get()) headers.set("Authorization", "Bearer " + token.get());
  let response: Response, text: string;
  try {
    response = await fetch(url, {
      method: request ? "POST" : "GET", body: JSON.stringify(request), headers, redirect: "error",
      signal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMillis)]),
    });
    text = await response.text();
  } catch (error) {
    // A timeout is a DOMException. If a node refuses the connection, `tidemark console` answers with a status.
    if (error instanceof TypeError && settings.node_addresses && url.startsWith("/")) throw new Disconnected();
    throw new Failure("the server does not answer", 0);
  }
  if (response.ok) return text;
  if (response.status === 401 && url.startsWith("/")) dispatchEvent(new Event("refused"));
  const type = response.headers.get("Content-Type") ?? "";
  let reason = "";
  if (type.includes("json")) {
    const { message, detail, details } = JSON.parse(text);
    reason = reasonOf(details);
    text = message ?? detail ?? text;
  } else if (type.includes("html") || !text.trim()) { // no server of Tidemark answers so
    text = `a proxy answers ${url} with the HTTP status ${response.status}`;
  }
  throw new Failure(text.trim(), response.status, reason);
}

/** The index of the node that gets the calls. */
let current = 0;

/** The nodes that did not answer when all were last asked. */
let down: string[] = [];

/** Sends the next calls to a node that is known to answer. */
export function prefer(node: string, silent: string[]) {
  current = settings.nodes.indexOf(node);
  down = silent;
}

/** Returns the index of the next node that is not known to be down. */
function after(asked: number): number {
  const order = settings.nodes.map((_, i) => (asked + 1 + i) % settings.nodes.length);
  return order.find((i) => !down.includes(settings.nodes[i]!)) ?? order[0]!;
}

/** Posts to any node. It never repeats a request, but after a failure the next one goes to another node. */
export async function post<T>(path: string, request: object, signal: AbortSignal): Promise<T> {
  const asked = current;
  try {
    return JSON.parse(await send(settings.nodes[asked] + path, request, signal));
  } catch (error) {
    if (error instanceof Failure && error.transient && !signal.aborted) {
      current = after(asked);
      dispatchEvent(new Event("failed"));
    }
    throw error;
  }
}

/** Sparse is a request, which may leave out any field. */
export type Sparse<T> = { [K in keyof T]?: Sparse<T[K]> };

/** Makes a unary call: at one of settings.nodes, or at any. */
export async function call<M extends keyof Calls>(
  method: M, request: Sparse<Calls[M][0]>, signal: AbortSignal, node?: string,
): Promise<Calls[M][1]> {
  const path = "/tidemark.v1." + method;
  if (localReads.on && reads.test(method)) request = { ...request, consistency: { local: {} } };
  return node === undefined ? post(path, request, signal) : JSON.parse(await send(node + path, request, signal));
}

/** How long callFastest waits for a node before it also asks the next. */
const headStartMillis = 500;

/** Makes a cheap read without waiting for a node that hangs. The node that answers first gets the next calls. */
export async function callFastest<M extends keyof Calls>(
  method: M, request: Sparse<Calls[M][0]>, left: AbortSignal,
): Promise<Calls[M][1]> {
  const [ended, first] = [new AbortController(), current];
  const signal = AbortSignal.any([left, ended.signal]);
  const attempts = settings.nodes.map(async (_, turn) => {
    if (turn) await new Promise((resolve) => setTimeout(resolve, turn * headStartMillis));
    signal.throwIfAborted();
    const asked = (first + turn) % settings.nodes.length;
    const answer = call(method, request, signal, settings.nodes[asked]);
    await answer.catch((error) => {
      if (error instanceof Failure && error.transient) throw error; // a refusal is an answer too
    });
    if (turn) current = asked;
    return { answer };
  });
  const { answer } = await Promise.any(attempts).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
  ended.abort();
  return answer;
}

/** Returns a handler for `catch` that turns failures with these statuses into undefined. */
export const ignoring = (...statuses: number[]) => (error: unknown) => {
  if (error instanceof Failure && statuses.includes(error.status)) return undefined;
  throw error;
};
