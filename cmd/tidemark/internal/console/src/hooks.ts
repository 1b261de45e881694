// Hooks, as their servers report them: in the attribute `state` of the timeline hooks/NAME.

import type { Timeline } from "./api.js";
import { call } from "./client.js";

export const hooksPrefix = "hooks/";

export interface Hook {
  name: string;
  /** A hook is silent if its server has let the lease run out without saying that it stops. */
  status: "active" | "failing" | "stopped" | "silent";
  server: string;
  endpoint: string;
  prefix: string;
  events: string[];
  reportedAt: string;
  /** In seconds, of the stream that is furthest behind. */
  lag: number;
  lastError: string;
  lastErrorAt: string;
  /** The oldest events on which the endpoint keeps failing. */
  blocked: { id: string; type: string; timeline: string; held: boolean }[];
  refused: number;
  gaps: number;
  lastGapAt: string;
  /** In seconds; NaN without a gap. */
  gapAge: number;
}

/** Any caller with the verb recipients can set the attribute, so no field is trusted to have its type. */
const text = (value: unknown) => (typeof value === "string" ? value : "");
const whole = (value: unknown) => (Number.isSafeInteger(value) ? Number(value) : 0);
const fields = (value: unknown): Record<string, unknown> => Object(value);

function stateOf({ attributes }: Timeline): Record<string, unknown> {
  try {
    return fields(JSON.parse(attributes.state ?? ""));
  } catch {
    return {};
  }
}

function hookOf(timeline: Timeline, nowMillis: number): Hook {
  const state = stateOf(timeline);
  const ageOf = (time: unknown) => (nowMillis - Date.parse(text(time))) / 1000;
  const age = ageOf(state.reported_at);
  const silent = !(age <= Number(state.lease_seconds));
  const lag = Math.max(0, ...Object.values(fields(state.streams)).map((s) => Number(fields(s).lag_seconds) || 0));
  return {
    name: timeline.timeline.slice(hooksPrefix.length),
    status: state.stopped ? "stopped" : silent ? "silent" : state.failing ? "failing" : "active",
    server: text(state.server),
    endpoint: text(state.endpoint),
    prefix: text(state.prefix),
    events: Array.isArray(state.events) ? state.events.map(text) : [],
    reportedAt: text(state.reported_at),
    lag: state.stopped || silent ? lag + Math.max(0, age) : lag,
    lastError: text(state.last_error),
    lastErrorAt: text(state.last_error_at),
    blocked: (Array.isArray(state.blocked) ? state.blocked : []).map(fields)
      .map((b) => ({ id: text(b.id), type: text(b.type), timeline: text(b.timeline), held: b.held === true })),
    refused: whole(state.refused),
    gaps: whole(state.gaps),
    lastGapAt: text(state.last_gap_at),
    gapAge: ageOf(state.last_gap_at),
  };
}

const isHook = (timeline: Timeline) =>
  !timeline.timeline.includes("/", hooksPrefix.length) && "reported_at" in stateOf(timeline);

/** Returns the hooks that the caller may see. `more` says that the prefix has more timelines than one page. */
export async function listHooks(signal: AbortSignal): Promise<{ hooks: Hook[]; more: boolean }> {
  const request = { prefix: hooksPrefix, page_size: 1000, without_content: true };
  const { timelines, next_page_token } = await call("TimelineService/ListTimelines", request, signal);
  const [hooks, more] = [timelines.filter(isHook), !!next_page_token];
  if (!hooks.length) return { hooks: [], more };
  // The browser's clock may be off by more than a lease.
  const asked = performance.now();
  const { cluster_time } = await call("ClusterService/Status", {}, signal);
  // A node waits for members that are down before it answers. That time must not make a hook look silent.
  const nowMillis = (Date.parse(cluster_time ?? "") || Date.now()) - (performance.now() - asked);
  return { hooks: hooks.map((timeline) => hookOf(timeline, nowMillis)), more };
}
