// What a message says. Pages ask the nodes for it only when somebody who may read it presses Show payloads.

import { fromBase64, sizeOf } from "@sdk/encoding.js";
import type { Message } from "./api.js";
import { call } from "./client.js";
import { bytes, hex } from "./format.js";
import { useLoad } from "./load.js";
import { Badge, MessageLink, Toggle } from "./ui.js";

const mostShown = 2000;

/** Reveal is offered to a caller who has the verb on the timeline, or else on the whole cluster. */
export function Reveal(p: { verb: string; timeline?: string; on: boolean; set: (on: boolean) => void }) {
  const { data: can } = useLoad((signal) => call("AccessService/Can", { timeline: p.timeline }, signal), [p.timeline]);
  if (p.on || can?.verbs.includes(p.verb)) return <Toggle on={p.on} set={p.set}>Show payloads</Toggle>;
  return can ? <span class="soft">Payloads need the verb {p.verb}.</span> : null;
}

/** Returns a payload as text, or in hex if it is no UTF-8. */
export function textOf(payload: string): string {
  let text: string;
  try {
    text = new TextDecoder("utf-8", { fatal: true }).decode(fromBase64(payload));
  } catch {
    text = "0x" + hex(payload);
  }
  return text.length > mostShown ? `${text.slice(0, mostShown)}… (${bytes(sizeOf(payload))})` : text;
}

export const pairs = (attributes: Record<string, string>) =>
  Object.entries(attributes).map(([key, value]) => `${key}=${value}`).join("\n");

/** Says what an entry is besides a plain message, and so why it may have no content. */
function History({ of: { timeline, source, revision, revises } }: { of: Message }) {
  const fate = revises?.compacted ? "compacted" : revises?.superseded ? "superseded" : revises?.gone && "trimmed";
  return (
    <>
      {source && (
        <div>
          {source.gone ? `From ${source.timeline} #${source.seq_id}, which was trimmed or deleted` : (
            <>From <MessageLink timeline={source.timeline} seq={source.seq_id}>
              {source.timeline} #{source.seq_id}
            </MessageLink></>
          )}
        </div>
      )}
      {revises && !revises.compacted && (
        <div>
          {revises.redacted ? "Redacts " : "Edits "}
          <MessageLink timeline={source?.timeline ?? timeline} seq={revises.seq_id} />
        </div>
      )}
      {fate && <Badge>{fate}</Badge>}
      {revision && <Badge tone="warn">{revision.redacted ? "redacted" : `revision ${revision.revision}`}</Badge>}
    </>
  );
}

const isEmptied = ({ source, revision, revises }: Message) =>
  source?.gone || revision?.redacted || revises?.redacted || revises?.superseded || revises?.gone;

export const Content = ({ of, shown }: { of: Message; shown: boolean }) => (
  <>
    <History of={of} />
    {shown
      ? <><div class="payload">{textOf(of.payload)}</div><div class="payload soft">{pairs(of.attributes)}</div></>
      : !isEmptied(of) && <div class="soft">masked</div>}
  </>
);
