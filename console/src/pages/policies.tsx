import { Act } from "../action.js";
import type { Policy } from "../api.js";
import { call, type Sparse } from "../client.js";
import { bytes, command, count, duration, durationField, durationOf, durationText, plural } from "../format.js";
import { useLoad } from "../load.js";
import { href, type Params } from "../route.js";
import { Section, Show, Table } from "../ui.js";

const defaultKeepHot = "20";

/** Returns a count of a policy, or "" for 0. */
const given = (n = "0") => (n === "0" ? "" : n);

/** Returns what a policy says, in words. */
export function conditions(p: Policy): string {
  const trims = [
    p.max_age && `older than ${duration(p.max_age)}`,
    p.max_messages !== "0" && `beyond the newest ${count(p.max_messages)}`,
    p.max_bytes !== "0" && `beyond ${bytes(p.max_bytes)}`,
    p.acked_by_all && "delivered to all readers",
    p.acked_by.length && `delivered to ${p.acked_by.join(", ")}`,
  ].filter(Boolean).join(" and ");
  return [
    trims ? `Trims what is ${trims}.` : "Trims nothing.",
    p.keep_at_least !== "0" && `Keeps at least ${count(p.keep_at_least)}.`,
    p.cursor_max_idle && `Removes cursors that are idle for ${duration(p.cursor_max_idle)}.`,
    p.compact_revisions_after && `Compacts revisions after ${duration(p.compact_revisions_after)}.`,
    p.archive_after && `Archives what is older than ${duration(p.archive_after)}, ` +
      `but for the newest ${count(given(p.keep_hot) || defaultKeepHot)}.`,
  ].filter(Boolean).join(" ");
}

/** Returns what a policy would trim now. It changes nothing. */
export async function dryRun(policy: Sparse<Policy>, signal: AbortSignal): Promise<string> {
  const tried = await call("TimelineService/SetPolicy", { policy, dry_run: true }, signal);
  return `It would trim ${tried.truncated ? "at least " : ""}${plural(tried.messages_trimmed, "message")} in ` +
    `${count(tried.timelines_trimmed)} of ${plural(tried.timelines_seen, "timeline")}.`;
}

const conditionFields = {
  hours: { label: "Trim what is older than, in hours", hint: "720, or 30d" },
  messages: { label: "and beyond the newest so many messages" },
  keep: { label: "Always keep so many" },
  archive: { label: "Archive what is older than, in hours", hint: "720, or 30d" },
  hot: { label: "but for the newest so many messages", hint: defaultKeepHot },
};

const fields = { prefix: { label: "Prefix", hint: "conv/", required: true }, ...conditionFields };

const valuesOf = (p: Policy): Params => ({
  hours: durationField(p.max_age), messages: given(p.max_messages), keep: given(p.keep_at_least),
  archive: durationField(p.archive_after), hot: given(p.keep_hot),
});

/** Returns the policy of a form. What the form has no field for is that of the old policy. */
const policyOf = (v: Params, old?: Policy): Sparse<Policy> => ({
  ...old, prefix: old?.prefix ?? v.prefix, max_age: v.hours ? durationOf(v.hours) : undefined,
  max_messages: v.messages || undefined, keep_at_least: v.keep || undefined,
  archive_after: v.archive ? durationOf(v.archive) : undefined, keep_hot: v.hot || undefined,
});

/** Returns the command line for the same policy as policyOf. */
function set(v: Params, old?: Policy, ...more: string[]): string {
  const flags = Object.entries({
    "max-age": durationText(v.hours ?? ""), "max-messages": v.messages, "keep-at-least": v.keep,
    "archive-after": durationText(v.archive ?? ""), "keep-hot": v.hot,
    "max-bytes": given(old?.max_bytes), "cursor-max-idle": durationField(old?.cursor_max_idle),
    "compact-revisions-after": durationField(old?.compact_revisions_after),
  }).map(([flag, value]) => !!value && `--${flag}=${value}`);
  const readers = old?.acked_by.map((reader) => `--acked-by=${reader}`) ?? [];
  return command("policy", "set", old?.prefix ?? (v.prefix || "PREFIX"), ...flags,
    old?.acked_by_all && "--acked-by-all", ...readers, ...more);
}

/** Sets a policy. It refuses one that does nothing, which the nodes would take for a removal. */
async function save(policy: Sparse<Policy>, signal: AbortSignal): Promise<string> {
  const { max_age, max_messages, max_bytes, cursor_max_idle, compact_revisions_after, archive_after } = policy;
  const numbers = [max_age, max_messages, max_bytes, cursor_max_idle, compact_revisions_after, archive_after];
  if (!numbers.some((n) => parseFloat(n ?? "")) && !policy.acked_by_all && !policy.acked_by?.length) {
    throw new Error("give an age or a number of messages");
  }
  await call("TimelineService/SetPolicy", { policy }, signal);
  return "The policy is set.";
}

const archiveEffect = "A retry of an archived message may be recognised only by its client time.";

const tools = (
  <>
    <Act
      verb="policy" title="Try a policy" effect="This changes nothing." fields={fields}
      command={(v) => set(v, undefined, "--dry-run")} run={async (signal, v) => dryRun(policyOf(v), signal)}
    />
    <Act
      verb="policy" title="Set a policy" fields={fields} command={(v) => set(v)}
      effect={`It replaces the whole policy of the prefix. What it trims is gone for good, so try it first.
        ${archiveEffect}`}
      run={async (signal, v) => {
        const { policies } = await call("TimelineService/ListPolicies", {}, signal);
        if (!v.archive && policies.some((p) => p.prefix === v.prefix && p.archive_after)) {
          throw new Error("the present policy archives, and this one would end that: use Edit in its row");
        }
        return save(policyOf(v), signal);
      }}
    />
  </>
);

const Edit = ({ of }: { of: Policy }) => (
  <Act
    label="Edit" title={`Edit the policy of ${of.prefix || "all timelines"}`}
    fields={conditionFields} values={valuesOf(of)} command={(v) => set(v, of)}
    effect={`Conditions without a field here stay. What the policy trims is gone for good. ${archiveEffect}`}
    run={async (signal, v) => save(policyOf(v, of), signal)}
  />
);

const Remove = ({ prefix }: { prefix: string }) => (
  <Act
    label="Remove" title={`Remove the policy of ${prefix || "all timelines"}`}
    effect="A policy with a shorter prefix then applies, and may trim more. What is archived stays there."
    command={() => command("policy", "remove", prefix)}
    run={(signal) => call("TimelineService/SetPolicy", { policy: { prefix } }, signal).then(() => "It is removed.")}
  />
);

export const Policies = () => (
  <Section title="Retention" tools={tools}>
    <p class="soft">The policy with the longest prefix holds, alone. You see those that you may set.</p>
    <Show of={useLoad((signal) => call("TimelineService/ListPolicies", {}, signal))}>
      {({ policies }) => (
        <Table name="Policies" rows={policies} id={(p) => p.prefix} columns={{
          Prefix: ({ prefix }) => <a href={href("timelines", { prefix })}>{prefix || "all timelines"}</a>,
          Conditions: conditions,
          Actions: (p) => <div class="row"><Edit of={p} /><Remove prefix={p.prefix} /></div>,
        }} />
      )}
    </Show>
  </Section>
);
