// What the nodes say about themselves, and the last minutes of it.

import type { BackupSchedule, Member, StatusResponse } from "./api.js";
import { addressOf, call, Disconnected, Failure, prefer, send, settings } from "./client.js";
import { parse, type Metrics, type Span } from "./metrics.js";

/** Node is one of settings.nodes at one time. The error says why it lacks the status, or the wanted metrics. */
export interface Node {
  path: string;
  name: string;
  status?: StatusResponse;
  metrics?: Metrics;
  error?: Error;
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

/** The key has the address, since `tidemark console` may start again with other nodes behind the same paths. */
const nameKey = (path: string) => "name of " + addressOf(path);

/** Names the nodes that this tab has never seen: as the only member that is left, or else by their addresses. */
function nameUnseen(nodes: Node[]) {
  const unnamed = nodes.filter((node) => !node.name);
  const members = bestStatus(nodes)?.members ?? [];
  const left = members.filter((m) => !nodes.some((node) => node.name === m.node_id));
  const only = unnamed.length === 1 && left.length === 1 && !left[0]!.reachable ? left[0]!.node_id : undefined;
  for (const node of unnamed) node.name = only ?? addressOf(node.path);
}

/** Returns the address of a node, after its id if that is known. */
export const labelOf = ({ name, path }: Node) => (name === addressOf(path) ? name : `${name} (${addressOf(path)})`);

/** A node that refuses the call is not down. Only a node gives a reason: a proxy has none. */
export const isSilent = ({ status, error }: Node) => !status && !(error instanceof Failure && error.reason);

/** Says why no node has given its status. */
export const whyNoStatus = (nodes: Node[]) => (nodes.every(isSilent) ? "No node answers" : "No node gives its status");

async function askNode(path: string, signal: AbortSignal, wanted?: RegExp): Promise<Node> {
  const node: Node = { path, name: sessionStorage.getItem(nameKey(path)) ?? "" };
  try {
    node.status = await call("ClusterService/Status", {}, signal, path);
    node.name = node.status.node_id;
    sessionStorage.setItem(nameKey(path), node.name);
    node.metrics = wanted && parse(await send(path + "/metrics", undefined, signal), wanted);
  } catch (error) {
    node.error = error as Error;
  }
  return node;
}

/** Asks all nodes, also for the wanted metrics. It fails if `tidemark console` itself is gone. */
export async function askNodes(left: AbortSignal, wanted?: RegExp): Promise<Node[]> {
  const signal = AbortSignal.any([left, AbortSignal.timeout(patienceMillis)]);
  const nodes = await Promise.all(settings.nodes.map((path) => askNode(path, signal, wanted)));
  if (nodes.every((node) => node.error instanceof Disconnected)) throw new Disconnected();
  nameUnseen(nodes);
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
