import type { ComponentChildren } from "preact";
import { useVerb } from "../action.js";
import { firing, unjudged } from "../alerts.js";
import type { Member, StatusResponse } from "../api.js";
import { settings } from "../client.js";
import { askNodes, bestStatus, historyMillis, spanOf, whyNoStatus, type Node, type Sample } from "../cluster.js";
import { bytes, count, duration, plural, rounded } from "../format.js";
import { listHooks } from "../hooks.js";
import { liveMillis, useLoad } from "../load.js";
import { increase, p99, sum, value, type Span } from "../metrics.js";
import { href } from "../route.js";
import { Badge, Facts, Note, RunbookLink, Section, Show, Table, Time } from "../ui.js";
import { ageOf, coverageOf, coverageOfTrail, RestorePoint, restorePointMetric } from "./backups.js";
import { Jobs } from "./jobs.js";
import { Deadlines, Differences, Schedules } from "./lookout.js";
import { CatchingUp, memberColumns, Unreachable } from "./members.js";

const wanted = new RegExp(`^(${[
  "insecure", "disk_.*", "tls_.*", "auth_token_keys_broken", "rpc_(messages_appended|calls_refused)_total",
  "raft_(commit|log_append)_seconds_bucket", "raft_(staleness|standstill)_seconds", "raft_(is_leader|clock_agreed)",
  "raft_(leader_changes|snapshots_installed)_total", "erasure_.*", "store_memory_short", restorePointMetric,
  "archive_(failing|garbage_age|grace)_seconds", "archive_damaged_reads_total", "credentials_expiring",
  "job_(oldest_due_seconds|interval_seconds|failing_seconds|held)", "raft_installs_since_caught_up",
  "archive_(missing_objects|unclaimed|comparison_(age|interval)_seconds)",
  "raft_snapshot_blocked", "store_table_bytes",
].join("|")})$`);

async function sample(signal: AbortSignal, history: Sample[] = []): Promise<Sample[]> {
  const nodes = await askNodes(signal, wanted);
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

interface AlertsProps {
  alerts: ReturnType<typeof firing>;
  backups: ComponentChildren;
  hooksError?: Error;
}

function Alerts({ alerts, backups, hooksError }: AlertsProps) {
  return (
    <Section title="Alerts that would fire" tools={<a href={href("runbook")}>All runbooks</a>}>
      <div aria-live="polite">
        <Table name="Alerts" rows={alerts} id={(a) => a.name} empty="None." columns={{
          Severity: (a) => <Badge tone={a.severity === "critical" ? "bad" : "warn"}>{a.severity}</Badge>,
          Alert: (a) => <><strong>{a.name}</strong><br />{a.summary}</>,
          About: (a) => (a.name === "TidemarkBackupTooOld" ? <>Restore point: {backups}</> : a.about.join(", ")),
          Runbook: (a) => <RunbookLink alert={a.name} />,
        }} />
      </div>
      {hooksError && <p class="soft">The alerts of hooks may be missing or old: {hooksError.message}.</p>}
      <small class="soft">Only Prometheus can judge {unjudged.join(", ")}.</small>
    </Section>
  );
}

function troubleOf({ status, error }: Node): string[] {
  if (!status) return [error!.message];
  const standsBy = status.not_serving_reason.startsWith("this node is a standby");
  return [
    standsBy ? "" : status.not_serving_reason, status.sparing_reason, status.retention_held_reason, ...status.warnings,
    status.upgrade_held_reason && `the upgrade is not complete: ${status.upgrade_held_reason}`,
    error ? `its metrics are missing, so most alerts cannot fire for it: ${error.message}` : "",
  ].filter(Boolean);
}

const twoLines = (first: ComponentChildren, second: ComponentChildren) =>
  <>{first}<br /><small class="soft">{second}</small></>;

/** Members has what the cluster says of each member, and what the member says itself if this page reaches it. */
function Members({ nodes }: { nodes: Node[] }) {
  const best = bestStatus(nodes);
  const own = (cell: (status: StatusResponse, node: Node) => ComponentChildren) => (m: Member) => {
    const node = nodes.find(({ status }) => status?.node_id === m.node_id);
    return node && cell(node.status!, node);
  };
  return (
    <Section title="Members">
      <Table name="Members" rows={best?.members ?? []} id={(m) => m.node_id} empty="Not known." columns={{
        ...memberColumns,
        Log: own((s) => twoLines(`${count(s.first_log_index)} to ${count(s.last_log_index)}`,
          s.snapshot_index === "0" ? "no snapshot" : `snapshot at ${count(s.snapshot_index)}`)),
        Data: own((s, { metrics }) => twoLines(bytes(s.disk_used_bytes),
          `${bytes(s.disk_free_bytes)} of ${bytes(value(metrics, "disk_size_bytes"))} free`)),
        Certificate: own((_, { metrics }) => {
          if (!metrics) return "not known";
          const left = value(metrics, "tls_expiry_timestamp_seconds") - Date.now() / 1000;
          return Number.isNaN(left) ? "none" : left < 0 ? "expired" : `${duration(left)} left`;
        }),
        Version: (m) => m.reachable && twoLines(m.version, own((s) => (
          <span title={s.started_at}>
            up {duration(Math.round((Date.parse(s.cluster_time ?? "") - Date.parse(s.started_at ?? "")) / 1000))}
          </span>
        ))(m)),
      }} />
      {best && <><Unreachable of={best} /><CatchingUp of={best} /></>}
      {nodes.flatMap((node) => troubleOf(node).map((text) => <Note tone="warn">{node.name}: {text}</Note>))}
    </Section>
  );
}

export function Overview() {
  const audits = useVerb("audit");
  const trail = useLoad(async (signal) => (audits ? coverageOfTrail(signal) : {}), [], historyMillis).data;
  const hooks = useLoad(listHooks, [], 5 * liveMillis);
  return (
    <Show of={useLoad(sample, [], liveMillis)}>
      {(history) => {
        const { nodes } = history.at(-1)!;
        const coverage = coverageOf(nodes, trail);
        const [status, alerts] = [bestStatus(nodes), firing(hooks.data?.hooks ?? [], history, ageOf(coverage, nodes))];
        const restorePoint = <RestorePoint of={coverage} nodes={nodes} />;
        const critical = alerts.some((alert) => alert.severity === "critical");
        return (
          <>
            <Note tone={critical || !status?.leader_id ? "bad" : alerts.length ? "warn" : "good"}>
              {!status ? whyNoStatus(nodes) + "." : !status.leader_id ? "The cluster has no leader."
                : `${status.leader_id} leads, in term ${status.term}.`}
              {alerts.length > 0 && ` ${plural(alerts.length, "alert")} would fire.`}
            </Note>
            <Alerts alerts={alerts} backups={restorePoint} hooksError={hooks.error} />
            {status && <><Differences of={status} /><Deadlines of={status} /></>}
            <Charts history={history} />
            {status && status.members.length > settings.nodes.length && (
              <p class="soft">
                Charts, disks and certificates are those of {nodes.map((node) => node.name).join(", ")} only, and only
                a leader measures commits. <code>tidemark console</code> shows all nodes.
              </p>
            )}
            <Members nodes={nodes} />
            {status && <Jobs of={status} />}
            <Schedules of={status} />
            {status && (
              <Section title="Cluster">
                <Facts of={{
                  Id: <code>{status.cluster_id}</code>, Epoch: status.epoch,
                  "Commit index": count(status.commit_index), Clock: <Time of={status.cluster_time} />,
                  "Restore point": restorePoint,
                }} />
              </Section>
            )}
          </>
        );
      }}
    </Show>
  );
}
