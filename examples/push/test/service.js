// A push service on loopback. It also plays the browsers: it has their keys, and decrypts what it gets.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createECDH, createPublicKey, randomBytes, verify } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:https";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import ece from "http_ece";

/** Checks the header of RFC 8292, and returns the key that has signed it. */
function signerOf(authorization, audience) {
  const [, signed, signature, key] = /^vapid t=([^.]+\.[^.]+)\.([^,]+), ?k=(.+)$/.exec(authorization);
  const point = Buffer.from(key, "base64url");
  const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((half) => half.toString("base64url"));
  const publicKey = createPublicKey({ format: "jwk", key: { kty: "EC", crv: "P-256", x, y } });
  const options = { key: publicKey, dsaEncoding: "ieee-p1363" };
  assert.ok(verify("sha256", Buffer.from(signed), options, Buffer.from(signature, "base64url")));
  assert.equal(JSON.parse(Buffer.from(signed.split(".")[1], "base64url")).aud, audience);
  return key;
}

/** Starts a service. Its certificate is written to a directory. */
export async function startService(dir) {
  const [keyFile, certFile] = [join(dir, "service.key"), join(dir, "service.crt")];
  await promisify(execFile)("openssl", [
    "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=push service",
    "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost", "-keyout", keyFile, "-out", certFile,
  ]);
  const browsers = [];
  const server = createServer({ key: await readFile(keyFile), cert: await readFile(certFile) }, async (request, w) => {
    const browser = browsers[request.url.slice(1)];
    const { headers } = request;
    const body = await buffer(request);
    const keys = { version: "aes128gcm", privateKey: browser.ecdh, authSecret: browser.subscription.keys.auth };
    const notice = JSON.parse(ece.decrypt(body, keys));
    w.statusCode = browser.statuses.shift() ?? 201;
    const signer = signerOf(headers.authorization, "https://" + headers.host);
    browser.pushes.push({ notice, headers, body, signer });
    w.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${server.address().port}`;
  return {
    host, certFile,
    /** Returns a new browser. The service answers its first pushes with these statuses. */
    browser(...statuses) {
      const ecdh = createECDH("prime256v1");
      const keys = { p256dh: ecdh.generateKeys("base64url"), auth: randomBytes(16).toString("base64url") };
      const subscription = { endpoint: `https://${host}/${browsers.length}`, keys };
      browsers.push({ ecdh, subscription, statuses, pushes: [] });
      return browsers.at(-1);
    },
    stop: () => server.close().closeAllConnections(),
  };
}
