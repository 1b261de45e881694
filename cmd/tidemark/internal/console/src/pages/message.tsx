import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { useVerb } from "../action.js";
import type { ExplainedUser, ExplainResponse, Message as Entry, Participant } from "../api.js";
import { call, settings } from "../client.js";
import { Content, Reveal } from "../content.js";
import { parsed, seqText } from "../fields.js";
import { command, count, hex } from "../format.js";
import { useAnswer, useLoad } from "../load.js";
import { go, href, type Params } from "../route.js";
import { Badge, Facts, Form, MessageLink, Note, pageSize, Section, Show, Table, Time, TimelineLink } from "../ui.js";
import { useParticipants } from "./participants.js";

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

function reachText({ reach, first_seq_id }: ExplainedUser): string {
  const texts: Record<string, string> = {
    REACH_NEVER_TOOK_PART: "is no participant, and no removal is on record",
    REACH_REMOVED: "was removed",
    REACH_JOINED_LATER: `joined later, at #${count(first_seq_id)}`,
    REACH_MARKED_AT_JOIN: "got it as history from before the join",
    REACH_CLEARED: "has cleared it",
    REACH_NOT_FETCHED: "has not fetched it from the timeline. To see the inbox, you need inspect on it",
    REACH_NOT_IN_INBOX: "did not get it in the inbox, and no device has fetched it",
    REACH_IN_INBOX: "got it in the inbox, but no device has fetched it",
    REACH_DELIVERED: "has it on a device",
    REACH_READ: "has read it",
  };
  return texts[reach] ?? reach;
}

/** Returns the user of a reader, which may name a device too. */
const userOf = (reader: string) => reader.split("#")[0]!;

/** Everybody lists the participants, with what the answer says of each. A link asks about one of them in full. */
function Everybody({ of: e }: { of: ExplainResponse }) {
  const { timeline, seq_id } = e.message!;
  const { page, buttons } = useParticipants({ timeline });
  function stateOf({ user, first_seq_id }: Participant) {
    if (BigInt(seq_id) < BigInt(first_seq_id)) return <Badge>joined later, at #{count(first_seq_id)}</Badge>;
    if (userOf(e.message!.sender) === user) return <Badge>sent it</Badge>;
    const cursor = e.cursors.find(({ reader }) => userOf(reader) === user);
    if (cursor) return <Badge tone="good">{BigInt(cursor.read_seq_id) < BigInt(seq_id) ? "stored" : "read"}</Badge>;
    return e.cursors.length < Number(e.delivered_count) ? "not listed" : <Badge tone="warn">no receipt</Badge>;
  }
  if (page.data?.participants.length === 0 && !buttons) return null;
  return (
    <Section title="Participants">
      <Show of={page}>
        {({ participants }) => (
          <Table name="Participants" rows={participants} id={(p) => p.user} empty="Nobody." columns={{
            User: (p) => p.user,
            Message: stateOf,
            Details: ({ user }) => (
              <a href={href("message", { timeline, seq: seq_id, user })} aria-label={`Ask about ${user}`}
                onClick={() => scrollTo(0, 0)}>Ask</a>
            ),
          }} />
        )}
      </Show>
      {buttons}
    </Section>
  );
}

function Revealed({ of: { timeline, seq_id } }: { of: Entry }) {
  return (
    <Show of={useLoad((signal) => call("TimelineService/Get", { timeline, seq_id }, signal))}>
      {({ message }) => <><Content of={message!} shown /><small>Digest <code>{hex(message!.digest)}</code></small></>}
    </Show>
  );
}

/** Spans have the log index as an attribute. The cluster keeps no trace id, and most appends are not sampled. */
function Trace({ of: { log_index, message } }: { of: ExplainResponse }) {
  const [millis, attribute] = [Date.parse(message!.server_time!), <code>tidemark.log_index={log_index}</code>];
  const url = settings.trace_url.replaceAll("{log_index}", log_index)
    .replaceAll("{from}", String(millis - 60_000)).replaceAll("{to}", String(millis + 60_000));
  return <>If it was traced: {url ? <a href={url} target="_blank" rel="noreferrer">{attribute}</a> : attribute}</>;
}

const fields = {
  timeline: { label: "Timeline", required: true },
  seq: { label: "SeqId", api: "seq_id", parse: seqText, excludes: "id" },
  id: { label: "or message id", api: "message_id", excludes: "seq" },
  user: { label: "For the user", parse: userOf },
};

function Explained({ params }: { params: Params }) {
  const [[shown, setShown], { timeline, user }] = [useState(false), parsed(fields, params, true)];
  // This page is not live, because Explain reads all cursors and asks every member and gateway.
  const explained = useAnswer(fields, params, async (signal, { seq, id }) => {
    if (!id && !Number(seq)) throw new Error("Give a SeqId from 1 on, or a message id");
    return call("TimelineService/Explain",
      { timeline, seq_id: seq, message_id: id, user, max_items: pageSize, without_content: true }, signal);
  });
  return (
    <Show of={explained}>
      {(e) => {
        const m = e.message!;
        const revision = m.revision && m.revision.seq_id !== "0" ? m.revision : undefined;
        return (
          <>
            <Section title="Its way" tools={<button onClick={() => go("message", params)}>Ask again</button>}>
              {e.user && <Note><strong>{user}</strong> {reachText(e.user)}.</Note>}
              <Way of={e} />
              {e.truncated && <Note>All are counted, but at most {pageSize} inboxes and readers are named.</Note>}
              <small class="soft">Stored and read go by the cursors of this timeline. An inbox has its own.</small>
            </Section>
            <Section title="The message" tools={<Reveal verb="read" timeline={timeline} on={shown} set={setShown} />}>
              <Facts of={{
                Timeline: <TimelineLink id={m.timeline} />, SeqId: m.seq_id, "Message id": m.message_id,
                Sender: m.sender, Type: m.type,
                Content: shown ? <Revealed of={m} /> : <Content of={m} shown={false} />,
                "Client time": m.client_time && <Time of={m.client_time} millis />,
                "Server time": <Time of={m.server_time} millis />,
                "Last revision": revision && (
                  <>
                    <MessageLink timeline={m.source?.timeline ?? m.timeline} seq={revision.seq_id} />
                    , <Time of={revision.time} />
                  </>
                ),
                Trace: e.log_index !== "0" && <Trace of={e} />,
                Command: <code>{command("explain", m.timeline, "--seq", m.seq_id, user && `--user=${user}`)}</code>,
              }} />
            </Section>
            {!m.source && <Everybody of={e} />}
          </>
        );
      }}
    </Show>
  );
}

export const Message = ({ params }: { params: Params }) => (
  <>
    <Form fields={fields} values={params} button="Explain" send={(values) => go("message", values)} />
    {params.timeline ? <Explained key={JSON.stringify(params)} params={params} />
      : <p class="soft">Name a message to see its way from the log to the devices.</p>}
  </>
);
