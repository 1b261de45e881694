// The alerts of deploy/prometheus/rules.yaml, judged by what this page has seen. A test compares the names, the
// severities, the summaries and the thresholds. An alert shows at once here: Prometheus waits some minutes first.

import type { Member, StatusResponse } from "./api.js";
import { bestStatus, isOverdue, isSilent, labelOf, spanOf, type Node, type Sample } from "./cluster.js";
import type { Hook } from "./hooks.js";
import { increase, p99, value, values, type Span } from "./metrics.js";

/** Check returns who an alert is about. */
type Check = (history: Sample[], backupAgeSeconds: number) => string[];

const now = (history: Sample[]) => history.at(-1)!.nodes;

const nodes = (test: (metric: (name: string) => number, node: Node) => boolean) => (history: Sample[]) =>
  now(history).filter((node) => test((name) => value(node.metrics, name), node)).map((node) => node.name);

const spans = (test: (span: Span) => boolean): Check => (history) =>
  now(history).filter((_, i) => spanOf(history, i).some(test)).map((node) => node.name);

const past = (test: (node: Node[]) => boolean): Check => (history) =>
  now(history).filter((_, i) => test(history.map((sample) => sample.nodes[i]!))).map((node) => node.name);

const leads = (history: Sample[]) => now(history).some(({ status }) => status?.leader_id);

const isOnSchedule = (history: Sample[]) =>
  now(history).some(({ status }) => status?.backup_schedules?.some((schedule) => !isOverdue(schedule, status)));

const used = (metric: (name: string) => number) => 1 - metric("disk_free_bytes") / metric("disk_size_bytes");

// A standby that is down or cut off is only behind.
const unreachable: Check = (history) => now(history)
  .flatMap(({ status }) => (status?.standby ? [] : status?.members ?? []))
  .filter((member) => !member.reachable && !member.standby).map((member) => member.node_id);

const members = (test: (member: Member) => boolean): Check => (history) =>
  (bestStatus(now(history))?.members ?? []).filter(test).map((member) => member.node_id);

const down: Check = (history) => {
  const lostStandbys = bestStatus(now(history))?.members.filter((m) => m.standby && !m.reachable) ?? [];
  return now(history).filter((node) => isSilent(node) && !lostStandbys.some((m) => m.node_id === node.name))
    .map(labelOf);
};

const inStatus = (about: (status: StatusResponse) => string[] | undefined): Check => (history) => {
  const status = bestStatus(now(history));
  return (status && about(status)) ?? [];
};

const jobs = (test: (metric: (name: string) => number) => boolean): Check => (history) =>
  now(history).flatMap(({ metrics }) => (metrics?.get("job_held") ?? []).map((series) => series.labels.name!)
    .filter((job) => test((name) => metrics!.get(name)?.find((series) => series.labels.name === job)?.value ?? NaN)));

type Rule<Test> = [name: string, severity: "critical" | "warning", summary: string, Test];

