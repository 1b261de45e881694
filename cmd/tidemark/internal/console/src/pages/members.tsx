import { Act, useVerb } from "../action.js";
import type { Member, SnapshotTransfer, StatusResponse } from "../api.js";
import { call } from "../client.js";
import { askNodes, bestStatus, labelOf, votes, whyNoStatus, type Node } from "../cluster.js";
import { compare } from "../compare.js";
import { bytes, command, count, duration, plural } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { Badge, Note, RunbookLink, Section, Show, Table, Time } from "../ui.js";
import { Replace } from "./replace.js";

/** The columns of every table of members. The values of a member that does not answer are not known. */
export const memberColumns = {
  Member: (m: Member) => <strong>{m.node_id}</strong>,
  Role: (m: Member) => (m.leader ? "leader" : votes(m) ? "voter" : m.standby ? "standby" : "non-voter"),
  State: (m: Member) => !m.reachable ? <Badge tone="bad">unreachable</Badge>
    : m.stalled ? <Badge tone="bad">stalled</Badge>
    : m.drained ? <Badge tone="warn">drained</Badge>
    : m.behind_reason || m.transfer ? <Badge tone="warn">behind</Badge> : <Badge tone="good">reachable</Badge>,
  Applied: (m: Member) => m.reachable && count(m.applied_index),
  Lag: (m: Member) => (m.standby_lag ? duration(m.standby_lag) : m.reachable && count(m.lag)),
  Clock: (m: Member) => m.reachable && m.clock_error && `${duration(m.clock_offset)} ± ${duration(m.clock_error)}`,
};

/** Only a refused connection shows that no process runs. A process that hangs accepts one, and then says nothing. */
const adviceFor = ({ unreachable_reason: reason }: Member) =>
  /connection refused/.test(reason) ? "Its process does not run. Start it: it catches up by itself."
  : /deadline exceeded|time(d )?out/.test(reason)
    ? "It hangs, or its machine or network is down. If its process runs, check its disk, then kill and start it."
  : "Read the end of its log. Once it runs and is reached, it catches up by itself.";

/** Unreachable says of each member that does not answer since when, and why. */
export const Unreachable = ({ of: status }: { of: StatusResponse }) => (
  <>
    {status.members.filter((m) => !m.reachable).map((m) => {
      const silence = (Date.parse(status.cluster_time ?? "") - Date.parse(m.last_heard_at ?? "")) / 1000;
      return (
        <Note tone={m.standby ? "warn" : "bad"}>
          {m.last_heard_at
            ? <>{m.node_id} was last heard at <Time of={m.last_heard_at} />, {duration(Math.round(silence))} ago.</>
            : `${status.node_id} does not know when ${m.node_id} was last up.`}
          {m.unreachable_reason && ` ${status.node_id} reports: ${m.unreachable_reason}.`}
          {" "}{adviceFor(m)} Replace it only if its disk is lost. <RunbookLink alert="TidemarkMemberUnreachable" />
        </Note>
      );
    })}
  </>
);

/** The total is an estimate, so it may be unknown or too low. */
function progressOf(t: SnapshotTransfer): string {
  const [done, total, rate] = [Number(t.done_bytes), Number(t.total_bytes), Number(t.bytes_per_second)];
  return [
    total ? `${Math.min(100, Math.floor((100 * done) / total))}%, ${bytes(done)} of ${bytes(Math.max(done, total))}`
      : bytes(done),
    rate && `${bytes(rate)}/s`,
    rate && done < total && `about ${duration(Math.ceil((total - done) / rate))} left`,
  ].filter(Boolean).join(", ");
}

/** CatchingUp says which members receive a snapshot, or why they do not keep up. */
export const CatchingUp = ({ of: status }: { of: StatusResponse }) => (
  <>
    {status.members.filter((m) => m.transfer || (m.reachable && m.behind_reason)).map((m) => (
      <Note tone="warn">
        {m.node_id} {m.transfer ? `receives a snapshot: ${progressOf(m.transfer)}`
          : `does not keep up: ${m.behind_reason}`}.
      </Note>
    ))}
  </>
);

const transfer = async (node_id: string, signal: AbortSignal) =>
  `${(await call("ClusterService/TransferLeadership", { node_id }, signal)).leader_id} leads now.`;

async function remove(node_id: string, signal: AbortSignal) {
  const { members } = await call("ClusterService/RemoveMember", { node_id }, signal);
  return `${node_id} is removed. The members are ${members.map((m) => m.node_id).join(", ")}.`;
}

