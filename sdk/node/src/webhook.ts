// Verifies the requests of a hook server or a gateway, which are signed by the Standard Webhooks specification.

import { types } from "node:util";
import { Webhook, WebhookVerificationError } from "standardwebhooks";
import { WebhookError } from "./errors.js";
import { invalid } from "./failure.js";

/** The headers of a request, as node:http or fetch has them. */
export type RequestHeaders = Record<string, string | string[] | undefined> | Iterable<[string, string]>;

export class WebhookVerifier {
  readonly #keys: Webhook[];

  /** `secrets` is the text of the sender's secret file: one `whsec_…` on each line. */
  constructor(secrets: string) {
    const lines = secrets.split("\n").map((line) => line.trim());
    this.#keys = lines.filter((line) => line && !line.startsWith("#")).map(keyOf);
    if (this.#keys.length === 0) throw invalid("secrets", "must have at least one secret");
  }

  /**
   * Returns the JSON object in the body, which must be the bytes as they arrived. It throws WebhookError unless one of
   * the secrets has signed the request, within five minutes of now.
   */
  verify(body: Uint8Array | string, headers: RequestHeaders): Record<string, unknown> {
    if (typeof body !== "string" && !types.isUint8Array(body)) {
      throw invalid("body", "must be the bytes of the request, not what a body parser has made of them");
    }
    const pairs = Symbol.iterator in headers ? [...headers] : Object.entries(headers);
    const fields = Object.fromEntries(pairs.map(([name, value]) => [name, [value].flat().join(" ")]));
    let cause = "";
    for (const key of this.#keys) {
      try {
        return key.verify(body, fields) as Record<string, unknown>;
      } catch (error) {
        if (!(error instanceof WebhookVerificationError)) throw error;
        cause = error.message.toLowerCase();
      }
    }
    throw new WebhookError(`the webhook is not authentic: ${cause}`);
  }
}

function keyOf(secret: string): Webhook {
  const text = secret.replace(/^whsec_/, "");
  const key = Buffer.from(text, "base64");
  if (!/^[A-Za-z0-9+/]+=*$/.test(text) || key.length < 24 || key.length > 64) {
    throw invalid("secrets", "must each be whsec_ and 24 to 64 bytes in base64");
  }
  return new Webhook(key, { format: "raw" });
}
