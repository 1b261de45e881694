// What a message says. Pages ask the nodes for it only when somebody who may read it presses Show payloads.

import { fromBase64, sizeOf } from "@sdk/encoding.js";
import type { Message } from "./api.js";
import { call, localReads } from "./client.js";
import { bytes, hex } from "./format.js";
import { useLoad } from "./load.js";
import { allows } from "./participation.js";
import { Badge, MessageLink, Time, Toggle } from "./ui.js";

const mostShown = 2000;

const goneReasons = "which was trimmed or deleted, or edited after this inbox had left";

/** Reveal is offered to a caller who has the verb on the timeline, or else on the whole cluster. */
export function Reveal(p: { verb: string; timeline?: string; on: boolean; set: (on: boolean) => void }) {
  const { data: can } = useLoad((signal) => call("AccessService/Can", { timeline: p.timeline }, signal), [p.timeline]);
  const offered = can ? allows(can, p.verb) : localReads.on; // Can needs a leader
  if (p.on || offered) return <Toggle on={p.on} set={p.set}>Show payloads</Toggle>;
  return can ? <span class="soft">Payloads need the verb {p.verb}.</span> : null;
}

/** Returns a payload as text, or undefined if it is no UTF-8. */
export function textOf(payload: string): string | undefined {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(fromBase64(payload));
  } catch {
    return undefined;
  }
}

/** Payload shows text as it is. Of other data it shows the size, and the first bytes on request. */
function Payload({ of }: { of: string }) {
  const [text, size] = [textOf(of), bytes(sizeOf(of))];
  const cut = (all: string) => (all.length > mostShown ? `${all.slice(0, mostShown)}… (${size})` : all);
  if (text !== undefined) return <div class="payload">{cut(text)}</div>;
  const digits = hex(of.slice(0, 2 * mostShown));
  return <details><summary>Binary, {size}</summary><pre>{cut(digits.replace(/.{8}/g, "$& "))}</pre></details>;
}

export const pairs = (attributes: Record<string, string>) =>
  Object.entries(attributes).map(([key, value]) => `${key}=${value}`).join("\n");

/** Says what an entry is besides a plain message, and so why it may have no content. */
function History({ of }: { of: Message }) {
  const { timeline, source, revision, revises, silent, withheld, expires_at, thread_seq_id } = of;
  const removal = revision?.expired ? "expired" : "redacted";
  const fate = revises?.compacted ? "compacted" : revises?.superseded ? "superseded" : revises?.gone && "trimmed";
  return (
    <>
      {source && (
        <div>
          {source.gone ? `From ${source.timeline} #${source.seq_id}, ${goneReasons}` : (
            <>From <MessageLink timeline={source.timeline} seq={source.seq_id}>
              {source.timeline} #{source.seq_id}
            </MessageLink></>
          )}
        </div>
      )}
      {revises && !revises.compacted && (
        <div>
          {revises.expired ? "Expiry of " : revises.redacted ? "Redacts " : "Edits "}
          <MessageLink timeline={source?.timeline ?? timeline} seq={revises.seq_id} />
        </div>
      )}
      {!revises && Number(thread_seq_id) > 0 && (
        <div>In the thread of <MessageLink timeline={source?.timeline ?? timeline} seq={thread_seq_id} /></div>
      )}
      {expires_at && !isEmptied(of) && <div>Expires <Time of={expires_at} /></div>}
      {silent && <Badge>silent</Badge>}
      {withheld && <Badge tone="warn">expired</Badge>}
      {fate && <Badge>{fate}</Badge>}
      {revision && <Badge tone="warn">{revision.redacted ? removal : `revision ${revision.revision}`}</Badge>}
    </>
  );
}

const isEmptied = ({ source, revision, revises, withheld }: Message) =>
  withheld || source?.gone || revision?.redacted || revises?.redacted || revises?.superseded || revises?.gone;

export const Content = ({ of, shown }: { of: Message; shown: boolean }) => (
  <>
    <History of={of} />
    {shown
      ? <><Payload of={of.payload} /><div class="payload soft">{pairs(of.attributes)}</div></>
      : !isEmptied(of) && <div class="soft">masked</div>}
  </>
);
