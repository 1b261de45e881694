import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { useVerb } from "../action.js";
import type { ExplainResponse } from "../api.js";
import { call } from "../client.js";
import { Content, Reveal } from "../content.js";
import { command, count, hex } from "../format.js";
import { useLoad } from "../load.js";
import { go, type Params } from "../route.js";
import { Badge, Facts, Form, MessageLink, Note, pageSize, Section, Show, Time, TimelineLink } from "../ui.js";

/** Station is one stop on the way. Its colour repeats what its figure says. */
function Station(p: { name: string; has: string | number; of?: string | number; figure?: string; children: Children }) {
  const reached = !Number(p.has) ? "" : Number(p.has) < Number(p.of ?? 0) ? "partly" : "reached";
  return (
    <li class={reached}>
      <h3>{p.name}</h3>
      <strong>{p.figure ?? count(p.has) + (p.of === undefined ? "" : ` of ${count(p.of)}`)}</strong>
      <ul>{p.children}</ul>
    </li>
  );
}

function Way({ of: e }: { of: ExplainResponse }) {
  const [m, audits] = [e.message!, useVerb("audit")];
  const readers = (read: boolean) => e.cursors
    .filter((c) => !read || BigInt(c.read_seq_id) >= BigInt(m.seq_id)).map((c) => <li>{c.reader}</li>);
  return (
    <ol class="way">
      <Station name="Log entry" has={1} figure={e.log_index === "0" ? "not known" : count(e.log_index)}>
        <li>committed</li>
      </Station>
      <Station name="Replicas" has={e.replicas.filter((r) => r.has_message).length} of={e.replicas.length}>
        {e.replicas.map((r) => (
          <li>
            {r.node_id} <Badge tone={r.has_message ? "good" : r.reachable ? "warn" : "bad"}>
              {r.has_message ? "has it" : r.reachable ? "behind" : "unreachable"}
            </Badge>
          </li>
        ))}
      </Station>
      <Station name="Inboxes" has={e.inbox_count}>
        {e.inboxes.map(({ inbox, seq_id, gone }) => (
          <li>
            {gone ? `${inbox}, trimmed` : <MessageLink timeline={inbox} seq={seq_id}>{inbox} #{seq_id}</MessageLink>}
          </li>
        ))}
      </Station>
      <Station name="Pushed to" has={e.pushed_to.length} figure={audits ? undefined : "not known"}>
        {e.pushed_to.map((s) => <li>{s.user}#{s.device} <span class="soft">at {s.gateway}</span></li>)}
        <li class="soft">{audits ? "of the sessions that are open" : "needs the verb audit"}</li>
      </Station>
      <Station name="Stored by" has={e.delivered_count} of={e.cursor_count}>{readers(false)}</Station>
      <Station name="Read by" has={e.read_count} of={e.cursor_count}>{readers(true)}</Station>
    </ol>
  );
}

function Explained({ timeline, seq, id }: Params) {
  const [[shown, setShown], [asked, setAsked]] = [useState(false), useState(0)];
  // This page is not live, because Explain reads all cursors and asks every member and gateway.
  const explained = useLoad((signal) =>
    call("TimelineService/Explain", { timeline, seq_id: seq, message_id: id, max_items: pageSize }, signal),
  [timeline, seq, id, asked]);
  return (
    <Show of={explained}>
      {(e) => {
        const m = e.message!;
        const revision = m.revision && m.revision.seq_id !== "0" ? m.revision : undefined;
        return (
          <>
            <Section title="Its way" tools={<button onClick={() => setAsked(asked + 1)}>Ask again</button>}>
              <Way of={e} />
              {e.truncated && <Note>All are counted, but at most {pageSize} inboxes and readers are named.</Note>}
              <small class="soft">Stored and read go by the cursors of this timeline. An inbox has its own.</small>
            </Section>
            <Section title="The message" tools={<Reveal on={shown} set={setShown} />}>
              <Facts of={{
                Timeline: <TimelineLink id={m.timeline} />, SeqId: m.seq_id, "Message id": m.message_id,
                Sender: m.sender, Type: m.type, Content: <Content of={m} shown={shown} />,
                "Client time": m.client_time && <Time of={m.client_time} />,
                "Server time": <Time of={m.server_time} />,
                "Last revision": revision && (
                  <>
                    <MessageLink timeline={m.source?.timeline ?? m.timeline} seq={revision.seq_id} />
                    , <Time of={revision.time} />
                  </>
                ),
                Digest: <code>{hex(m.digest)}</code>,
                Trace: e.log_index !== "0" && <>If it was traced: <code>tidemark.log_index={e.log_index}</code></>,
                Command: <code>{command("explain", m.timeline, "--seq", m.seq_id)}</code>,
              }} />
            </Section>
          </>
        );
      }}
    </Show>
  );
}

export const Message = ({ params }: { params: Params }) => (
  <>
    <Form
      fields={{
        timeline: { label: "Timeline", required: true }, seq: { label: "SeqId" }, id: { label: "or message id" },
      }}
      values={params} button="Explain" send={(values) => go("message", values)}
    />
    {params.timeline ? <Explained key={JSON.stringify(params)} {...params} />
      : <p class="soft">Name a message to see its way from the log to the devices.</p>}
  </>
);
