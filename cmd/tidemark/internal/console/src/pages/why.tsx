// "Can alice read conv/7, and why?" The cluster gives the answer. The page only picks the grants that bear on it.

import { useContext } from "preact/hooks";
import { Session, useVerb } from "../action.js";
import type { AccessKind, Grant } from "../api.js";
import { call } from "../client.js";
import { verbsText } from "../fields.js";
import { command } from "../format.js";
import { useAnswer } from "../load.js";
import { allows, byParticipation } from "../participation.js";
import { go, type Params } from "../route.js";
import { Badge, Form, Note, Section, Show, Table } from "../ui.js";

export const grantColumns = {
  Subject: (g: Grant) => g.subject,
  Effect: (g: Grant) => <Badge tone={g.deny ? "bad" : "good"}>{g.deny ? "deny" : "allow"}</Badge>,
  Verbs: (g: Grant) => g.verbs.join(", "),
  Scope: (g: Grant) => (
    <>
      {g.exact ? `exactly ${g.scope}` : g.scope || "everywhere"} {g.participants && <Badge>for participants</Badge>}
      {g.as_user && <Badge>as the named user</Badge>}
    </>
  ),
};

/** Follows internal/auth/access/permissions.go. */
function bears(g: Grant, principal: string, verb: string, timeline: string): boolean {
  if (g.participants && (!timeline || timeline.startsWith("_"))) return false;
  const scope = g.scope.split("{sub}").join(principal);
  if (!g.deny && scope !== g.scope && principal.includes("/")) return false;
  const below = !g.exact && timeline.startsWith(scope.endsWith("/") ? scope : scope + "/");
  if (scope && scope !== timeline && !below) return false;
  const trail = timeline === "_audit/admin" || timeline === "_audit/removals";
  if (g.verbs.includes(verb) && (g.deny || !trail)) return true;
  if (verb === "inspect" && g.deny && g.verbs.includes("read")) return true;
  if (verb === "moderate" && (g.verbs.includes("revise") || g.verbs.includes("append-as"))) return true;
  return g.verbs.includes("admin") || (trail && g.verbs.includes("audit"));
}

/** One page has all: a subject has at most 1,000 grants, and a principal 16 roles. */
async function grantsOf(principal: string, signal: AbortSignal): Promise<Grant[]> {
  const list = async (kind: AccessKind, owner: string) =>
    (await call("AccessService/ListAccess", { kind, owner, page_size: 1000 }, signal)).records;
  const roles = (await list("ACCESS_KIND_ROLE_ASSIGNMENTS", principal)).map((r) => "role:" + r.role_assignment!.role);
  const lists = await Promise.all([principal, "role:everyone", ...roles].map((s) => list("ACCESS_KIND_GRANTS", s)));
  return lists.flat().map((record) => record.grant!);
}

/** The nodes decide these by user, so Can does not have them. */
const aboutUsers = ["sign-out", "erase-user"];

const fields = {
  principal: { label: "Can principal", hint: "you" },
  verb: { label: "do verb", hint: "read", required: true, parse: verbsText },
  timeline: { label: "on timeline", hint: "the whole cluster" },
};

function Answer({ params }: { params: Params }) {
  const [admin, { caller }] = [useVerb("admin"), useContext(Session)];
  const { principal, timeline = "" } = params;
  const who = principal ?? caller.principal;
  const answer = useAnswer(fields, params, async (signal, { verb }) => {
    const verbs = verb!.split(",");
    const other = verbs.find((name) => aboutUsers.includes(name));
    if (other) throw new Error(`${other} is about users, and not about timelines. The list of grants shows who has it`);
    const decision = await call("AccessService/Can", { principal, timeline }, signal);
    return { verbs, decision, grants: admin && !who.startsWith("_") ? await grantsOf(who, signal) : undefined };
  });
  return (
    <Show of={answer}>
      {({ verbs, decision, grants }) => (
        <>
          {verbs.map((verb) => {
            const can = allows(decision, verb);
            return (
              <Note tone={can ? "good" : "warn"}>
                {can ? "Yes" : "No"}: {who} {can ? "has" : "lacks"} {verb} on {timeline || "the cluster"}.{" "}
                {byParticipation(decision, who, verb, timeline)}
              </Note>
            );
          })}
          {grants ? <Table
            name="Reasons" rows={grants.filter((g) => verbs.some((verb) => bears(g, who, verb, timeline)))}
            columns={grantColumns} empty="No grant applies."
          /> : <p class="soft">Only an admin sees the grants behind this.</p>}
          <p class="soft">Everything is denied unless a grant allows it. A grant that denies wins, even over admin.</p>
          <pre>{command("can", verbs.join(), timeline || false, principal && `--principal=${principal}`)}</pre>
        </>
      )}
    </Show>
  );
}

export const Why = ({ params }: { params: Params }) => (
  <Section title="Who may do what, and why">
    <Form fields={fields} values={params} button="Ask" send={(values) => go("access", values)} />
    {params.verb && <Answer params={params} />}
  </Section>
);
