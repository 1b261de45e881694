// Jest runs the package in a context of its own, whose classes are not those of Node's own modules.

const { createHmac, randomBytes } = require("node:crypto");
const { expect, test } = require("@jest/globals");
const { Client, MessageIdConflictError, newMessageId, WebhookVerifier } = require("@tidemark/client");

test("a client appends, reads, follows and fails", async () => {
  const client = new Client({ endpoints: process.env.TIDEMARK_ENDPOINTS, timeoutMs: 60_000 });
  const timeline = `jest-${newMessageId()}`;
  const sent = await client.append({ timeline, payload: Buffer.from("hello") });
  const message = await client.get(timeline, sent.seqId, { consistency: sent.position });
  expect(JSON.parse(JSON.stringify(message))).toMatchObject({ seqId: "1", messageId: sent.messageId });
  for await (const event of client.tail(new Map([[timeline, "0"]]))) {
    if (event.kind !== "messages") continue;
    expect(event.messages).toEqual([message]);
    break;
  }
  const conflict = client.append({ timeline, payload: "other", messageId: sent.messageId });
  await expect(conflict).rejects.toBeInstanceOf(MessageIdConflictError);
  await client.close();
}, 300_000);

test("a webhook is verified", () => {
  const secret = randomBytes(32);
  const time = String(Math.floor(Date.now() / 1000));
  const signature = createHmac("sha256", secret).update(`1.${time}.{"events":[]}`).digest("base64");
  const headers = { "webhook-id": "1", "webhook-timestamp": time, "webhook-signature": `v1,${signature}` };
  const verifier = new WebhookVerifier(`whsec_${secret.toString("base64")}`);
  expect(verifier.verify(Buffer.from('{"events":[]}'), headers)).toEqual({ events: [] });
});
