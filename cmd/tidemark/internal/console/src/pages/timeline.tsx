import { useState } from "preact/hooks";
import type { ReadRequest, ReadResponse, Timeline as Head } from "../api.js";
import { call, Failure, type Sparse } from "../client.js";
import { Content, pairs, Reveal } from "../content.js";
import { seqText } from "../fields.js";
import { bytes, count, duration, hex, plural } from "../format.js";
import { useAnswer, useLoad } from "../load.js";
import { go, type Params } from "../route.js";
import {
  Facts, Form, MessageLink, Note, pageSize, Section, Show, Table, Time, TimelineLink, Toggle, usePages,
} from "../ui.js";
import { Participants } from "./participants.js";
import { conditions, dryRun, narrowed, policyFor } from "./policies.js";

const tailMillis = 1000;

/**
 * Returns where a page begins. `from` is a SeqId, a time, or else the id of a message. Digits are an id only beyond the
 * last SeqId, or in quotes.
 */
async function startOf({ from: typed, before }: Params, head: Head, signal: AbortSignal): Promise<Sparse<ReadRequest>> {
  const from = typed?.trim();
  if (before) return { before_seq_id: before };
  if (!from) return { newest: true };
  const time = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(from);
  if (time) {
    const [, day, clock = "00:00", zone = "Z"] = time;
    const date = new Date(`${day}T${clock}${zone.replace(" UTC", "Z")}`);
    if (Number.isNaN(date.getTime())) throw new Error(`There is no such time as ${from}`);
    return { from_time: date.toISOString() };
  }
  const seq = /^#?(\d+|\d{1,3}(,\d{3})+)$/.test(from) ? from.replace(/\D/g, "") : undefined;
  if (seq && BigInt(seq) <= BigInt(head.last_seq_id)) return { from_seq_id: seq };
  const request = { timeline: head.timeline, message_id: from.replace(/^"(.+)"$/, "$1"), without_content: true };
  const { message } = await call("TimelineService/Get", request, signal).catch((error) => {
    if (!seq || !(error instanceof Failure) || error.status !== 404) throw error;
    throw new Error(`${head.timeline} ends at #${count(head.last_seq_id)}. Taken as an id, the ${error.message}`);
  });
  return { from_seq_id: message!.seq_id };
}

/** Reads a page. A read before the first retained message is an error, so it moves up to there. */
async function read(params: Params, head: Head, shown: boolean, signal: AbortSignal): Promise<ReadResponse> {
  const start = await startOf(params, head, signal);
  if (start.from_seq_id && BigInt(start.from_seq_id) < BigInt(head.first_seq_id)) start.from_seq_id = head.first_seq_id;
  const request = { timeline: head.timeline, limit: pageSize, max_bytes: 256 << 10, without_content: !shown };
  // The page shows the log, which a backward read has only with digests or without content.
  return call("TimelineService/Read", { ...request, ...start, with_previous_digests: shown }, signal);
}

function Messages({ params, page, head, shown }: { params: Params; page: ReadResponse; head: Head; shown: boolean }) {
  const [first, last, { id }] = [BigInt(page.first_seq_id), BigInt(page.last_seq_id), params];
  const older = first > BigInt(head.first_seq_id);
  const newer = last > 0n && last < BigInt(head.last_seq_id);
  return (
    <>
      <div class="row">
        <button disabled={!params.from && !params.before} onClick={() => go("timeline", { id })}>Newest</button>
        <button disabled={!newer} onClick={() => go("timeline", { id, from: String(last + 1n) })}>Newer</button>
        <button disabled={!older} onClick={() => go("timeline", { id, before: String(first) })}>Older</button>
        <button disabled={!older} onClick={() => go("timeline", { id, from: head.first_seq_id })}>Oldest</button>
      </div>
      <Table name="Messages" rows={page.messages.toReversed()} id={(m) => m.seq_id} columns={{
        SeqId: (m) => <MessageLink timeline={head.timeline} seq={m.seq_id} />,
        Time: (m) => <Time of={m.server_time} millis />,
        Sender: (m) => m.sender,
        Type: (m) => m.type,
        Content: (m) => <Content of={m} shown={shown} />,
      }} />
      {!older && BigInt(head.first_seq_id) > 1n && (
        <Note>
          Everything before #{head.first_seq_id} is gone: it was trimmed, deleted with an earlier timeline of this
          name, or left out of an import. To a participant, what precedes its join is gone too. There are no other gaps
          in a timeline.
        </Note>
      )}
    </>
  );
}

const cursorFields = { read_at_least: { label: "Who has read up to SeqId", parse: seqText } };