const rules: Rule<Check>[] = [
  ["TidemarkNodeDown", "critical", "A node does not answer.", down],
  ["TidemarkMemberUnreachable", "critical", "A member is not reached by another one.", unreachable],
  ["TidemarkNoLeader", "critical", "The cluster has no leader, and takes no writes.",
    (history) => (bestStatus(now(history)) && !leads(history) ? ["cluster"] : [])],
  ["TidemarkStandstill", "critical", "A node has work, and makes no progress.",
    past((all) => all.some((node) => values(node.metrics, "raft_standstill_seconds").some((s) => s > 5)))],
  ["TidemarkDiskAlmostFull", "critical", "A disk is more than 90 % full, or close to the reserve of its node.",
    nodes((metric) => used(metric) > 0.9 || metric("disk_free_bytes") < 4 * metric("disk_reserve_bytes"))],
  ["TidemarkSnapshotBlocked", "critical", "A node needs a snapshot, and cannot get one.",
    nodes((metric) => metric("raft_snapshot_blocked") === 1)],
  ["TidemarkNodeRestarts", "warning", "A node ends and starts again and again.",
    past((all) => new Set(all.flatMap((node) => node.status?.started_at ?? [])).size - 1 > 2)],
  ["TidemarkLeaderChanges", "warning", "The leader changes again and again.",
    spans((span) => increase(span, "raft_leader_changes_total") > 12)],
  ["TidemarkFollowerLags", "warning", "A node is more than ten seconds behind the leader.",
    (history) => (leads(history) ? nodes((metric) => metric("raft_staleness_seconds") > 10)(history) : [])],
  ["TidemarkFsyncSlow", "warning", "One in a hundred syncs of the log takes more than 100 ms.",
    spans((span) => p99([span], "raft_log_append_seconds") > 0.1)],
  ["TidemarkDiskFilling", "warning", "A disk is more than 80 % full.",
    nodes((metric) => used(metric) > 0.8 && used(metric) <= 0.9)],
  ["TidemarkLittleRoomForSnapshot", "warning", "A node will soon have no room to receive a snapshot.",
    nodes((metric) => metric("disk_free_bytes") < 1.25 * metric("store_table_bytes") + metric("disk_reserve_bytes"))],
  ["TidemarkCertificateExpires", "warning", "The certificate of a node expires within 14 days.",
    nodes((metric) => metric("tls_expiry_timestamp_seconds") - Date.now() / 1000 < 14 * 86400)],
  ["TidemarkKeysUnusable", "warning", "A node cannot use its new TLS files, or read the keys for tokens.",
    nodes((metric) => metric("tls_files_broken") === 1 || metric("auth_token_keys_broken") === 1)],
  ["TidemarkInsecure", "warning", "Anybody who reaches a node can read and delete everything.",
    nodes((metric) => metric("insecure") === 1)],
  ["TidemarkCallsRefused", "warning", "A node refuses calls because too much is in flight.",
    spans((span) => increase(span, "rpc_calls_refused_total") / span.seconds > 0.1)],
  ["TidemarkClocksApart", "warning", "The clock of a member is more than 500 ms off.",
    members((m) => Math.abs(parseFloat(m.clock_offset ?? "")) - parseFloat(m.clock_error ?? "") > 0.5)],
  ["TidemarkRetentionHeldBack", "warning", "Nothing is deleted by age, because the clocks disagree.",
    nodes((metric) => metric("raft_clock_agreed") === 0 && metric("raft_is_leader") === 1)],
  ["TidemarkSnapshotInstallsRepeat", "warning", "A node needs one snapshot after the other.",
    (history) => spans((span) => increase(span, "raft_snapshots_installed_total") > 2.5)(history, 0)
      .concat(nodes((metric) => metric("raft_installs_since_caught_up") > 1)(history))],
  ["TidemarkJobBehind", "warning", "A job of the leader keeps failing, or is more than an hour behind.",
    jobs((metric) => metric("job_failing_seconds") > 900
      || (metric("job_oldest_due_seconds") > metric("job_interval_seconds") + 3600 && metric("job_held") === 0))],
  ["TidemarkErasureOverdue", "warning", "Removed text is not erased from a server's files in time.",
    nodes((metric) => metric("erasure_pending_seconds") > metric("erasure_deadline_seconds"))],
  ["TidemarkCacheTooSmall", "warning", "A cache of the store is too small.",
    (history) => now(history).flatMap((node) => (node.metrics?.get("store_memory_short") ?? [])
      .filter((series) => series.value > 0.5).map((series) => `${node.name} (${series.labels.flag})`))],
  ["TidemarkArchiveFails", "warning", "A node cannot use the archive.",
    nodes((metric) => metric("archive_failing_seconds") > 0)],
  ["TidemarkArchiveDamaged", "critical", "An object of the archive is lost or damaged.",
    spans((span) => increase(span, "archive_damaged_reads_total") > 0)],
  ["TidemarkArchiveGarbageOverdue", "warning", "Removed text is not deleted from the archive in time.",
    nodes((metric, { metrics }) =>
      values(metrics, "archive_garbage_age_seconds").some((age) => age > metric("archive_grace_seconds") + 3600))],
  ["TidemarkArchiveIncomplete", "critical", "The object store lacks objects of the archive.",
    nodes((metric) => metric("archive_missing_objects") > 0)],
  ["TidemarkArchiveComparisonOverdue", "warning", "The archive was not compared with its index in time.",
    nodes((metric) =>
      metric("archive_comparison_age_seconds") > metric("archive_comparison_interval_seconds") + 21600)],
  ["TidemarkArchiveUnclaimed", "warning", "A restored or recovered cluster only reads the archive.",
    nodes((metric) => metric("archive_unclaimed") > 0)],
  ["TidemarkSettingsDiffer", "critical", "A setting that must be equal differs among the nodes.",
    inStatus((s) => s.setting_differences?.filter((d) => parseFloat(d.unchanged_for ?? "") > 900).map((d) => d.flag))],
  ["TidemarkCredentialExpires", "warning", "A key, token, certificate or revocation list expires soon.",
    (history) => now(history).flatMap((node) => node.metrics?.get("credentials_expiring") ?? [])
      .filter((s) => s.value > 0 && s.labels.kind !== "node-certificate").map((s) => s.labels.kind!)],
  ["TidemarkStandbyBehind", "warning", "A standby is more than a minute behind.",
    members((m) => parseFloat(m.standby_lag ?? "") > 60 || (m.standby && !m.reachable))],
  ["TidemarkBackupOverdue", "warning", "A schedule has not stored its backup in time.",
    inStatus((s) => s.backup_schedules?.filter((schedule) => isOverdue(schedule, s)).map(({ name }) => name))],
  ["TidemarkBackupTooOld", "warning", "No node has delivered a backup for 26 hours.",
    (history, backupAgeSeconds) => (backupAgeSeconds > 26 * 3600 && !isOnSchedule(history) ? ["cluster"] : [])],
];

