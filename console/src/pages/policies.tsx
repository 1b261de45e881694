import { Act } from "../action.js";
import type { Policy } from "../api.js";
import { call, Failure, type Sparse } from "../client.js";
import { bytes, command, count, duration, durationField, durationOf, durationText, plural } from "../format.js";
import { useLoad } from "../load.js";
import { href, type Params } from "../route.js";
import { Section, Show, Table } from "../ui.js";

const defaultKeepHot = "20";

/** Returns a count of a policy, or "" for 0. */
const given = (n = "0") => (n === "0" ? "" : n);

const limitsOf = (p: Policy) => [
  p.max_age && `older than ${duration(p.max_age)}`,
  p.max_messages !== "0" && `beyond the newest ${count(p.max_messages)}`,
  p.max_bytes !== "0" && `beyond ${bytes(p.max_bytes)}`,
].filter(Boolean);

/** Returns what a policy says, in words. */
export function conditions(p: Policy): string {
  const trims = [
    limitsOf(p).join(p.first_limit ? " or " : " and "),
    p.acked_by_all && "delivered to all readers",
    p.acked_by.length && `delivered to ${p.acked_by.join(", ")}`,
  ].filter(Boolean).join(", and ");
  return [
    p.exact && "Only for this timeline.",
    trims ? `Trims what is ${trims}.` : "Trims nothing.",
    p.keep_at_least !== "0" && `Keeps at least ${count(p.keep_at_least)}.`,
    p.cursor_max_idle && `Removes cursors that are idle for ${duration(p.cursor_max_idle)}.`,
    p.compact_revisions_after && `Compacts revisions after ${duration(p.compact_revisions_after)}.`,
    p.archive_after && `Archives what is older than ${duration(p.archive_after)}, ` +
      `but for the newest ${count(given(p.keep_hot) || defaultKeepHot)}.`,
  ].filter(Boolean).join(" ");
}

/** Returns the policy that applies to a timeline. The policies are in byte order, so the last match is the longest. */
export const policyFor = (policies: Policy[], id: string) => policies.findLast(({ prefix, exact }) =>
  !id.startsWith("hooks/") && (!id.startsWith("settings/") || prefix.startsWith("settings/")) &&
  (exact ? id === prefix : id.startsWith(prefix) && (prefix || id[0] !== "_")));

/** Returns p for one timeline. A stored policy whose limits must all be reached cannot be narrowed, and stays whole. */
export const narrowed = (p: Policy, id: string): Policy =>
  p.prefix === id || id.endsWith("/") || (limitsOf(p).length > 1 && !p.first_limit) ? p
    : { ...p, prefix: id, exact: true, partial: false };

async function trial(policy: Sparse<Policy>, signal: AbortSignal) {
  const tried = await call("TimelineService/SetPolicy", { policy, dry_run: true }, signal);
  const names = tried.losses.map((loss) => `${loss.timeline} (${count(loss.messages)})`);
  if (names.length && names.length < Number(tried.timelines_trimmed)) names.push("and more");
  return {
    loses: tried.truncated || tried.messages_trimmed !== "0",
    text: `It would trim ${tried.truncated ? "at least " : ""}${plural(tried.messages_trimmed, "message")} in ` +
      `${count(tried.timelines_trimmed)} of ${plural(tried.timelines_seen, "timeline")}` +
      `${names.length ? ": " : ""}${names.join(", ")}.`,
  };
}

/** Returns what would be trimmed now if the policy were set. It changes nothing. */
export const dryRun = async (policy: Sparse<Policy>, signal: AbortSignal) => (await trial(policy, signal)).text;

/** Returns what must be confirmed before a policy is set or removed. typed is the age as the form has it. */
async function dangerOf(policy: Sparse<Policy>, signal: AbortSignal, typed = ""): Promise<string> {
  const { loses, text } = await trial(policy, signal).catch((error: Error) => {
    if (!(error instanceof Failure) || !error.reason?.startsWith("ARCHIVE_")) throw error;
    return { loses: true, text: `It may trim messages that cannot be counted now: ${error.message}.` };
  });
  const minutes = /^\d+m$/.test(durationText(typed));
  return [minutes && `${typed} is in minutes, not months.`, loses && text].filter(Boolean).join(" ");
}

const matches = { exact: "only the timeline with this id", partial: "every id that begins so" };
const firstLimit = "the first one reached counts";

const conditionFields = {
  hours: { label: "Trim what is older than, in hours", hint: "720, or 30d" },
  messages: { label: "Trim what is beyond the newest so many messages" },
  limits: { label: "With several limits", options: ["", firstLimit] },
  keep: { label: "Always keep so many" },
  archive: { label: "Archive what is older than, in hours", hint: "720, or 30d" },
  hot: { label: "but for the newest so many messages", hint: defaultKeepHot },
};

