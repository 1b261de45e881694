import { useState } from "preact/hooks";
import type { Change, ChangesRequest, ChangesResponse, Participant } from "../api.js";
import { post, type Sparse } from "../client.js";
import { Content, Reveal } from "../content.js";
import { count } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { roleName } from "../participation.js";
import { go, type Params } from "../route.js";
import {
  Form, MessageLink, Note, pageSize, Section, Show, Table, Time, TimelineLink, Toggle, usePages,
} from "../ui.js";
import { UserLink } from "./participants.js";

const fateOf = ({ role, first_seq_id }: Participant) => role === "PARTICIPANT_ROLE_UNSPECIFIED"
  ? "was removed" : `is a ${roleName(role)}, and sees from #${count(first_seq_id)}`;

function whatOf({ timeline, appended, participant, gone_seq_id, trimmed_first_seq_id, deleted_last_seq_id }: Change) {
  if (participant) return <><UserLink user={participant.user} /> {fateOf(participant)}</>;
  if (appended) return <>appended <MessageLink timeline={timeline} seq={appended.seq_id} /></>;
  if (gone_seq_id) return `appended #${gone_seq_id}, which is gone`;
  return trimmed_first_seq_id ? `trimmed before #${trimmed_first_seq_id}` : `deleted up to #${deleted_last_seq_id}`;
}

interface Feed {
  changes: Change[];
  position: string;
  /** The feed has more than was asked for. */
  more: boolean;
}

type Asked = Sparse<ChangesRequest>;

const ask = (asked: Asked, signal: AbortSignal) =>
  post<ChangesResponse>("/v1/changes", { ...asked, with_participants: true }, signal);

/** Keeps the newest changes. It skips ahead if the feed is faster than the page, so a busy cluster costs no more. */
async function follow(asked: Asked, signal: AbortSignal, last?: Feed): Promise<Feed> {
  const start = last && !last.more ? { position: last.position } : { now: true };
  const page = await ask({ ...asked, ...start }, signal);
  const changes = [...page.changes.toReversed(), ...(last?.changes ?? [])].slice(0, pageSize);
  return { changes, position: page.position, more: "position" in start && !page.caught_up };
}

async function browse(asked: Asked, position: string, signal: AbortSignal): Promise<Feed> {
  const page = await ask({ ...asked, position: position || undefined }, signal);
  const [changes, cut] = [page.changes.slice(0, pageSize), page.changes.length > pageSize];
  const end = cut ? changes.at(-1)!.position : page.position;
  return { changes, position: end, more: cut || !page.caught_up };
}

export function Changes({ params: { prefix } }: { params: Params }) {
  const [[live, setLive], [shown, setShown]] = [useState(true), useState(false)];
  const { token, buttons } = usePages(prefix, live);
  const asked = { prefix, without_content: !shown };
  const feed = useLoad<Feed>((signal, last) => (live ? follow(asked, signal, last) : browse(asked, token, signal)),
    [asked, live, token], live ? liveMillis : 0);
  const tools = (
    <>
      <Toggle on={live} set={setLive}>Live</Toggle>
      <Reveal verb="changes" timeline={prefix} on={shown} set={setShown} />
    </>
  );
  return (
    <>
      <Form fields={{ prefix: { label: "Prefix" } }} values={{ prefix }} button="List" send={(v) => go("changes", v)} />
      <Section title={live ? "From now on, newest first" : "From the oldest that is kept"} tools={tools}>
        <Show of={feed}>
          {({ changes, more }) => (
            <>
              {live && more && <Note tone="warn">Changes come faster than this page takes them. It skips some.</Note>}
              <Table name="Changes" rows={changes} id={(c) => c.position} empty="No change yet." columns={{
                Timeline: (c) => <TimelineLink id={c.timeline} />,
                Change: whatOf,
                Time: (c) => (c.appended ?? c.changed_at)
                  && <Time of={c.appended?.server_time ?? c.changed_at} millis />,
                Sender: (c) => c.appended?.sender ?? c.actor,
                Content: (c) => c.appended && <Content of={c.appended} shown={shown} />,
              }} />
            </>
          )}
        </Show>
        {!live && buttons(feed.data?.more ? feed.data.position : undefined)}
      </Section>
    </>
  );
}