async function drain(node_id: string, node: Node, signal: AbortSignal) {
  const { streams } = await call("ClusterService/Drain", { node_id }, signal, node.path);
  return `${node_id} is drained, and has sent ${plural(streams, "stream")} to other nodes. You can stop it now.`;
}

function Actions({ member: m, members, node }: { member: Member; members: Member[]; node?: Node }) {
  const id = m.node_id;
  const beyond = node ? "" : " This page does not reach it.";
  return (
    <div class="row">
      {!votes(m) && !m.standby && <Act
        label="Promote" title={`Promote ${id}`} effect="It gets a vote. It must have caught up."
        command={() => command("member", "promote", id)}
        run={(signal) => call("ClusterService/PromoteMember", { node_id: id }, signal).then(() => `${id} votes now.`)}
      />}
      {votes(m) && m.reachable && !m.leader && !m.drained && <Act
        label="Hand over" title={`Make ${id} the leader`} effect="Writes pause for a moment."
        command={() => command("leader", "transfer", id)} run={(signal) => transfer(id, signal)}
      />}
      {m.reachable && !m.drained && <Act
        label="Drain" title={`Prepare ${id} for a stop`} command={() => command("member", "drain", id)}
        effect={"It gives up leadership, is not ready, and sends its clients away. It keeps its vote." + beyond}
        run={node && ((signal) => drain(id, node, signal))}
      />}
      {m.drained && <Act
        label="Resume" title={`Let ${id} serve again`} command={() => command("member", "resume", id)}
        effect={"It is ready again, and takes clients." + beyond}
        run={node && ((signal) => call("ClusterService/Drain", { node_id: id, resume: true }, signal, node.path)
          .then(() => `${id} serves again.`))}
      />}
      {m.reachable && <Act
        label="Snapshot" title={`Take a snapshot of ${id}`}
        effect={"It makes its state durable, and shortens its log." + beyond}
        command={() => command("snapshot", "--endpoints", m.client_address)}
        run={node && (async (signal) => {
          const { index } = await call("ClusterService/TakeSnapshot", {}, signal, node.path);
          return `${id} has a snapshot at log index ${count(index)}.`;
        })}
      />}
      {!m.reachable && votes(m) && <Replace member={m} members={members} />}
      <Act
        final label="Remove" title={`Remove ${id} for good`} effect="Its data directory can never come back."
        command={() => command("member", "remove", id)} run={(signal) => remove(id, signal)}
      />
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
      harmless verb="audit" title="Compare all members" command={() => command("audit", "--state")}
      effect={missing ? `This page does not reach ${missing}. Use the command, or tidemark console with all nodes.`
        : "Each member reads all its data at one log index. Clients can write meanwhile."}
      run={missing ? undefined : (signal) => compare(nodes as Node[], signal)}
    />
  );
}

export function Members() {
  const may = useVerb("member");
  return (
    <Show of={useLoad((signal) => askNodes(signal), [], liveMillis)}>
      {(nodes) => {
        const status = bestStatus(nodes);
        if (!status) {
          const errors = nodes.map((node) => `${labelOf(node)}: ${node.error!.message}`).join("; ");
          return <Note tone="bad">{whyNoStatus(nodes)}. {errors}. Trying again.</Note>;
        }
        const { members } = status;
        const nodeOf = (m: Member) => nodes.find((node) => node.status?.node_id === m.node_id);
        const voters = members.filter(votes);
        const spare = voters.filter((m) => m.reachable && !m.behind_reason).length - (Math.floor(voters.length / 2) + 1);
        return (
          <>
            <Note tone={spare > 0 ? "good" : spare ? "bad" : "warn"}>
              {spare > 0 ? `The cluster survives the loss of ${spare} of its ${voters.length} voters.`
                : spare ? "A majority of the voters is not reachable, or does not keep up."
                : "The next loss of a voter stops all writes."}
            </Note>
            <Section title="Configuration" tools={<><Add /><Audit members={members} nodes={members.map(nodeOf)} /></>}>
              <Table name="Members" rows={members} id={(m) => m.node_id} columns={{
                ...memberColumns,
                Raft: (m) => m.raft_address,
                ...(may && { Actions: (m: Member) => <Actions member={m} members={members} node={nodeOf(m)} /> }),
              }} />
              <Unreachable of={status} />
              <CatchingUp of={status} />
              {!may && <p class="soft">Changing members needs the verb member.</p>}
            </Section>
          </>
        );
      }}
    </Show>
  );
}
