// The records that the chat's backend keeps in the cluster (examples/chat/push.go), by the HTTP port of a node.

/**
 * @typedef {object} Subscription
 * @property {string} device
 * @property {string} endpoint
 * @property {{ p256dh: string, auth: string }} keys
 * @property {number} until When the session of the device ends, in seconds since 1970.
 */

const serverRecord = "chat/push/server";
const userPrefix = "chat/push/users/";
/** It outlasts the election of a leader. */
const timeoutMillis = 15_000;

export class Records {
  #url;
  #token;

  /**
   * @param {string} url
   * @param {string} token Empty for a cluster without certificates.
   */
  constructor(url, token) {
    this.#url = url;
    this.#token = token;
  }

  /**
   * Tells the chat with which key its browsers subscribe.
   * @param {string} key
   * @returns {Promise<void>}
   */
  async publishKey(key) {
    await this.#call("UpdateTimeline", { timeline: serverRecord, set: { key } });
  }

  /**
   * Returns the subscriptions of a user whose sessions have not ended.
   * @param {string} user
   * @returns {Promise<Subscription[]>}
   */
  async subscriptions(user) {
    const all = Object.entries((await this.#call("GetTimeline", { timeline: userPrefix + user })) ?? {});
    /** @type {Subscription[]} */
    const parsed = all.map(([device, text]) => ({ ...JSON.parse(text), device }));
    return parsed.filter(({ until }) => until * 1000 > Date.now());
  }

  /**
   * @param {string} user
   * @param {string} device
   * @returns {Promise<void>}
   */
  async remove(user, device) {
    await this.#call("UpdateTimeline", { timeline: userPrefix + user, remove: [device] });
  }

  /**
   * Returns the attributes of the timeline, unless it does not exist.
   * @param {string} method
   * @param {object} request
   * @returns {Promise<Record<string, string> | undefined>}
   */
  async #call(method, request) {
    const response = await fetch(`${this.#url}/tidemark.v1.TimelineService/${method}`, {
      method: "POST", body: JSON.stringify(request), signal: AbortSignal.timeout(timeoutMillis),
      headers: { "Content-Type": "application/json", ...(this.#token && { Authorization: "Bearer " + this.#token }) },
    });
    const answer = /** @type {{ code?: string, message?: string, timeline?: { attributes?: {} } }} */ (
      await response.json());
    if (!response.ok && answer.code !== "not_found") throw new Error(`${method} at ${this.#url}: ${answer.message}`);
    return answer.timeline?.attributes;
  }
}
