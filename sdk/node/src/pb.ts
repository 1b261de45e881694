// The generated messages and stubs of all services.

export * from "./generated/access.js";
export * from "./generated/archive.js";
export * from "./generated/cluster.js";
export * from "./generated/search.js";
export * from "./generated/sessions.js";
export * from "./generated/timeline.js";
// Each file has its own copy of these.
export { type DeepPartial, type MessageFns, protobufFileName, protobufPackage } from "./generated/timeline.js";
