import { useState } from "preact/hooks";
import { Act } from "../action.js";
import type { ListSessionsResponse, Session } from "../api.js";
import { call, ignoring } from "../client.js";
import { bytes, command, count, duration } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { sum } from "../metrics.js";
import { go, type Params } from "../route.js";
import { Badge, Form, Note, Section, Show, Table, TimelineLink, Toggle } from "../ui.js";

const mostSessions = 100;

/** From this much on, a gateway sends heads in place of messages. */
const isSlow = (s: Session) => Number(s.unsent_bytes) >= 256 << 10;

const nameOf = (s: Session) => `${s.user}#${s.device}`;

/** Positions asks once for the session, and then for the heads of its timelines, of which it names at most 16. */
function Positions({ of }: { of: Session }) {
  const positions = useLoad(async (signal) => {
    const { sessions } = await call("SessionService/ListSessions", { user: of.user }, signal);
    const subscriptions = sessions.find((s) => s.device === of.device)?.subscriptions ?? [];
    return Promise.all(subscriptions.map(async (pushed) => {
      const got = await call("TimelineService/GetTimeline", { timeline: pushed.timeline }, signal)
        .catch(ignoring(403, 404));
      return { ...pushed, head: got?.timeline!.last_seq_id };
    }));
  }, [nameOf(of)]);
  return (
    <Section title={`Position of ${nameOf(of)}`}>
      <Show of={positions}>
        {(rows) => (
          <Table name="Positions" rows={rows} empty="It follows no timeline." columns={{
            Timeline: (p) => <TimelineLink id={p.timeline} />,
            "Pushed up to": (p) => count(p.last_seq_id),
            Head: (p) => (p.head ? count(p.head) : "empty, or not yours to read"),
            Behind: (p) => p.head && count(BigInt(p.head) - BigInt(p.last_seq_id)),
          }} />
        )}
      </Show>
    </Section>
  );
}

function Gateways({ of }: { of: ListSessionsResponse }) {
  const at = (gateway: string) => of.sessions.filter((s) => s.gateway === gateway);
  return (
    <Section title="Gateways">
      <Table name="Gateways" rows={of.gateways} empty="No gateway is attached." columns={{
        Gateway: (g) => g,
        State: (g) => of.silent_gateways.includes(g)
          ? <Badge tone="bad">silent</Badge> : <Badge tone="good">answers</Badge>,
        "Sessions listed": (g) => at(g).length,
        Slow: (g) => at(g).filter(isSlow).length,
        Unsent: (g) => bytes(sum(at(g).map((s) => Number(s.unsent_bytes)))),
      }} />
    </Section>
  );
}

const Close = ({ of: { user, device } }: { of: Session }) => (
  <Act
    verb="admin" label="Close" title={`Close the session of ${user}#${device}`}
    effect="The device loses nothing, and may connect again. To keep it out, revoke its credentials."
    command={() => command("session", "close", user, device)}
    run={async (signal) => (await call("SessionService/CloseSession", { user, device }, signal)).found
      ? "Its gateway was told to close it." : "The leader knows no such session."}
  />
);

export function Devices({ params }: { params: Params }) {
  const { user, timeline } = params;
  const [[slowOnly, setSlowOnly], [chosen, choose]] = [useState(false), useState<Session>()];
  const listed = useLoad((signal) => call("SessionService/ListSessions",
    { user, timelines: timeline ? [timeline] : [], limit: mostSessions }, signal), [user, timeline], liveMillis);
  return (
    <>
      <Form
        fields={{ user: { label: "User" }, timeline: { label: "Follows timeline" } }} values={params} button="List"
        send={(values) => go("devices", values)}
      />
      <Show of={listed}>
        {(all) => (
          <>
            <Gateways of={all} />
            {chosen && <Positions of={chosen} />}
            <Section title="Sessions" tools={<Toggle on={slowOnly} set={setSlowOnly}>Slow ones only</Toggle>}>
              {all.truncated && <Note tone="warn">These are {mostSessions} of more. Name a user or a timeline.</Note>}
              <Table name="Sessions" rows={all.sessions.filter((s) => !slowOnly || isSlow(s))} id={nameOf} columns={{
                User: (s) => s.user,
                Device: (s) => s.device,
                Gateway: (s) => `${s.gateway}, by ${s.transport}`,
                App: (s) => s.app_version,
                Age: (s) => duration(Number(s.age_millis) / 1000),
                Unsent: (s) => <>{bytes(s.unsent_bytes)} {isSlow(s) && <Badge tone="warn">slow</Badge>}</>,
                Actions: (s) => (
                  <div class="row">
                    <button aria-label={`Position of ${nameOf(s)}`} onClick={() => choose(s)}>Position</button>
                    <Close of={s} />
                  </div>
                ),
              }} />
            </Section>
          </>
        )}
      </Show>
    </>
  );
}
