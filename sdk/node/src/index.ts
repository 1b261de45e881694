// The Node.js SDK of Tidemark. `pb` has the generated messages and stubs.

export type { Appended, Draft } from "./append.js";
export { Client } from "./client.js";
export * from "./errors.js";
export { lifetimeOf, timerOf } from "./expiry.js";
export type { After, TailEvent } from "./follow.js";
export { newMessageId } from "./ids.js";
export type { Method, Reply, Request } from "./methods.js";
export type { Tls } from "./nodes.js";
export * from "./options.js";
export * as pb from "./pb.js";
export { salted } from "./salt.js";
export type { Consistency } from "./session.js";
export { streamText } from "./streaming.js";
export { type Summarized, type Tagged, tagsOf } from "./tags.js";
export type { Count, Loose } from "./values.js";
export { type RequestHeaders, WebhookVerifier } from "./webhook.js";
