import type { StatusResponse } from "../api.js";
import { isOverdue } from "../cluster.js";
import { duration } from "../format.js";
import { Badge, RunbookLink, Section, Table, Time } from "../ui.js";

/** Differences shows a rolling change too, which the alert waits out. */
export const Differences = ({ of: status }: { of: StatusResponse }) => !status.setting_differences?.length ? null : (
  <Section title="Settings that differ" tools={<RunbookLink alert="TidemarkSettingsDiffer" />}>
    <Table name="Settings that differ" rows={status.setting_differences} id={(d) => d.flag} empty="None." columns={{
      Flag: (d) => <code>{d.flag}</code>,
      "Nodes that agree": (d) => d.groups.map((group) => `(${group.node_ids.join(", ")})`).join(" and "),
      "Unchanged for": (d) => duration(d.unchanged_for),
    }} />
  </Section>
);

export const Deadlines = ({ of: status }: { of: StatusResponse }) => !status.deadlines?.length ? null : (
  <Section title="Credentials to renew" tools={<RunbookLink alert="TidemarkCredentialExpires" />}>
    <Table name="Credentials to renew" rows={status.deadlines} empty="None." columns={{
      Kind: (d) => d.kind,
      Name: (d) => <strong>{d.name}</strong>,
      "Held by": (d) => d.holder,
      Expires: (d) => <Time of={d.expires_at} />,
      Left: (d) => {
        const left = (Date.parse(d.expires_at ?? "") - Date.parse(status.cluster_time ?? "")) / 1000;
        return left > 0 ? duration(Math.ceil(left)) : <Badge tone="bad">expired</Badge>;
      },
    }} />
  </Section>
);

export const Schedules = ({ of: status }: { of?: StatusResponse }) => !status?.backup_schedules?.length ? null : (
  <Section title="Schedules of backups" tools={<RunbookLink alert="TidemarkBackupOverdue" />}>
    <Table name="Schedules of backups" rows={status.backup_schedules} id={(s) => s.name} empty="None." columns={{
      Schedule: (s) => <strong>{s.name}</strong>,
      State: (s) => isOverdue(s, status) ? <Badge tone="bad">overdue</Badge>
        : s.failed_at ? <Badge tone="warn">the last run failed</Badge> : <Badge tone="good">on time</Badge>,
      Every: (s) => duration(s.every),
      "Restore point": (s) => (s.restore_point ? <Time of={s.restore_point} /> : "none"),
      "Overdue after": (s) => <Time of={s.due_at} />,
    }} />
  </Section>
);
