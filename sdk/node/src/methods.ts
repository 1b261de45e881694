// The unary methods of all services, and what a second attempt of each may do.

import * as pb from "./pb.js";

/** No two services have a method of the same name. */
export const service = {
  ...pb.AccessServiceService,
  ...pb.ArchiveServiceService,
  ...pb.ClusterServiceService,
  ...pb.SearchServiceService,
  ...pb.SessionServiceService,
  ...pb.TimelineServiceService,
};

type Service = typeof service;
/** The unary methods of all services. */
export type Method = { [M in keyof Service]: Service[M]["responseStream"] extends false ? M : never }[keyof Service];
export type Request<M extends Method> = pb.DeepPartial<ReturnType<Service[M]["requestDeserialize"]>>;
export type Reply<M extends Method> = ReturnType<Service[M]["responseDeserialize"]>;

/** The fields of any request that decide how it is retried. */
export interface Traits {
  consistency?: pb.Consistency;
  ack?: unknown;
  acks?: unknown[];
  rewind?: boolean;
  expectedVersion?: bigint;
  dryRun?: boolean;
  messageId?: string;
  message?: pb.AppendRequest;
  revokePrincipal?: string;
  timeline?: string;
  sender?: string;
  user?: string;
}

export function writes(method: Method, request: Traits): boolean {
  if (method === "read") return request.ack !== undefined;
  if (method === "sync") return Boolean(request.acks?.length);
  const reads = /^(get|list|count|verify|explain|findUser|syncDialogs|whoAmI$|can$|status$|search$)/;
  return !request.dryRun && !reads.test(method);
}

/** Names the calls that a node refuses together; see docs/reference/overload.md. */
export function classOf(method: Method, request: Traits): string {
  if (!(method in pb.TimelineServiceService) || method === "import") return method;
  if (["sync", "syncDialogs", "listBlocks", "verify"].includes(method)) return "sync";
  return writes(method, request) && method !== "read" ? "write" : "history";
}

/** Whether a call may be sent again although an earlier attempt may have been applied. */
export function isRepeatable(method: Method, request: Traits): boolean {
  if (!(method in pb.TimelineServiceService)) {
    // Any other late attempt could undo what came after it, or fail because the first one has succeeded.
    return !writes(method, request) || request.revokePrincipal !== undefined;
  }
  // The error of an item in a repeated batch would hide that the first attempt may have applied that item.
  if (method === "deleteTimeline" || method === "appendBatch" || request.rewind) return false;
  return request.expectedVersion === undefined || request.message !== undefined;
}
