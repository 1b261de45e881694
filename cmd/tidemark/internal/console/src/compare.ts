// The audit of all members at one log index. It takes the steps of the Go SDK's Cluster.Audit.

import type { AuditRequest } from "./api.js";
import { call, Failure, type Sparse } from "./client.js";
import type { Node } from "./cluster.js";
import { bytes, count, plural } from "./format.js";
import { secret } from "./oidc.js";

const mostRecords = 65536;
const mostGap = 16384;

/** Returns the report, or throws the first difference. */
export async function compare(nodes: Node[], signal: AbortSignal): Promise<string> {
  const audit_id = secret();
  const ask = (step: Sparse<AuditRequest>, of = nodes, until = signal) =>
    Promise.all(of.map((node) => call("ClusterService/Audit", { audit_id, ...step }, until, node.path)));

  async function compareAt(index: string): Promise<string> {
    await ask({ arm: index });
    await ask({ advance: index }, nodes.slice(0, 1));
    let [after_key, max_records, records, size] = ["", mostRecords, 0, 0];
    for (;;) {
      const parts = await ask({ part: { after_key, max_records } });
      const first = parts[0]!;
      if (parts.every((p) => p.digest === first.digest && p.records === first.records && p.more === first.more)) {
        [after_key, records, size] = [first.last_key, records + Number(first.records), size + Number(first.bytes)];
        if (!first.more) break;
      } else if (max_records > 1) {
        max_records /= 2;
      } else {
        const held = parts.map((part, i) => `${nodes[i]!.name} has ${part.last_is || "nothing"}`);
        throw new Error(`the nodes differ: ${held.join("; ")}. See the runbook TidemarkNodesDiffer`);
      }
    }
    return `No difference: ${plural(nodes.length, "node")} with the same ${plural(records, "record")} ` +
      `(${bytes(size)}) at log index ${count(index)}.`;
  }

  try {
    for (let gap = 256; ; gap *= 4) {
      const applied = (await ask({ end: true })).map((reply) => Number(reply.applied_index));
      try {
        return await compareAt(String(Math.max(...applied) + gap));
      } catch (error) {
        // A busy node may pass the index before it is asked to pin its state there.
        if (!(error instanceof Failure) || ![400, 409].includes(error.status) || gap >= mostGap) throw error;
      }
    }
  } finally {
    // A node that misses this gives up its pinned state after a minute.
    await ask({ end: true }, nodes, new AbortController().signal).catch(() => {});
  }
}
