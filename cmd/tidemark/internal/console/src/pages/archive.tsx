// The archive: what it holds, how it works for each node, and whose garbage waits. No call here asks the object store.

import { Act } from "../action.js";
import type { ArchiveNode, ArchiveOwner, GetArchiveStatusResponse as Status } from "../api.js";
import { addressOf, call, Failure, settings } from "../client.js";
import { patienceMillis } from "../cluster.js";
import { bytes, command, count, duration, plural } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { href } from "../route.js";
import { Badge, Facts, Note, RunbookLink, Section, Show, Table, Time } from "../ui.js";

/** Answers has the status that knows best, all nodes that have answered, and the errors of the others. */
interface Answers {
  status: Status;
  nodes: ArchiveNode[];
  errors: string[];
}

async function ask(left: AbortSignal): Promise<Answers> {
  const signal = AbortSignal.any([left, AbortSignal.timeout(patienceMillis)]);
  const all = await Promise.allSettled(
    settings.nodes.map((node) => call("ArchiveService/GetArchiveStatus", {}, signal, node)));
  const answers = all.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  const failures = all.flatMap((one) => (one.status === "rejected" ? [one.reason as Failure] : []));
  const status = answers.find(({ node }) => node?.leader) ?? answers[0];
  if (!status) throw failures[0];
  const errors = all.flatMap((one, i) => one.status === "fulfilled" ? []
    : [`The node at ${addressOf(settings.nodes[i]!)} is missing here: ${(one.reason as Failure).message}.`]);
  return { status, nodes: answers.flatMap(({ node }) => node ?? []), errors };
}

const isUsed = (s: Status) => s.runs !== "0" || s.garbage_objects !== "0" || s.policies > 0;

/** As in TidemarkArchiveGarbageOverdue, the deletion may take an hour after the grace. */
function isOverdue({ garbage_since }: ArchiveOwner, s: Status): boolean {
  const seconds = (Date.parse(s.cluster_time ?? "") - Date.parse(garbage_since ?? "")) / 1000;
  return seconds > parseFloat(s.node?.grace ?? "") + 3600;
}

/** Returns what is wrong, each with the alert whose runbook helps. */
function troublesOf({ status, nodes }: Answers): [text: string, alert: string][] {
  const troubles: [string, string][] = [];
  for (const { node_id: id, configured, failing_since, failure, damaged_reads } of nodes) {
    if (!configured && isUsed(status)) {
      troubles.push([`${id} was started without --archive.`, "TidemarkArchiveFails"]);
    } else if (failing_since) {
      troubles.push([`The archive fails for ${id}${failure && ": " + failure}.`, "TidemarkArchiveFails"]);
    }
    if (damaged_reads !== "0") {
      const reads = plural(damaged_reads, "read");
      troubles.push([`Since its start, ${id} has met a lost or damaged object in ${reads}.`, "TidemarkArchiveDamaged"]);
    }
  }
  if (status.owners.some((owner) => isOverdue(owner, status))) {
    troubles.push(["Garbage is overdue. It may hold text that was removed.", "TidemarkArchiveGarbageOverdue"]);
  }
  return troubles;
}

function Summary({ status, nodes, errors }: Answers) {
  const troubles = troublesOf({ status, nodes, errors });
  const locations = new Set(nodes.map((node) => node.location).filter(Boolean));
  return (
    <>
      {troubles.map(([text, alert]) => <Note tone="bad">{text} <RunbookLink alert={alert} /></Note>)}
      {locations.size > 1 && <Note tone="warn">The nodes have different locations. They must lead to one place.</Note>}
      {errors.map((error) => <Note tone="warn">{error}</Note>)}
      <Section title="Contents">
        <Facts of={{
          Location: locations.size > 0 && <code>{[...locations].join(", ")}</code>,
          Entries: count(status.entries),
          Objects: `${count(status.runs)}, with ${bytes(status.stored_bytes)}`,
          Garbage: plural(status.garbage_objects, "object"),
          "Policies that archive": <a href={href("policies")}>{status.policies || "none"}</a>,
          "Timelines that wait": status.node?.leader && count(status.node.waiting_timelines),
        }} />
      </Section>
    </>
  );
}

const nodeColumns = {
  Node: (n: ArchiveNode) => <>{n.node_id} {n.leader && <Badge>leader</Badge>}</>,
  Archive: (n: ArchiveNode) => !n.configured ? <Badge tone="warn">none</Badge>
    : n.failing_since ? <><Badge tone="bad">fails</Badge> since <Time of={n.failing_since} /></>
      : <Badge tone="good">no failure</Badge>,
  Grace: (n: ArchiveNode) => n.configured && duration(n.grace),
  Cache: (n: ArchiveNode) => bytes(n.cache_bytes),
  "Runs archived": (n: ArchiveNode) => count(n.archived_runs),
  "Runs thawed": (n: ArchiveNode) => count(n.thawed_runs),
  Requests: (n: ArchiveNode) => `${count(n.requests)}, ${count(n.failed_requests)} failed`,
};

const Adopt = ({ id }: ArchiveOwner) => (
  <Act
    final verb="admin" label="Adopt" title={`Adopt ${id}`}
    effect={`This says that the cluster is gone for good. This one then deletes those of its objects that it does not
      need itself. Never do it on a copy beside the live cluster.`}
    command={() => command("archive", "adopt", id)}
    run={(signal) => call("ArchiveService/AdoptArchive", { owner: id }, signal).then(() => "It is adopted.")}
  />
);

const Owners = ({ status }: { status: Status }) => (
  <Section title="Owners of objects">
    <p class="soft">After a restore or a recovery, no object of the former cluster is deleted until it is adopted.</p>
    <Table name="Owners" rows={status.owners} id={(o) => o.id} empty="No object was written yet." columns={{
      Cluster: (o) => <code>{o.id}</code>,
      State: (o) => o.own ? "this cluster" : o.adopted_at ? <>adopted <Time of={o.adopted_at} /></>
        : <><Badge tone="warn">not adopted</Badge> <Adopt {...o} /></>,
      "Oldest garbage": (o) => <Time of={o.garbage_since} />,
      "Deletion due": (o) =>
        <><Time of={o.deletion_due_at} /> {isOverdue(o, status) && <Badge tone="bad">overdue</Badge>}</>,
    }} />
  </Section>
);

const commands = `tidemark archive verify
tidemark archive thaw PREFIX
tidemark archive collect`;

export const Archive = () => (
  <Show of={useLoad(ask, [], liveMillis)}>
    {(answers) => !isUsed(answers.status) && !answers.nodes.some((node) => node.configured) ? (
      <Note>
        This cluster has no archive. To keep old messages in an object store, start all nodes
        with <code>--archive</code>, and set a <a href={href("policies")}>policy</a> that archives.
      </Note>
    ) : (
      <>
        <Summary {...answers} />
        <Section title="Nodes">
          <Table name="Nodes" rows={answers.nodes} id={(n) => n.node_id} columns={nodeColumns} />
          <small class="soft">The counts begin at each node's start.</small>
        </Section>
        <Owners status={answers.status} />
        <Section title="Long jobs">
          <p>The command line reads all objects, brings messages back, and looks for orphans.</p>
          <pre>{commands}</pre>
        </Section>
      </>
    )}
  </Show>
);