const hourSeconds = 3600;

const hookRules: Rule<(hook: Hook) => boolean>[] = [
  ["TidemarkHookStopped", "critical", "No server works for a hook.",
    (hook) => hook.status === "stopped" || hook.status === "silent"],
  ["TidemarkHookLags", "critical", "A hook is more than five minutes behind.", (hook) => hook.lag > 300],
  ["TidemarkHookGap", "critical", "A hook has missed changes, and its backend must catch up by itself.",
    (hook) => hook.gapAge < hourSeconds],
  ["TidemarkHookFails", "warning", "A hook cannot deliver its events.", (hook) => hook.status === "failing"],
  ["TidemarkHookRefused", "warning", "The endpoint of a hook has refused events for good.", (hook) => hook.refused > 0],
];

/**
 * These need Prometheus: its own state, hours of history, the verdicts of jobs, or the metrics of other servers than
 * nodes. No node learns how a comparison has ended.
 */
export const unjudged = [
  "TidemarkNotScraped", "TidemarkNodesDiffer", "TidemarkComparisonTooOld", "TidemarkServerDown", "TidemarkNoGateway",
  "TidemarkGatewayDetached", "TidemarkGatewayRefuses", "TidemarkBeforeAppendFails", "TidemarkArrivalDrops",
  "TidemarkArchiveBacklog", "TidemarkSearchIndexFails",
];

/** Returns the alerts that would fire for some hooks. */
export const hookAlerts = (...hooks: Hook[]) => hookRules
  .map(([name, severity, summary, test]) => ({ name, severity, summary, about: hooks.filter(test).map((h) => h.name) }))
  .filter((alert) => alert.about.length);

/** Returns the alerts that would fire, the critical ones first. */
export const firing = (hooks: Hook[], ...seen: Parameters<Check>) => rules
  .map(([name, severity, summary, check]) => ({ name, severity, summary, about: [...new Set(check(...seen))] }))
  .filter((alert) => alert.about.length)
  .concat(hookAlerts(...hooks))
  .sort((a, b) => a.severity.localeCompare(b.severity));
