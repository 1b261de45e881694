// Turns the events `undelivered` and `withdrawn` into Web Push for the chat. docs/build/push.md describes it.

import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { generateVAPIDKeys, getVapidHeaders } from "web-push";
import { Notifier } from "./notifier.js";
import { receiver } from "./receiver.js";
import { Records } from "./records.js";
import { browserHosts, webPush } from "./webpush.js";

/**
 * Returns the first line that is neither empty nor a comment.
 * @param {string} path
 * @returns {string}
 */
function secretIn(path) {
  const lines = readFileSync(path, "utf8").split("\n").map((line) => line.trim());
  const secret = lines.find((line) => line && !line.startsWith("#"));
  if (!secret) throw new Error(`${path} has no secret`);
  return secret;
}

/** @returns {Promise<void>} */
async function main() {
  const { values: flags } = parseArgs({
    options: {
      "host": { type: "string", default: "127.0.0.1" },
      "port": { type: "string", default: "7403" },
      "secret-file": { type: "string" },
      "subject": { type: "string" },
      "key-file": { type: "string", default: "vapid.json" },
      "cluster": { type: "string", default: "http://127.0.0.1:7402" },
      "token-file": { type: "string" },
      "push-hosts": { type: "string", default: browserHosts.join() },
    },
  });
  const { subject, "secret-file": secretFile, "key-file": keyFile, "token-file": tokenFile } = flags;
  if (!secretFile || !subject) throw new Error("--secret-file and --subject are required; see docs/build/push.md");
  const secret = secretIn(secretFile);
  // Browsers subscribe for this key, so it has to stay the same.
  if (!existsSync(keyFile)) writeFileSync(keyFile, JSON.stringify(generateVAPIDKeys()), { mode: 0o600, flag: "wx" });
  const { publicKey, privateKey } = JSON.parse(readFileSync(keyFile, "utf8"));
  getVapidHeaders("https://example.com", subject, publicKey, privateKey, "aes128gcm"); // throws for a wrong one

  const records = new Records(flags.cluster, tokenFile ? secretIn(tokenFile) : "");
  const send = webPush({ subject, publicKey, privateKey }, flags["push-hosts"].split(","));
  const server = receiver(secret, new Notifier(records, send));
  await records.publishKey(publicKey);
  await once(server.listen(Number(flags.port), flags.host), "listening");
  console.log(`The push server listens at http://${flags.host}:${flags.port}`);
}

main().catch((error) => {
  console.error([error.message, error.cause?.message].filter(Boolean).join(": "));
  process.exit(1);
});
