// Sends a notice by Web Push. A sender for APNs or FCM has the same form: see ../README.md.

import { Agent } from "node:https";
import { sendNotification, WebPushError } from "web-push";

/** @import { Notice } from "./notice.js" */
/** @import { Subscription } from "./records.js" */

/**
 * "gone" says that the subscription will never work again. A failure that may pass is thrown.
 * @typedef {(to: Subscription, notice: Notice) => Promise<"sent" | "gone">} Send
 */

/** The push services of Chrome, Firefox, Safari and Edge. */
export const browserHosts = [
  "fcm.googleapis.com", "*.push.services.mozilla.com", "*.push.apple.com", "*.notify.windows.com",
];

/** How long a push service keeps a notice for a browser that is off. */
const keepSeconds = 24 * 60 * 60;
/** A withdrawal waits as long as push services allow: the browser may still show a recalled or expired text. */
const keepWithdrawalSeconds = 28 * keepSeconds;
const timeoutMillis = 10_000;

/**
 * A user chooses the endpoint. Without this check the server would post to any address that it can reach.
 * @param {string} endpoint
 * @param {string[]} hosts
 * @returns {boolean}
 */
export function isPushService(endpoint, hosts) {
  if (!URL.canParse(endpoint)) return false;
  const { protocol, host } = new URL(endpoint);
  return protocol === "https:" && hosts.some((h) => (h.startsWith("*.") ? host.endsWith(h.slice(1)) : host === h));
}

/**
 * @param {{ subject: string, publicKey: string, privateKey: string }} vapidDetails
 * @param {string[]} hosts
 * @returns {Send}
 */
export function webPush(vapidDetails, hosts) {
  const agent = new Agent({ keepAlive: true, maxSockets: 64 });
  return async (to, notice) => {
    if (!isPushService(to.endpoint, hosts)) return "gone";
    const silent = notice.withdrawn || notice.corrected;
    const secondsLeft = Math.max(0, Math.floor(((notice.expiresAt ?? Infinity) - Date.now()) / 1000));
    try {
      // The topic replaces a notice that still waits, so a browser that was off never gets a recalled text.
      await sendNotification(to, JSON.stringify(notice), {
        vapidDetails, agent, topic: notice.tag, timeout: timeoutMillis,
        TTL: Math.min(silent ? keepWithdrawalSeconds : keepSeconds, secondsLeft),
        urgency: silent ? "normal" : "high",
      });
      return "sent";
    } catch (error) {
      if (!(error instanceof WebPushError)) throw error;
      if (error.statusCode === 404 || error.statusCode === 410) return "gone";
      throw new Error(`the push service answers ${error.statusCode}`, { cause: error });
    }
  };
}
