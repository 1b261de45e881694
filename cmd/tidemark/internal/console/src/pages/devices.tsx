import { useRef, useState } from "preact/hooks";
import { Act } from "../action.js";
import type { ListSessionsResponse, Session } from "../api.js";
import { call, ignoring } from "../client.js";
import { bytes, command, count, duration } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { go, type Params } from "../route.js";
import { Badge, Form, pageSize, Section, Show, Table, TimelineLink, Toggle, usePages } from "../ui.js";
import { Gateways } from "./gateways.js";

const nameOf = (s: Session) => `${s.user}#${s.device}`;

/** Positions asks once for the session, and then for the heads of its timelines, of which it names at most 16. */
function Positions({ of }: { of: Session }) {
  const positions = useLoad(async (signal) => {
    const { sessions } = await call("SessionService/ListSessions", { user: of.user, limit: 1000 }, signal);
    const subscriptions = sessions.find((s) => s.device === of.device)?.subscriptions ?? [];
    return Promise.all(subscriptions.map(async (pushed) => {
      const got = await call("TimelineService/GetTimeline", { timeline: pushed.timeline, without_content: true },
        signal).catch(ignoring(403, 404));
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
            Head: (p) => (p.head ? count(p.head) : "empty, or not yours to see"),
            Behind: (p) => p.head && count(BigInt(p.head) - BigInt(p.last_seq_id)),
          }} />
        )}
      </Show>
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
  const { token, buttons } = usePages(user, timeline, slowOnly);
  const request = {
    user, timelines: timeline ? [timeline] : [], slow_only: slowOnly, limit: pageSize, with_figures: true,
    ...JSON.parse(token || "{}"),
  };
  const listed = useLoad((signal) => call("SessionService/ListSessions", request, signal), [request], liveMillis);
  const last = listed.data?.truncated ? listed.data.sessions.at(-1) : undefined;
  // The gateways stay in view, and keep their history, while another page of sessions is loaded.
  const latest = useRef<ListSessionsResponse>(undefined);
  latest.current = listed.data ?? latest.current;
  return (
    <>
      {latest.current && <Gateways of={latest.current} />}
      {chosen && <Positions of={chosen} />}
      <Section title="Sessions" tools={<Toggle on={slowOnly} set={setSlowOnly}>Slow ones only</Toggle>}>
        <Form
          fields={{ user: { label: "User" }, timeline: { label: "Follows timeline" } }} values={params} button="List"
          send={(values) => go("devices", values)}
        />
        <Show of={listed}>
          {({ sessions }) => (
            <Table name="Sessions" rows={sessions} id={nameOf} columns={{
              User: (s) => s.user,
              Device: (s) => s.device,
              Gateway: (s) => `${s.gateway}, by ${s.transport}`,
              App: (s) => s.app_version,
              Age: (s) => duration(Number(s.age_millis) / 1000),
              Unsent: (s) => <>{bytes(s.unsent_bytes)} {s.slow && <Badge tone="warn">slow</Badge>}</>,
              Actions: (s) => (
                <div class="row">
                  <button aria-label={`Position of ${nameOf(s)}`} onClick={() => choose(s)}>Position</button>
                  <Close of={s} />
                </div>
              ),
            }} />
          )}
        </Show>
        {buttons(last && JSON.stringify({ after_user: last.user, after_device: last.device }))}
      </Section>
    </>
  );
}
