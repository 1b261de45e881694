// Replacing a member: remove it, say how to start the new node, and watch that until it votes.

import { useContext } from "preact/hooks";
import { Act, Session } from "../action.js";
import type { Member } from "../api.js";
import { call } from "../client.js";
import { askNodes, bestStatus, votes } from "../cluster.js";
import { command, count } from "../format.js";
import { liveMillis, pause } from "../load.js";
import type { Params } from "../route.js";

const fields = {
  id: { label: "Id of the new node", required: true }, dir: { label: "Its empty data directory", required: true },
  client: { label: "Client address", required: true }, raft: { label: "Raft address", required: true },
  http: { label: "HTTP address", required: true },
};

const hostOf = (address: string) => address.replace(/:\d*$/, "");

/** The cluster knows only the Raft address of a member that is down. The usual ports are the ones next to it. */
function proposal({ raft_address: raft }: Member, members: Member[]): Params {
  const beside = (offset: number) => `${hostOf(raft)}:${Number(raft.split(":").at(-1)) + offset}`;
  let n = members.length + 1;
  while (members.some((m) => m.node_id === `n${n}`)) n++;
  return { id: `n${n}`, dir: "/var/lib/tidemark/data", client: beside(-1), raft, http: beside(1) };
}

function commands(old: Member, members: Member[], secure: boolean, v: Params): string {
  const [id, others] = [v.id ?? "", members.filter((m) => m.reachable).map((m) => m.client_address)];
  const hosts = new Set([v.client, v.http].map((address = "") => `--host=${hostOf(address).replace(/[[\]]/g, "")}`));
  const tls = [`--tls-cert=certs/node-${id}.crt`, `--tls-key=certs/node-${id}.key`, "--tls-ca=certs/ca.crt",
    "--tls-crl=certs/ca.crl"];
  return [
    command("member", "remove", old.node_id),
    "# Then you run, with the other settings of your nodes:",
    ...(secure ? [command("cert", "node", id, ...hosts)] : []),
    command("serve", `--node-id=${id}`, `--data-dir=${v.dir}`, `--listen=${v.client}`, `--raft-listen=${v.raft}`,
      `--http-listen=${v.http}`, ...(secure ? tls : []), `--join=${others}`),
  ].join("\n");
}

/** Returns the report when the new node votes. It waits as long as the dialog is open. */
async function watch(id: string, signal: AbortSignal, say: (progress: string) => void): Promise<string> {
  for (; ; await pause(liveMillis, signal)) {
    const members = bestStatus(await askNodes(signal))?.members ?? [];
    const m = members.find((member) => member.node_id === id);
    if (m?.reachable && votes(m)) {
      return `${id} has joined, has caught up, and votes. The members are ${members.map((m) => m.node_id).join(", ")}.`;
    }
    say(!members.length ? "No node answers." : !m ? `Start ${id} now. Waiting for it to join.`
      : m.reachable ? `${id} has joined, and catches up. Its lag is ${count(m.lag)}.`
        : `${id} has joined, but the members do not reach it at ${m.raft_address}.`);
  }
}

export function Replace({ member, members }: { member: Member; members: Member[] }) {
  const [old, secure] = [member.node_id, useContext(Session).caller.method !== "anonymous"];
  return (
    <Act
      final label="Replace" title={`Replace ${old}`} fields={fields} values={proposal(member, members)}
      effect={`This removes ${old} for good: its data directory can never come back. If it is only stopped, start it
        instead. You then start the new node, and this dialog watches it until it votes.`}
      command={(values) => commands(member, members, secure, values)}
      run={async (signal, { id }, say) => {
        if (members.some((m) => m.node_id === id && m !== member)) throw new Error(`${id} is a member already`);
        await call("ClusterService/RemoveMember", { node_id: old }, signal);
        return `${old} is removed. ${await watch(id!, signal, (progress) => say(`${old} is removed. ${progress}`))}`;
      }}
    />
  );
}
