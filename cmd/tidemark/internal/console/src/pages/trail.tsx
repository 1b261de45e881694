import { follows, initialDigest } from "@sdk/digest.js";
import { useState } from "preact/hooks";
import type { Message, ReadResponse } from "../api.js";
import { call, ignoring } from "../client.js";
import { textOf } from "../content.js";
import { count, hex } from "../format.js";
import { pause, useLoad } from "../load.js";
import { Badge, Note, pageSize, Section, Show, Table, Time, usePages } from "../ui.js";

const timeline = "_audit/admin";

/** Reads the acts before a SeqId, or the newest. A cluster without certificates has none. */
export const readTrail = async (before: string, limit: number, signal: AbortSignal) =>
  (await call("TimelineService/Read", { timeline, limit, ...(before ? { before_seq_id: before } : { newest: true }) },
    signal).catch(ignoring(404))) ?? null;

export const noTrail = <p class="soft">There is no audit trail. Only a cluster with certificates keeps one.</p>;

/** Returns the payload of an act without the outcome at its end. */
export function detailOf(m: Message): string {
  const [text, outcome] = [textOf(m.payload) ?? "", `: ${m.attributes.outcome}`];
  return text.endsWith(outcome) ? text.slice(0, -outcome.length) : text;
}

export const actColumns = {
  SeqId: (m: Message) => m.seq_id,
  Time: (m: Message) => <Time of={m.server_time} millis />,
  Who: (m: Message) => <>{m.sender}<br /><small class="soft">{m.attributes.how} {m.attributes.from}</small></>,
  Act: (m: Message) => m.type,
  Outcome: ({ attributes: { outcome } }: Message) =>
    <Badge tone={outcome === "done" ? "good" : outcome === "begun" ? "" : "warn"}>{outcome}</Badge>,
  Detail: detailOf,
};

/** Returns the last digest of a page. It throws at the first entry that does not follow the one before. */
async function verify(previous: string, page: ReadResponse): Promise<string> {
  if (!isSecureContext) throw new Error("Not verified: the browser computes hashes only with https, or on localhost");
  for (const m of page.messages) {
    // Nobody can revise the trail, and the digest of a revised entry would not cover what is shown.
    if (m.revision || m.revises || m.source || !(await follows(previous, m))) {
      throw new Error(`The digest chain is broken at #${m.seq_id}`);
    }
    previous = m.digest;
  }
  return previous;
}

/** Whole verifies all that is retained, up to the head as it was at the start. */
function Whole() {
  const [progress, setProgress] = useState("");
  const verified = useLoad(async (signal) => {
    const head = (await call("TimelineService/GetTimeline", { timeline }, signal)).timeline!;
    let digest = head.first_seq_id === "1" ? await initialDigest(timeline) : head.trimmed_digest;
    for (let next = Number(head.first_seq_id), last = Number(head.last_seq_id); next <= last; ) {
      const limit = Math.min(1000, last - next + 1);
      const page = await call("TimelineService/Read", { timeline, from_seq_id: String(next), limit }, signal);
      digest = await verify(digest, page);
      next += page.messages.length || limit;
      setProgress(`Verified up to ${count(next - 1)} of ${count(last)}.`);
      await pause(next <= last ? 500 : 0, signal);
    }
    if (digest !== head.digest) throw new Error("The digest chain does not end at the head");
    return head;
  });
  return (
    <>
      {!verified.data && !verified.error && <p class="soft">{progress}</p>}
      <Show of={verified}>
        {(head) => (
          <Note tone="good">
            The whole chain is intact, from #{head.first_seq_id} to #{head.last_seq_id}. It ends
            with <code>{hex(head.digest)}</code>. Keep that elsewhere: whoever rewrites all disks can rewrite the chain.
          </Note>
        )}
      </Show>
    </>
  );
}

export function Trail() {
  const [runs, setRuns] = useState(0);
  const { token, buttons } = usePages();
  const loaded = useLoad(async (signal) => {
    const page = await readTrail(token, pageSize, signal);
    if (!page) return null;
    return { ...page, broken: await verify(page.previous_digest, page).then(() => "", (e: Error) => e.message) };
  }, [token]);
  const tools = loaded.data && <button onClick={() => setRuns(runs + 1)}>Verify the whole trail</button>;
  return (
    <Section title="Administrative acts" tools={tools}>
      {runs > 0 && <Whole key={runs} />}
      <Show of={loaded}>
        {(page) => !page ? noTrail : (
          <>
            {page.broken ? <Note tone="bad">{page.broken}.</Note>
              : <Note tone="good">This browser has verified the digests of the entries on this page.</Note>}
            <Table name="Acts" rows={page.messages.toReversed()} columns={actColumns} />
          </>
        )}
      </Show>
      {buttons(loaded.data?.has_more ? loaded.data.first_seq_id : undefined)}
    </Section>
  );
}
