// The endpoint of `tidemark hooks serve`.

import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import { Webhook } from "standardwebhooks";

/** @import { IncomingMessage, Server } from "node:http" */
/** @import { HookEvent } from "./notice.js" */
/** @import { Notifier } from "./notifier.js" */

/** The hook server answers 413 by sending fewer events at a time. */
const maxBodyBytes = 4 << 20;

/**
 * Returns a server that does not listen yet.
 * @param {string} secret One of the hook server's secrets.
 * @param {Notifier} notifier
 * @returns {Server}
 */
export function receiver(secret, notifier) {
  const webhook = new Webhook(secret);

  /** @type {(request: IncomingMessage) => Promise<number>} */
  async function statusOf(request) {
    if (request.method !== "POST") return 405;
    if (!(Number(request.headers["content-length"]) <= maxBodyBytes)) return 413;
    const body = await buffer(request);
    let verified;
    try {
      // The signature covers the bytes, so nothing may parse the body before this.
      verified = webhook.verify(body, /** @type {Record<string, string>} */ (request.headers));
    } catch {
      return 401;
    }
    await notifier.take(/** @type {{ events: HookEvent[] }} */ (verified).events);
    return 204;
  }

  return createServer(async (request, response) => {
    response.statusCode = await statusOf(request).catch((error) => {
      console.error(`the hook server will retry: ${error}`);
      return 503;
    });
    response.end();
  });
}
