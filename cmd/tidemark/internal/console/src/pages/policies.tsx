import { Act } from "../action.js";
import type { Policy } from "../api.js";
import { call, Failure, type Sparse } from "../client.js";
import { countText, durationField, durationOf, durationText, sizeText, type Fields } from "../fields.js";
import { bytes, command, count, duration, plural } from "../format.js";
import { useLoad } from "../load.js";
import { href, type Params } from "../route.js";
import { Section, Show, Table } from "../ui.js";

const defaultKeepHot = "20";

const counts = ["max_messages", "max_bytes", "keep_at_least", "keep_hot"] as const;
const ages = ["max_age", "archive_after", "cursor_max_idle", "compact_revisions_after"] as const;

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

/** Returns what must be confirmed before a policy is set or removed. v are the values of its form. */
async function dangerOf(policy: Sparse<Policy>, signal: AbortSignal, v: Params = {}): Promise<string> {
  const { loses, text } = await trial(policy, signal).catch((error: Error) => {
    if (!(error instanceof Failure) || !error.reason?.startsWith("ARCHIVE_")) throw error;
    return { loses: true, text: `It may trim messages that cannot be counted now: ${error.message}.` };
  });
  const minutes = ages.map((name) => v[name] ?? "").filter((typed) => /^\d+m$/.test(typed));
  return [...minutes.map((typed) => `${typed} is in minutes, not months.`), ...(loses ? [text] : [])].join(" ");
}

const matches = {
  exact: "only the timeline with this id", partial: "every id that begins so", all: "all timelines, if it is empty",
};
const firstLimit = "the first one reached counts";
const allReaders = "all readers with a cursor";

const age = (label: string) => ({ label, hint: "720, or 30d", parse: durationText });

/** Each has the name of its field in Policy, which is also that of its flag. */
const conditionFields = {
  max_age: age("Trim what is older than, in hours"),
  max_messages: { label: "Trim what is beyond the newest so many messages", parse: countText },
  max_bytes: { label: "Trim what is beyond this size", hint: "1 GiB", parse: sizeText },
  first_limit: { label: "With several limits", options: ["", firstLimit] },
  acked_by_all: { label: "Trim only what was delivered to", options: ["", allReaders] },
  acked_by: { label: "and to these readers", hint: "archiver, indexer" },
  keep_at_least: { label: "Always keep so many", parse: countText },
  cursor_max_idle: age("Remove cursors that are idle for, in hours"),
  archive_after: age("Archive what is older than, in hours"),
  keep_hot: { label: "but for the newest so many messages", hint: defaultKeepHot, parse: countText },
  compact_revisions_after: age("Compact revisions after, in hours"),
} satisfies Fields;

const fields = {
  prefix: { label: "Prefix", hint: "conv/" },
  match: { label: "A prefix that does not end in / matches", options: ["", ...Object.values(matches)] },
  ...conditionFields,
};

const valuesOf = (p: Policy): Params => ({
  ...Object.fromEntries(counts.map((name) => [name, given(p[name])])),
  ...Object.fromEntries(ages.map((name) => [name, durationField(p[name])])),
  first_limit: p.first_limit ? firstLimit : "", acked_by_all: p.acked_by_all ? allReaders : "",
  acked_by: p.acked_by.join(", "),
});

/** The name of a reader may have a comma, so a list that was not edited is not split. */
const readersOf = ({ acked_by = "" }: Params, old?: Policy) => acked_by === old?.acked_by.join(", ") ? old.acked_by
  : acked_by.split(",").map((reader) => reader.trim()).filter(Boolean);

/** Returns the policy of a form. */
function policyOf(v: Params, old?: Policy): Sparse<Policy> {
  const prefix = old?.prefix ?? v.prefix ?? "";
  if (!old && !prefix && v.match !== matches.all) throw new Error(`give a prefix, or choose “${matches.all}”`);
  if (!old && prefix && !prefix.endsWith("/") && v.match !== matches.exact && v.match !== matches.partial) {
    throw new Error(`${prefix} does not end in /, so choose “${matches.exact}” or “${matches.partial}”`);
  }
  return {
    ...Object.fromEntries(counts.map((name) => [name, v[name]])),
    ...Object.fromEntries(ages.map((name) => [name, v[name] && durationOf(v[name])])),
    prefix, acked_by: readersOf(v, old), acked_by_all: !!v.acked_by_all, first_limit: !!v.first_limit || undefined,
    exact: v.match === matches.exact || undefined, partial: v.match === matches.partial || undefined,
  };
}

/** Returns the command line for the same policy as policyOf. It names the conditions that the old policy loses. */
function set(v: Params, old?: Policy, ...more: string[]): string {
  const was = old ? valuesOf(old) : {};
  const flags = Object.entries(conditionFields).flatMap(([name, field]) => {
    const flag = "--" + name.replaceAll("_", "-");
    if (!v[name] && !was[name]) return [];
    if ("options" in field) return v[name] ? flag : `${flag}=false`;
    if (name !== "acked_by") return `${flag}=${v[name] || 0}`;
    return v[name] ? readersOf(v, old).map((reader) => `${flag}=${reader}`) : `${flag}=`;
  });
  return command("policy", "set", old?.prefix ?? (v.prefix || (v.match === matches.all ? "" : "PREFIX")),
    v.match === matches.exact && "--exact", v.match === matches.partial && "--partial", ...flags, ...more);
}

/** Is dangerOf for a form. It refuses a policy that does nothing, which the nodes would take for a removal. */
async function check(v: Params, signal: AbortSignal, old?: Policy): Promise<string> {
  const policy = policyOf(v, old);
  const numbers = [policy.max_messages, policy.max_bytes, ...ages.map((name) => policy[name])];
  if (!numbers.some((n) => parseFloat(n ?? "")) && !policy.acked_by_all && !policy.acked_by?.length) {
    throw new Error("give an age or a number of messages");
  }
  return dangerOf(policy, signal, v);
}

const save = (policy: Sparse<Policy>, signal: AbortSignal) =>
  call("TimelineService/SetPolicy", { policy }, signal).then(() => "The policy is set.");

/** Everybody gets these, because a caller may have the verb policy on any prefix. */
const tools = (
  <>
    <Act
      harmless title="Try a policy" effect="This changes nothing." fields={fields}
      command={(v) => set(v, undefined, "--dry-run")} run={async (signal, v) => dryRun(policyOf(v), signal)}
    />
    <Act
      title="Set a policy" fields={fields} command={(v) => set(v)}
      effect="If stored messages would be trimmed, you see them first."
      check={async (signal, v) => {
        const { prefix } = policyOf(v);
        const { policies } = await call("TimelineService/ListPolicies", {}, signal);
        if (policies.some((p) => p.prefix === prefix)) {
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
    effect="If stored messages would be trimmed, you see them first."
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
