import type { ComponentChildren } from "preact";
import { Act, useVerb } from "../action.js";
import type { Member } from "../api.js";
import { call } from "../client.js";
import { askNodes, bestStatus, type Node } from "../cluster.js";
import { compare } from "../compare.js";
import { command, count, duration } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { Badge, Note, Section, Show, Table } from "../ui.js";

const votes = (m: Member) => m.role === "MEMBER_ROLE_VOTER";

export const MemberTable = (p: { members: Member[]; actions?: (m: Member) => ComponentChildren }) => (
  <Table name="Members" rows={p.members} id={(m) => m.node_id} columns={{
    Member: (m) => <strong>{m.node_id}</strong>,
    Role: (m) => (m.leader ? "leader" : votes(m) ? "voter" : "non-voter"),
    State: (m) => <Badge tone={m.reachable ? "good" : "bad"}>{m.reachable ? "reachable" : "unreachable"}</Badge>,
    Applied: (m) => m.reachable && count(m.applied_index),
    Lag: (m) => m.reachable && count(m.lag),
    Clock: (m) => m.clock_error && `${duration(m.clock_offset)} ± ${duration(m.clock_error)}`,
    Raft: (m) => m.raft_address,
    ...(p.actions ? { Actions: p.actions } : { Version: (m: Member) => m.version }),
  }} />
);

const transfer = async (node_id: string, signal: AbortSignal) =>
  `${(await call("ClusterService/TransferLeadership", { node_id }, signal)).leader_id} leads now.`;

async function remove(node_id: string, signal: AbortSignal) {
  const { members } = await call("ClusterService/RemoveMember", { node_id }, signal);
  return `${node_id} is removed. The members are ${members.map((m) => m.node_id).join(", ")}.`;
}

function Actions({ member: m, members, node }: { member: Member; members: Member[]; node?: Node }) {
  const id = m.node_id;
  const other = members.find((peer) => peer.reachable && peer !== m)?.client_address ?? "HOST:PORT";
  return (
    <div class="row">
      {!votes(m) && <Act
        label="Promote" title={`Promote ${id}`} effect="It gets a vote. It must have caught up."
        command={() => command("member", "promote", id)}
        run={(signal) => call("ClusterService/PromoteMember", { node_id: id }, signal).then(() => `${id} votes now.`)}
      />}
      {votes(m) && m.reachable && !m.leader && <Act
        label="Hand over" title={`Make ${id} the leader`} effect="Writes pause for a moment."
        command={() => command("leader", "transfer", id)} run={(signal) => transfer(id, signal)}
      />}
      {m.leader && <Act
        label="Drain" title={`Prepare ${id} for a stop`} command={() => command("leader", "transfer")}
        effect="The voter that is best caught up takes over. The node keeps its vote, and serves until you stop it."
        run={async (signal) => `${await transfer("", signal)} Stop ${id} with SIGTERM: it finishes its calls first.`}
      />}
      {m.reachable && <Act
        label="Snapshot" title={`Take a snapshot of ${id}`}
        effect={"It makes its state durable, and shortens its log." + (node ? "" : " This page does not reach it.")}
        command={() => command("snapshot", "--endpoints", m.client_address)}
        run={node && (async (signal) => {
          const { index } = await call("ClusterService/TakeSnapshot", {}, signal, node.path);
          return `${id} has a snapshot at log index ${count(index)}.`;
        })}
      />}
      {m.reachable || !votes(m) ? <Act
        label="Remove" title={`Remove ${id} for good`} effect="Its data directory can never come back."
        command={() => command("member", "remove", id)} run={(signal) => remove(id, signal)}
      /> : <Act
        label="Replace" title={`Replace ${id}`}
        effect={`This removes ${id} for good: its data directory can never come back. If it is only stopped, start it
          instead. You then start a new node with an empty directory, which catches up and gets its vote by itself.`}
        command={() => `${command("member", "remove", id)}\n${command("serve", "--join", other)} …`}
        run={async (signal) => `${await remove(id, signal)} Now start the new node with --join ${other}.`}
      />}
    </div>
  );
}

const Add = () => (
  <Act
    verb="member" title="Add a member"
    effect="It gets no vote yet. A node that is started with --join needs none of this."
    fields={{ id: { label: "Node id", required: true }, raft: { label: "Raft address", required: true } }}
    command={(v) => command("member", "add", v.id || "NODE-ID", v.raft || "HOST:PORT")}
    run={(signal, v) => call("ClusterService/AddMember", { node_id: v.id, raft_address: v.raft }, signal)
      .then(() => `${v.id} is a member without a vote. Promote it when it has caught up.`)}
  />
);

function Audit({ members, nodes }: { members: Member[]; nodes: (Node | undefined)[] }) {
  const missing = members.filter((_, i) => !nodes[i]).map((m) => m.node_id).join(", ");
  return (
    <Act
      verb="audit" title="Compare all members" command={() => command("audit", "--state")}
      effect={missing ? `This page does not reach ${missing}. Use the command, or tidemark console with all nodes.`
        : "Each member reads all its data at one log index. Clients can write meanwhile."}
      run={missing ? undefined : (signal) => compare(nodes as Node[], signal)}
    />
  );
}

export function Members() {
  const may = useVerb("member");
  return (
    <Show of={useLoad<Node[]>(askNodes, [], liveMillis)}>
      {(nodes) => {
        const members = bestStatus(nodes)?.members;
        if (!members) return <Note tone="bad">No node answers: {nodes[0]!.error}. Trying again.</Note>;
        const nodeOf = (m: Member) => nodes.find((node) => node.status?.node_id === m.node_id);
        const voters = members.filter(votes);
        const spare = voters.filter((m) => m.reachable).length - (Math.floor(voters.length / 2) + 1);
        return (
          <>
            <Note tone={spare > 0 ? "good" : spare ? "bad" : "warn"}>
              {spare > 0 ? `The cluster survives the loss of ${spare} of its ${voters.length} voters.`
                : spare ? "A majority of the voters is not reachable." : "The next loss of a voter stops all writes."}
            </Note>
            <Section title="Configuration" tools={<><Add /><Audit members={members} nodes={members.map(nodeOf)} /></>}>
              <MemberTable
                members={members}
                actions={may ? (m) => <Actions member={m} members={members} node={nodeOf(m)} /> : undefined}
              />
              {!may && <p class="soft">Changing members needs the verb member.</p>}
            </Section>
          </>
        );
      }}
    </Show>
  );
}
