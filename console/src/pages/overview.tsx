import { useVerb } from "../action.js";
import { firing, unjudged } from "../alerts.js";
import { settings } from "../client.js";
import { askNodes, bestStatus, historyMillis, spanOf, type Node, type Sample } from "../cluster.js";
import { bytes, count, duration, plural, rounded } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { increase, p99, sum, value, type Span } from "../metrics.js";
import { Badge, Facts, Note, Section, Show, Table, Time } from "../ui.js";
import { isBackupOverdue } from "./backups.js";
import { MemberTable } from "./members.js";

const wanted = new RegExp(`^(${[
  "insecure", "disk_.*", "tls_.*", "auth_token_keys_broken", "rpc_(messages_appended|calls_refused)_total",
  "raft_(commit|log_append)_seconds_bucket", "raft_(staleness|standstill)_seconds", "raft_(is_leader|clock_agreed)",
  "raft_(leader_changes|snapshots_installed)_total",
].join("|")})$`);

async function sample(signal: AbortSignal, history: Sample[] = []): Promise<Sample[]> {
  const nodes = await askNodes(signal, history.at(-1)?.nodes, wanted);
  const millis = performance.now();
  return [...history.filter((old) => old.millis > millis - historyMillis), { millis, nodes }];
}

const rate = (spans: Span[], name: string) =>
  spans.length ? sum(spans.map((span) => increase(span, name) / span.seconds)) : NaN;

const worstLag = ({ nodes }: Sample) =>
  Math.max(...(bestStatus(nodes)?.members ?? []).filter((m) => m.reachable).map((m) => Number(m.lag)));

/** Each figure comes from the spans between a sample and the one before it. */
const figures: [name: string, of: (spans: Span[], sample: Sample) => number, format: (n: number) => string][] = [
  ["Appends a second", (spans) => rate(spans, "rpc_messages_appended_total"), rounded],
  ["Commit, p99", (spans) => p99(spans, "raft_commit_seconds"), duration],
  ["Fsync, p99", (spans) => p99(spans, "raft_log_append_seconds"), duration],
  ["Largest lag, entries", (_, sample) => worstLag(sample), rounded],
];

/** Chart draws a history from zero up. It has a gap where nothing was measured. */
function Chart(p: { name: string; points: [millis: number, value: number][]; format: (n: number) => string }) {
  const [begin, [end, last]] = [p.points[0]![0], p.points.at(-1)!];
  const peak = Math.max(...p.points.map(([, y]) => y).filter(Number.isFinite));
  const width = Math.max(end - begin, 10 * liveMillis);
  const path = p.points.map(([x, y], i) => {
    const before = p.points[i - 1];
    const joined = before && Number.isFinite(before[1]) && x - before[0] < 5 * liveMillis;
    const place = `${100 - (100 * (end - x)) / width} ${100 - (100 * y) / (peak || 1)}`;
    return Number.isFinite(y) ? `${joined ? "L" : "M"}${place}h0` : "";
  });
  return (
    <figure class="tile">
      <figcaption>{p.name}</figcaption>
      <strong>{p.format(last)}</strong>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true"><path d={path.join("")} /></svg>
      <small class="soft">
        {Number.isFinite(peak) ? `peak ${p.format(peak)} in ${duration(Math.ceil((end - begin + 1) / 1000))}`
          : "nothing measured yet"}
      </small>
    </figure>
  );
}

function Charts({ history }: { history: Sample[] }) {
  const spans = history.map(({ nodes }, i) =>
    nodes.flatMap((_, node) => spanOf(history.slice(Math.max(0, i - 1), i + 1), node)));
  return (
    <div class="tiles">
      {figures.map(([name, of, format]) =>
        <Chart name={name} format={format} points={history.map((s, i) => [s.millis, of(spans[i]!, s)])} />)}
    </div>
  );
}

