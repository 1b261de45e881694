// One page from the answers of several search servers. It follows Merge in messenger/search/page.go.

import { compareText, nanosOf, toBase64, utf8 } from "@sdk/encoding.js";
import type { SearchHit, SearchResponse } from "./api.js";

const nanos = (hit: SearchHit) => (hit.server_time ? nanosOf(hit.server_time) : 0n);

const idOf = (hit: SearchHit) => `${hit.timeline}\0${BigInt(hit.seq_id).toString(16).padStart(16, "0")}`;

const newestFirst = (a: SearchHit, b: SearchHit) => Number(nanos(b) - nanos(a)) || compareText(idOf(b), idOf(a));

const bestFirst = (a: SearchHit, b: SearchHit) => b.score - a.score || newestFirst(a, b);

/** A page token is the rank of the last hit, so it continues on every server. */
function tokenOf(hit: SearchHit): string {
  const rank = new Uint8Array([...new Uint8Array(16), ...utf8(idOf(hit))]);
  const numbers = new DataView(rank.buffer);
  numbers.setFloat64(0, hit.score);
  numbers.setBigInt64(8, nanos(hit));
  return toBase64(rank).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export function merge(answers: SearchResponse[], best: boolean, pageSize: number): SearchResponse {
  if (answers.length === 1) return answers[0]!;
  const all = answers.flatMap((answer) => answer.hits).sort(best ? bestFirst : newestFirst);
  const hits = all.slice(0, pageSize);
  const more = all.length > pageSize || answers.some((answer) => answer.next_page_token);
  const rebuilding = answers.some((answer) => answer.rebuilding);
  const [totals, prefixes] = [answers.map((answer) => answer.total), answers.map((answer) => answer.indexed_prefix)];
  const windows = answers.flatMap((answer) => answer.indexed_since ?? []);
  return {
    hits, rebuilding, next_page_token: more && hits.length ? tokenOf(hits.at(-1)!) : "",
    total: totals.includes(undefined) ? undefined : String(totals.reduce((sum, n) => sum + BigInt(n!), 0n)),
    lag: rebuilding ? undefined : `${Math.max(...answers.map((answer) => parseFloat(answer.lag ?? "0")))}s`,
    indexed_prefix: prefixes.includes("") ? "" : prefixes.join(" or "),
    indexed_since: windows.sort((a, b) => Number(nanosOf(b) - nanosOf(a)))[0],
  };
}
