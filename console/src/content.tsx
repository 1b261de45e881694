// What a message says. It is masked until somebody asks for it, so that a shared screen shows no private text.

import { fromBase64, sizeOf } from "@sdk/encoding.js";
import type { Message } from "./api.js";
import { bytes, hex } from "./format.js";
import { Badge, MessageLink, Toggle } from "./ui.js";

const mostShown = 2000;

export const Reveal = (p: { on: boolean; set: (on: boolean) => void }) => <Toggle {...p}>Show payloads</Toggle>;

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

export const Content = ({ of, shown }: { of: Message; shown: boolean }) => (
  <>
    <History of={of} />
    {shown
      ? <><div class="payload">{textOf(of.payload)}</div><div class="payload soft">{pairs(of.attributes)}</div></>
      : of.payload && <div class="soft">masked, {bytes(sizeOf(of.payload))}</div>}
  </>
);
