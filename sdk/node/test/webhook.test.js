import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { InvalidArgumentError, WebhookError, WebhookVerifier } from "../dist/index.js";

const [old, next, other] = ["o", "n", "x"].map((fill) => Buffer.alloc(32, fill));
const line = (key) => `whsec_${key.toString("base64")}\r\n\r\n`;
const verifier = new WebhookVerifier(`\ufeff# rotated\r\n${line(old)}${line(next)}`);
const body = Buffer.from('{"hook":"push","events":[{"body":"héllo"}]}');

function signed(keys, age = 0) {
  const time = String(Math.floor(Date.now() / 1000) - age);
  const sign = (key) => `v1,${createHmac("sha256", key).update(`id1.${time}.`).update(body).digest("base64")}`;
  return { "Webhook-Id": "id1", "Webhook-Timestamp": time, "Webhook-Signature": keys.map(sign).join(" ") };
}

test("any secret may have signed", () => {
  for (const headers of [signed([old]), signed([other, next]), new globalThis.Headers(signed([next]))]) {
    assert.deepEqual(verifier.verify(body, headers).events, [{ body: "héllo" }]);
  }
});

test("other requests are refused", () => {
  assert.throws(() => verifier.verify(`${body} `, signed([old])), WebhookError);
  assert.throws(() => verifier.verify(JSON.parse(body), signed([old])), /body parser/);
  for (const headers of [
    signed([other]),
    signed([old], 3600),
    signed([old], -3600),
    { ...signed([old]), "Webhook-Id": "id2" },
    { ...signed([old]), "Webhook-Timestamp": "soon" },
    { ...signed([old]), "Webhook-Signature": undefined },
    {},
  ]) {
    assert.throws(() => verifier.verify(body, headers), WebhookError);
  }
});

test("bad secrets are refused", () => {
  for (const secrets of ["", "# none", "whsec_c2hvcnQ=", "hooks.secret"]) {
    assert.throws(() => new WebhookVerifier(secrets), InvalidArgumentError);
  }
});
