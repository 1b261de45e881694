import { useState } from "preact/hooks";
import { Act, type Action } from "../action.js";
import { hookAlerts } from "../alerts.js";
import { call } from "../client.js";
import { Reveal, textOf } from "../content.js";
import { command, count, duration, plural } from "../format.js";
import { hooksPrefix, listHooks, type Hook } from "../hooks.js";
import { liveMillis, useLoad } from "../load.js";
import { allows } from "../participation.js";
import { href, type Params } from "../route.js";
import {
  Badge, Facts, Note, pageSize, RunbookLink, Section, Show, Table, Time, TimelineLink, type Tone,
} from "../ui.js";

const tones: Record<Hook["status"], Tone> = { active: "good", failing: "bad", stopped: "warn", silent: "bad" };

const refusedOf = (hook: Hook) => `${hooksPrefix}${hook.name}/refused`;

const resending = (hook: Hook): Action => ({
  title: "Send them again",
  effect: "The hook's server posts the refused events again, after newer ones of their timelines. " +
    "Those that the endpoint still refuses are kept.",
  command: () => command("hooks", "resend", hook.name),
  async run(signal) {
    const refused = { timeline: refusedOf(hook), without_content: true };
    const set = { resend: (await call("TimelineService/GetTimeline", refused, signal)).timeline!.last_seq_id };
    await call("TimelineService/UpdateTimeline", { timeline: hooksPrefix + hook.name, set }, signal);
    return `The server of ${hook.name} is asked to send them.`;
  },
});

function Refused({ hook }: { hook: Hook }) {
  const [shown, show] = useState(false);
  const [own, timeline] = [hooksPrefix + hook.name, refusedOf(hook)];
  const can = useLoad((signal) => call("AccessService/Can", { timeline: own }, signal)).data;
  const request = { timeline, newest: true, limit: pageSize, without_content: !shown };
  const page = useLoad((signal) => call("TimelineService/Read", request, signal), [shown], liveMillis);
  const masked = <span class="soft">masked</span>;
  const tools = (
    <>
      <Reveal verb="read" timeline={timeline} on={shown} set={show} />
      {can && allows(can, "recipients") && <Act {...resending(hook)} />}
    </>
  );
  return (
    <Section title="Refused events" tools={tools}>
      <Show of={page}>
        {({ messages }) => (
          <Table name="Refused events" rows={messages.toReversed()} id={(m) => m.seq_id} columns={{
            Refused: (m) => <Time of={m.server_time} millis />,
            Type: (m) => m.type,
            Answer: (m) => (shown ? <div class="payload">{m.attributes.answer}</div> : masked),
            Event: (m) => (shown ? <code class="payload">{textOf(m.payload)}</code> : masked),
          }} />
        )}
      </Show>
      {hook.refused > pageSize && <p class="soft">The older ones are in <TimelineLink id={timeline} />.</p>}
    </Section>
  );
}

function Details({ hook }: { hook: Hook }) {
  return (
    <>
      <Section title={`The hook ${hook.name}`}>
        {hookAlerts(hook).map((alert) => (
          <Note tone={alert.severity === "critical" ? "bad" : "warn"}>
            {alert.summary} <RunbookLink alert={alert.name} />
          </Note>
        ))}
        {hook.blocked.map((event) => (
          <Note tone="warn">
            The endpoint keeps failing on an event of the type {event.type}
            {event.timeline && <> in <TimelineLink id={event.timeline} /></>}.
            {event.held ? " Only its timeline waits." : " Its whole stream waits."} To give it up,
            run <code>{command("hooks", "skip", hook.name, event.id)}</code>.
          </Note>
        ))}
        <Facts of={{
          Endpoint: hook.endpoint,
          Events: hook.events.join(", "),
          Timelines: hook.prefix ? `beginning with ${hook.prefix}` : "all",
          Server: hook.server,
          "Last report": <Time of={hook.reportedAt} />,
          Gaps: hook.gaps > 0 && <>{count(hook.gaps)}, the last at <Time of={hook.lastGapAt} /></>,
        }} />
      </Section>
      {hook.refused > 0 && <Refused hook={hook} />}
    </>
  );
}

function List({ hooks }: { hooks: Hook[] }) {
  return (
    <Table name="Hooks" rows={hooks} id={(h) => h.name} empty="No hook that you may see has run." columns={{
      Hook: (h) => <a href={href("hooks", { name: h.name })}>{h.name}</a>,
      State: (h) => <Badge tone={tones[h.status]}>{h.status}</Badge>,
      Lag: (h) => duration(h.lag),
      Refused: (h) => (h.refused ? <Badge tone="warn">{plural(h.refused, "event")}</Badge> : "none"),
      "Last error": (h) => !h.lastError ? "none"
        : <><div class="payload">{h.lastError}</div><small class="soft"><Time of={h.lastErrorAt} /></small></>,
    }} />
  );
}

export function Hooks({ params: { name } }: { params: Params }) {
  return (
    <Show of={useLoad(listHooks, [], liveMillis)}>
      {({ hooks, more }) => {
        const chosen = name ? hooks.find((hook) => hook.name === name) : hooks[0];
        return (
          <>
            <Section title="All hooks">
              <List hooks={hooks} />
              {more && <Note tone="warn">There may be more: see <code>{command("hooks", "status")}</code>.</Note>}
              <small class="soft">
                The lag is the age of the oldest change that the endpoint may lack. The last error stays after a
                recovery. A hook is silent if no server has reported within its lease.
              </small>
            </Section>
            {chosen && <Details key={chosen.name} hook={chosen} />}
            {name && !chosen && <Note tone="warn">There is no hook {name} that you may see.</Note>}
          </>
        );
      }}
    </Show>
  );
}
