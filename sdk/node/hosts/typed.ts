// It is compiled to CommonJS, and then run. It does not close its client, and must end all the same.

import { Client, type Count, type Draft, newMessageId, type pb, type Revision } from "@tidemark/client";

async function main(): Promise<void> {
  const client = new Client({ endpoints: process.env.TIDEMARK_ENDPOINTS ?? "", timeoutMs: 60_000 });
  const draft: Draft = { timeline: `typed-${newMessageId()}`, payload: "hello" };
  const seqId: string = String((await client.append(draft)).seqId);
  const status: pb.StatusResponse = await client.call("status", {});
  await client.redact({ timeline: draft.timeline, seqId });
  await client.ack({ timeline: draft.timeline, reader: "bob", read: seqId });
  await client.setParticipants(draft.timeline, { add: [{ user: "bob", firstSeqId: seqId }] });
  console.log(`redacted ${seqId} of ${status.members.length} members`);
}

/** The types that a program may have named take no strings. */
export const countOf = (revision: Revision): bigint | number => revision.seqId satisfies Count;

// @ts-expect-error A SeqId is no flag.
export const wrong = (client: Client): unknown => client.redact({ timeline: "conv/1", seqId: true });

void main();