const fields = {
  prefix: { label: "Prefix", hint: "conv/", required: true },
  match: { label: "A prefix that does not end in / matches", options: ["", ...Object.values(matches)] },
  ...conditionFields,
};

const valuesOf = (p: Policy): Params => ({
  hours: durationField(p.max_age), messages: given(p.max_messages), keep: given(p.keep_at_least),
  archive: durationField(p.archive_after), hot: given(p.keep_hot), limits: p.first_limit ? firstLimit : "",
});

/** Returns the policy of a form. What the form has no field for is that of the old policy. */
const policyOf = (v: Params, old?: Policy): Sparse<Policy> => ({
  ...old, prefix: old?.prefix ?? v.prefix, max_age: v.hours ? durationOf(v.hours) : undefined,
  max_messages: v.messages || undefined, keep_at_least: v.keep || undefined,
  archive_after: v.archive ? durationOf(v.archive) : undefined, keep_hot: v.hot || undefined,
  exact: v.match === matches.exact || undefined, partial: v.match === matches.partial || undefined,
  first_limit: v.limits === firstLimit || undefined,
});

/** Returns the command line for the same policy as policyOf. It removes a condition of the old policy with 0. */
function set(v: Params, old?: Policy, ...more: string[]): string {
  const was = old ? valuesOf(old) : {};
  const value = (field: string) => v[field] || (was[field] ? "0" : "");
  const age = (field: string) => (v[field] ? durationText(v[field]) : value(field));
  const flags = Object.entries({
    "max-age": age("hours"), "max-messages": value("messages"), "keep-at-least": value("keep"),
    "archive-after": age("archive"), "keep-hot": value("hot"),
    "max-bytes": given(old?.max_bytes), "cursor-max-idle": durationField(old?.cursor_max_idle),
    "compact-revisions-after": durationField(old?.compact_revisions_after),
  }).map(([flag, text]) => !!text && `--${flag}=${text}`);
  const readers = old?.acked_by.map((reader) => `--acked-by=${reader}`) ?? [];
  return command("policy", "set", old?.prefix ?? (v.prefix || "PREFIX"),
    v.match === matches.exact && "--exact", v.match === matches.partial && "--partial", ...flags,
    v.limits ? "--first-limit" : !!was.limits && "--first-limit=false",
    old?.acked_by_all && "--acked-by-all", ...readers, ...more);
}

/** Is dangerOf for a form. It refuses a policy that does nothing, which the nodes would take for a removal. */
async function check(v: Params, signal: AbortSignal, old?: Policy): Promise<string> {
  const policy = policyOf(v, old);
  const { max_age, max_messages, max_bytes, cursor_max_idle, compact_revisions_after, archive_after } = policy;
  const numbers = [max_age, max_messages, max_bytes, cursor_max_idle, compact_revisions_after, archive_after];
  if (!numbers.some((n) => parseFloat(n ?? "")) && !policy.acked_by_all && !policy.acked_by?.length) {
    throw new Error("give an age or a number of messages");
  }
  return dangerOf(policy, signal, v.hours);
}

const save = (policy: Sparse<Policy>, signal: AbortSignal) =>
  call("TimelineService/SetPolicy", { policy }, signal).then(() => "The policy is set.");

const tools = (
  <>
    <Act
      verb="policy" title="Try a policy" effect="This changes nothing." fields={fields}
      command={(v) => set(v, undefined, "--dry-run")} run={async (signal, v) => dryRun(policyOf(v), signal)}
    />
    <Act
      verb="policy" title="Set a policy" fields={fields} command={(v) => set(v)}
      effect="If stored messages would be trimmed, you see them first."
      check={async (signal, v) => {
        const { policies } = await call("TimelineService/ListPolicies", {}, signal);
        if (policies.some((p) => p.prefix === v.prefix)) {
          throw new Error("the prefix has a policy: use Edit in its row");
        }
        return check(v, signal);
      }}
      run={async (signal, v) => save(policyOf(v), signal)}
    />
  </>
);

const Edit = ({ of }: { of: Policy }) => (
  <Act
    label="Edit" title={`Edit the policy of ${of.prefix || "all timelines"}`}
    fields={conditionFields} values={valuesOf(of)} command={(v) => set(v, of)}
    effect="Conditions without a field here stay. If stored messages would be trimmed, you see them first."
    check={(signal, v) => check(v, signal, of)} run={async (signal, v) => save(policyOf(v, of), signal)}
  />
);

const Remove = ({ prefix }: { prefix: string }) => (
  <Act
    label="Remove" title={`Remove the policy of ${prefix || "all timelines"}`}
    effect="A policy with a shorter prefix then applies. If it would trim stored messages, you see them first."
    command={() => command("policy", "remove", prefix)} check={(signal) => dangerOf({ prefix }, signal)}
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