function Alerts({ alerts, knowsBackups }: { alerts: ReturnType<typeof firing>; knowsBackups: boolean }) {
  return (
    <Section title="Alerts that would fire">
      <div aria-live="polite">
        <Table name="Alerts" rows={alerts} id={(a) => a.name} empty="None." columns={{
          Severity: (a) => <Badge tone={a.severity === "critical" ? "bad" : "warn"}>{a.severity}</Badge>,
          Alert: (a) => <><strong>{a.name}</strong><br />{a.summary}</>,
          About: (a) => a.about.join(", "),
          Runbook: (a) => <code>docs/runbooks.md#{a.name.toLowerCase()}</code>,
        }} />
      </div>
      <small class="soft">
        Only Prometheus can judge {unjudged.join(", ")}.
        {!knowsBackups && " The age of the last backup is not known: it needs audit, and a trail that tells."}
      </small>
    </Section>
  );
}

function troubleOf({ status, error }: Node): string[] {
  if (!status) return [error!];
  return [status.not_serving_reason, status.sparing_reason, status.retention_held_reason, ...status.warnings]
    .filter(Boolean);
}

const Nodes = ({ nodes }: { nodes: Node[] }) => (
  <Section title="Nodes">
    <Table name="Nodes" rows={nodes} columns={{
      Node: (n) => n.name,
      State: ({ status }) =>
        <Badge tone={status && !status.not_serving_reason ? "" : "bad"}>{status?.role ?? "down"}</Badge>,
      Data: ({ status }) => status && bytes(status.disk_used_bytes),
      "Disk free": ({ status, metrics }) =>
        status && `${bytes(status.disk_free_bytes)} of ${bytes(value(metrics, "disk_size_bytes"))}`,
      Log: ({ status }) => status && `${count(status.first_log_index)} to ${count(status.last_log_index)}`,
      Snapshot: ({ status }) => status && (status.snapshot_index === "0" ? "none" : count(status.snapshot_index)),
      Certificate: ({ status, metrics }) => {
        const left = value(metrics, "tls_expiry_timestamp_seconds") - Date.now() / 1000;
        return status && (Number.isNaN(left) ? "none" : `${duration(left)} left`);
      },
      "Up since": ({ status }) => status && <Time of={status.started_at} />,
    }} />
    {nodes.flatMap((node) => troubleOf(node).map((text) => <Note tone="warn">{node.name}: {text}</Note>))}
  </Section>
);

export function Overview() {
  const audits = useVerb("audit");
  const overdue = useLoad(async (signal) => (audits ? isBackupOverdue(signal) : undefined), [], historyMillis).data;
  return (
    <Show of={useLoad(sample, [], liveMillis)}>
      {(history) => {
        const { nodes } = history.at(-1)!;
        const [status, alerts] = [bestStatus(nodes), firing(history, overdue)];
        return (
          <>
            <Note tone={!status?.leader_id ? "bad" : alerts.length ? "warn" : "good"}>
              {!status ? "No node answers." : !status.leader_id ? "The cluster has no leader."
                : `${status.leader_id} leads, in term ${status.term}.`}
              {alerts.length > 0 && ` ${plural(alerts.length, "alert")} would fire.`}
            </Note>
            <Alerts alerts={alerts} knowsBackups={overdue !== undefined} />
            <Charts history={history} />
            {status && status.members.length > settings.nodes.length && (
              <p class="soft">
                Charts, disks and certificates are those of {nodes.map((node) => node.name).join(", ")} only, and only
                a leader measures commits. <code>tidemark console</code> shows all nodes.
              </p>
            )}
            {status && <Section title="Members"><MemberTable members={status.members} /></Section>}
            <Nodes nodes={nodes} />
            {status && (
              <Section title="Cluster">
                <Facts of={{
                  Id: <code>{status.cluster_id}</code>, Epoch: status.epoch,
                  "Commit index": count(status.commit_index), Clock: <Time of={status.cluster_time} />,
                }} />
              </Section>
            )}
          </>
        );
      }}
    </Show>
  );
}