function Cursors({ timeline }: { timeline: string }) {
  const [{ values, round }, ask] = useState({ values: {} as Params, round: 0 });
  const { token, buttons } = usePages(round);
  const page = useAnswer(cursorFields, values, (signal, { read_at_least }) => call("TimelineService/ListCursors",
    { timeline, read_at_least, page_size: pageSize, page_token: token }, signal), [round, token]);
  return (
    <Section title="Cursors">
      <Form fields={cursorFields} button="Ask" send={(asked) => ask({ values: asked, round: round + 1 })} />
      <Show of={page}>
        {({ cursors }) => (
          <Table name="Cursors" rows={cursors} empty="Nobody." columns={{
            Reader: (c) => c.reader,
            Delivered: (c) => count(c.delivered_seq_id),
            Read: (c) => count(c.read_seq_id),
            Updated: (c) => <Time of={c.updated_at} />,
          }} />
        )}
      </Show>
      {buttons(page.data?.next_page_token)}
    </Section>
  );
}

function Recipients({ timeline }: { timeline: string }) {
  const { token, buttons } = usePages();
  const page = useLoad((signal) =>
    call("TimelineService/ListRecipients", { timeline, page_size: pageSize, page_token: token }, signal), [token]);
  return (
    <Section title="Recipients">
      <Show of={page}>
        {(set) => (
          <>
            <p>{plural(set.count, "recipient")}, in version {set.version} of the set.</p>
            <div class="row">{set.inboxes.map((id) => <TimelineLink id={id} />)}</div>
          </>
        )}
      </Show>
      {buttons(page.data?.next_page_token)}
    </Section>
  );
}

function Retention({ timeline }: { timeline: string }) {
  const [tried, setTried] = useState(false);
  const retention = useLoad(async (signal) => {
    const { policies } = await call("TimelineService/ListPolicies", {}, signal);
    const policy = policyFor(policies, timeline);
    return { policy, effect: policy && tried ? await dryRun(narrowed(policy, timeline), signal) : "" };
  }, [tried]);
  return (
    <Section title="Retention">
      <Show of={retention}>
        {({ policy, effect }) => !policy ? <p>No policy that you may see applies.</p> : (
          <>
            <Facts of={{ "Policy of": policy.prefix || "all timelines", Conditions: conditions(policy) }} />
            {effect ? <Note>{effect}</Note>
              : <div><button onClick={() => setTried(true)}>What would it trim?</button></div>}
          </>
        )}
      </Show>
    </Section>
  );
}

/** Inboxes and the cluster's own timelines have none. */
const mayHaveParticipants = (timeline: string) => !/^(inbox\/|_)/.test(timeline);

const withSeconds = (text: string, seconds = "") => /^[1-9]\d*$/.test(seconds) && `${text} ${duration(seconds)}`;

const placeOf = (head: Head) => [head.first_seq_id, head.last_seq_id, head.count].join();

export function Timeline({ params }: { params: Params }) {
  const { id: timeline = "", from, before } = params;
  const [[shown, setShown], [live, setLive]] = [useState(false), useState(false)];
  // The tail asks for the head, and reads when that has moved. It costs the same however fast the timeline grows.
  const loaded = useLoad<{ head: Head; page: ReadResponse }>(async (signal, last) => {
    const head = (await call("TimelineService/GetTimeline", { timeline, without_content: !shown }, signal)).timeline!;
    const same = last && placeOf(last.head) === placeOf(head);
    return { head, page: same ? last.page : await read(params, head, shown, signal) };
  }, [from, before, shown], live && !from && !before ? tailMillis : 0);
  const head = loaded.data?.head;
  const tail = (on: boolean) => (setLive(on), go("timeline", { id: timeline }));
  const tools = (
    <>
      <Toggle on={live && !from && !before} set={tail}>Live</Toggle>
      <Reveal verb="read" timeline={timeline} on={shown} set={setShown} />
    </>
  );
  return (
    <>
      <Section title="Messages" tools={tools}>
        <Form
          fields={{ from: { label: "From SeqId, time or message id", hint: '#7, 2026-12-24 18:00, or "id"' } }}
          values={{ from }} button="Go" send={(values) => go("timeline", { id: timeline, ...values })}
        />
        <Show of={loaded}>{(data) => <Messages params={params} shown={shown} {...data} />}</Show>
      </Section>
      {mayHaveParticipants(timeline) && <Participants timeline={timeline} />}
      <div class="columns">
        {head && (
          <Section title="Head">
            <Facts of={{
              Holds: `${plural(head.count, "message")}, ${bytes(head.bytes)}`,
              SeqIds: `${count(head.first_seq_id)} to ${count(head.last_seq_id)}`,
              Created: <Time of={head.created_at} />,
              Timer: withSeconds("new messages disappear after", head.attributes["tidemark.timer"]),
              Lifetime: withSeconds("all messages are deleted after", head.attributes["tidemark.lifetime"]),
              Digest: shown && <code>{hex(head.digest)}</code>,
              Attributes: pairs(head.attributes) && <span class="payload">{pairs(head.attributes)}</span>,
            }} />
          </Section>
        )}
        <Retention timeline={timeline} />
        <Cursors timeline={timeline} />
        <Recipients timeline={timeline} />
      </div>
    </>
  );
}
