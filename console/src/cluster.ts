// What the nodes say about themselves, and the last minutes of it.

import type { BackupSchedule, Member, StatusResponse } from "./api.js";
import { call, prefer, send, settings } from "./client.js";
import { parse, type Metrics, type Span } from "./metrics.js";

/** Node is one of settings.nodes at one time. It has a status or an error. */
export interface Node {
  path: string;
  name: string;
  status?: StatusResponse;
  metrics?: Metrics;
  error?: string;
}

export interface Sample {
  millis: number;
  nodes: Node[];
}

export const votes = (m: Member) => m.role === "MEMBER_ROLE_VOTER";

export const isOverdue = (schedule: BackupSchedule, status: StatusResponse): boolean =>
  Date.parse(status.cluster_time ?? "") > Date.parse(schedule.due_at ?? "");

export const historyMillis = 5 * 60_000;

/** A node that hangs holds up the news of the others no longer than this. */
export const patienceMillis = 5000;

const nameKey = (path: string) => "name of " + path;

/**
 * Names the nodes that do not answer: as this tab has seen them, or as the only member that is left. Any other is
 * named by its address, with which `tidemark console` begins its error.
 */
function nameSilent(nodes: Node[]) {
  const unnamed = nodes.filter((node) => !node.name);
  const members = bestStatus(nodes)?.members ?? [];
  const left = members.filter((m) => !nodes.some((node) => node.name === m.node_id));
  const only = unnamed.length === 1 && left.length === 1 && !left[0]!.reachable ? left[0]!.node_id : undefined;
  for (const node of unnamed) node.name = only ?? /^https?:\/\/(\S+)/.exec(node.error!)?.[1] ?? location.host;
}

/** Asks all nodes, also for the wanted metrics. */
export async function askNodes(left: AbortSignal, wanted?: RegExp): Promise<Node[]> {
  const signal = AbortSignal.any([left, AbortSignal.timeout(patienceMillis)]);
  const nodes = await Promise.all(settings.nodes.map(async (path): Promise<Node> => {
    try {
      const status = await call("ClusterService/Status", {}, signal, path);
      sessionStorage.setItem(nameKey(path), status.node_id);
      const metrics = wanted && parse(await send(path + "/metrics", undefined, signal), wanted);
      return { path, name: status.node_id, status, metrics };
    } catch (error) {
      return { path, name: sessionStorage.getItem(nameKey(path)) ?? "", error: (error as Error).message };
    }
  }));
  nameSilent(nodes);
  // An action is sent only once, so it must not go to a node that this page shows as down.
  const best = bestStatus(nodes);
  const silent = nodes.filter((node) => !node.status).map((node) => node.path);
  if (best) prefer(nodes.find((node) => node.status === best)!.path, silent);
  return nodes;
}

/** Returns the status that knows best: of the newest term, and there of the leader. */
export function bestStatus(nodes: Node[]): StatusResponse | undefined {
  const rank = (s: StatusResponse) => 2 * Number(s.term) + Number(s.role === "leader");
  return nodes.flatMap((node) => node.status ?? []).sort((a, b) => rank(b) - rank(a))[0];
}

/** Returns how the metrics of node i have moved within samples, since it last started. */
export function spanOf(samples: Sample[], i: number): Span[] {
  const last = samples.at(-1)!;
  const started = (sample: Sample) => sample.nodes[i]!.status?.started_at;
  const first = samples.find((sample) => sample.nodes[i]!.metrics && started(sample) === started(last));
  const [from, to] = [first?.nodes[i]!.metrics, last.nodes[i]!.metrics];
  return from && to && first !== last ? [{ from, to, seconds: (last.millis - first!.millis) / 1000 }] : [];
}
