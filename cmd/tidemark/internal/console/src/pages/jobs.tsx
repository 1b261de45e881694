import { useVerb } from "../action.js";
import type { Job, StatusResponse } from "../api.js";
import { call } from "../client.js";
import { count, duration } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { Badge, Note, Section, Show, Table, Time } from "../ui.js";

const listed = 20;

function State({ of: job }: { of: Job }) {
  if (job.failure) return <><Badge tone="bad">failing</Badge> for {duration(job.failing_for)}: {job.failure}</>;
  if (job.held_reason) return <><Badge tone="warn">held</Badge> {job.held_reason}</>;
  return <Badge tone="good">{job.backlog === "0" ? "idle" : "working"}</Badge>;
}

/** Erasures names users, so it asks only for a caller who may read the audit trail. */
function Erasures() {
  const list = (signal: AbortSignal) => call("ClusterService/ListUserErasures", { page_size: listed }, signal);
  return (
    <Show of={useLoad(list, [], 5 * liveMillis)}>
      {({ erasures, next_page_token }) => (
        <>
          <Table name="Erasures that have not ended" rows={erasures} id={(e) => e.user} columns={{
            User: (e) => e.user,
            "Requested by": (e) => e.requested_by,
            Started: (e) => <Time of={e.erasure?.started_at} />,
            Messages: (e) => count(e.erasure?.messages ?? 0),
            "Waits for": (e) => e.erasure?.outage,
          }} />
          {next_page_token && <p class="soft"><code>tidemark erase-user --list</code> shows the others.</p>}
        </>
      )}
    </Show>
  );
}

/** Jobs shows what the leader does by itself. */
export function Jobs({ of: status }: { of: StatusResponse }) {
  const audits = useVerb("audit");
  const { jobs } = status;
  const ago = (time: string) =>
    `${duration(Math.max(1, Math.round((Date.parse(status.cluster_time ?? "") - Date.parse(time)) / 1000)))} ago`;
  return (
    <Section title="The leader's jobs">
      <Table name="Jobs" rows={jobs} id={(job) => job.name} empty="Not known." columns={{
        Job: (job) => <strong>{job.name}</strong>,
        Backlog: (job) => count(job.backlog) + (job.backlog_is_lower_bound ? "+" : ""),
        "Oldest due": (job) => duration(job.oldest_due_age),
        "Last success": (job) => (job.last_success_at ? ago(job.last_success_at) : "–"),
        Failures: (job) => count(job.failures),
        State: (job) => <State of={job} />,
      }} />
      {status.jobs_unknown_reason && <Note tone="warn">{status.node_id}: {status.jobs_unknown_reason}.</Note>}
      {audits && jobs.some((job) => job.name === "user-erasure" && job.backlog !== "0") && <Erasures />}
    </Section>
  );
}
