import { toBase64 } from "@sdk/encoding.js";
import type { ComponentChildren as Children } from "preact";
import { useContext } from "preact/hooks";
import { Act, Session, useVerb } from "../action.js";
import type { AccessKind, AccessRecord, ChangeAccessRequest, Grant } from "../api.js";
import { call, type Sparse } from "../client.js";
import { durationOf, durationText, verbsText } from "../fields.js";
import { command } from "../format.js";
import { useLoad } from "../load.js";
import { secret, sha256 } from "../oidc.js";
import type { Params } from "../route.js";
import { pageSize, Secret, Section, Show, Table, Time, usePages } from "../ui.js";
import { grantColumns, Why } from "./why.js";

async function change(request: Sparse<ChangeAccessRequest>, signal: AbortSignal): Promise<string> {
  const { unconfirmed_members: late } = await call("AccessService/ChangeAccess", request, signal);
  return late.length ? `It is in force, but not yet on ${late.join(", ")}.` : "It is in force on all members.";
}

function List<K extends keyof AccessRecord>(p: {
  title: string; kind: AccessKind; field: K; tools?: Children;
  columns: Record<string, (row: NonNullable<AccessRecord[K]>) => Children>;
}) {
  const { token, buttons } = usePages();
  const page = useLoad((signal) =>
    call("AccessService/ListAccess", { kind: p.kind, page_size: pageSize, page_token: token }, signal), [token]);
  return (
    <Section title={p.title} tools={p.tools}>
      <Show of={page}>
        {({ records }) => <Table name={p.title} rows={records.map((r) => r[p.field]!)} columns={p.columns} />}
      </Show>
      {buttons(page.data?.next_page_token)}
    </Section>
  );
}

const onlyParticipants = "only for participants";
const asNamedUser = "as the named user";

const forParticipants = (v: Params) => v.holds === onlyParticipants;
/** It is undefined instead of false, because a node at feature level 21 refuses a request that has the field at all. */
const asUser = (v: Params) => v.holds === asNamedUser || undefined;

const allow = (
  <Act
    title="Grant verbs" effect="The subject is a principal, or role:NAME. For the whole cluster use the command line."
    fields={{
      subject: { label: "Subject", required: true },
      verbs: { label: "Verbs", hint: "read,tail", required: true, parse: verbsText },
      scope: { label: "Scope", hint: "conv/", required: true },
      holds: { label: "Holds", options: ["in the whole scope", onlyParticipants, asNamedUser] },
    }}
    command={(v) => command("grant", v.subject || "SUBJECT", v.verbs || "VERBS", v.scope || "SCOPE",
      forParticipants(v) && "--participants", asUser(v) && "--as-user")}
    run={(signal, v) => change({
      grant: {
        subject: v.subject, verbs: v.verbs?.split(","), scope: v.scope,
        participants: forParticipants(v), as_user: asUser(v),
      },
    }, signal)}
  />
);

const revoke = (g: Grant) => (
  <Act
    label="Revoke" title={`Revoke ${g.verbs.join(", ")} of ${g.subject}`}
    effect={g.deny ? "What other grants allow is then allowed again." : "Streams that depend on it end."}
    command={() => command("revoke", g.subject, g.verbs.join(), g.scope || "--everywhere", g.exact && "--exact",
      g.deny && "--deny", g.participants && "--participants", g.as_user && "--as-user")}
    run={(signal) => change({ revoke: g }, signal)}
  />
);

const createKey = (
  <Act
    title="Create a key" effect="This page makes the key, and shows it once. The cluster gets only its hash."
    fields={{
      name: { label: "Name", required: true }, principal: { label: "Principal", required: true },
      lifetime: { label: "Lifetime in hours", hint: "2160, or 90d", required: true, parse: durationText },
    }}
    command={(v) => command("key", "create", v.name || "NAME", `--principal=${v.principal || "PRINCIPAL"}`,
      `--lifetime=${v.lifetime || "DURATION"}`)}
    run={async (signal, { name, principal, lifetime }) => {
      if (!isSecureContext) throw new Error("the browser computes hashes only with https, or on localhost");
      const key = "tmk_" + secret();
      const create_key = { name, principal, lifetime: durationOf(lifetime!), hash: toBase64(await sha256(key)) };
      return { text: await change({ create_key }, signal), more: <Secret label="The key" of={key} /> };
    }}
  />
);

const Records = ({ params }: { params: Params }) => (
  <>
    <Why params={params} />
    {!useVerb("admin") ? <p class="soft">The lists of keys and grants need the verb admin.</p> : (
      <>
        <List title="Grants" kind="ACCESS_KIND_GRANTS" field="grant" tools={allow}
          columns={{ ...grantColumns, Actions: revoke }} />
        <List title="Keys" kind="ACCESS_KIND_KEYS" field="key" tools={createKey} columns={{
          Name: (k) => k.name,
          Principal: (k) => k.principal,
          Issued: (k) => <Time of={k.issued_at} />,
          Expires: (k) => (k.expires_at ? <Time of={k.expires_at} /> : "never"),
          Actions: ({ name }) => <Act
            label="Revoke" title={`Revoke the key ${name}`} effect="It stops working, and its streams end."
            command={() => command("key", "revoke", name)} run={(signal) => change({ revoke_key: name }, signal)}
          />,
        }} />
        <div class="columns">
          <List title="Roles" kind="ACCESS_KIND_ROLE_ASSIGNMENTS" field="role_assignment"
            columns={{ Principal: (r) => r.principal, Role: (r) => r.role }} />
          <List title="Revoked credentials" kind="ACCESS_KIND_REVOCATIONS" field="revocation"
            columns={{ Principal: (r) => r.principal, "Issued up to": (r) => <Time of={r.not_before} /> }} />
        </div>
      </>
    )}
  </>
);

/** The cluster shows access only to a principal, even if it lets anybody do everything else. */
export const Access = ({ params }: { params: Params }) =>
  useContext(Session).caller.method !== "anonymous" ? <Records params={params} /> : (
    <Section title="You have not signed in">
      <p>
        Keys and grants need a cluster with certificates, and a principal. See <code>docs/operate/security.md</code>.
      </p>
      <div><button onClick={() => dispatchEvent(new Event("refused"))}>Sign in</button></div>
    </Section>
  );
