import { fromBase64 } from "./encoding.js";
import { notTheGateway } from "./feed.js";
import type { DeviceFrame, GatewayFrame, Problem } from "./wire.js";

/** The calls of the API by the fields of their requests in a frame. */
const methods = {
  append: "TimelineService/Append", ack: "TimelineService/Ack", sync: "TimelineService/Sync",
  revise: "TimelineService/Revise", read: "TimelineService/Read", verify: "TimelineService/Verify",
  list_cursors: "TimelineService/ListCursors", signal: "SessionService/Signal",
  set_participants: "TimelineService/SetParticipants", list_participants: "TimelineService/ListParticipants",
  sync_dialogs: "TimelineService/SyncDialogs", update_dialogs: "TimelineService/UpdateDialogs",
  list_dialogs: "TimelineService/ListDialogs", count_tags: "TimelineService/CountTags",
  list_threads: "TimelineService/ListThreads", list_blocks: "TimelineService/ListBlocks",
  update_blocks: "TimelineService/UpdateBlocks", search: "SearchService/Search",
} as const;

/** Makes the call of a frame by the protocol Connect. Returns the answer as a frame, and the gateway's Date header. */
export async function post(
  gateway: string, request: DeviceFrame, headers: Record<string, string>, signal: AbortSignal,
): Promise<[GatewayFrame, date: string | null]> {
  const field = (Object.keys(methods) as (keyof typeof methods)[]).find((name) => request[name]);
  if (!field) return [{ problem: { title: "INVALID_ARGUMENT", status: 400, detail: "frame has no request" } }, null];
  const response = await fetch(`${gateway}/tidemark.v1.${methods[field]}`, {
    method: "POST", headers: { ...headers, "Content-Type": "application/json" }, body: JSON.stringify(request[field]),
    credentials: "include", signal,
  });
  const body = await response.json().catch(() => Promise.reject(notTheGateway(response)));
  const answer = field === "signal" ? "signalled" : field;
  return [response.ok ? { [answer]: body } : { problem: problemOf(response, body) }, response.headers.get("Date")];
}

interface ConnectError {
  message?: string;
  details?: { type: string; value: string }[];
}

/** Connect has the reason only in a google.rpc.ErrorInfo in protobuf. An error without one is a proxy's. */
function problemOf(response: Response, { message, details }: ConnectError): Problem {
  const info = details?.find((detail) => detail.type === "google.rpc.ErrorInfo");
  if (!info) throw notTheGateway(response);
  const text = (bytes?: Uint8Array) => new TextDecoder().decode(bytes);
  const encoded = fromBase64(info.value);
  const metadata = fieldsOf(encoded, 3).map((entry) => [text(fieldsOf(entry, 1)[0]), text(fieldsOf(entry, 2)[0])]);
  const seconds = response.headers.get("Retry-After");
  return {
    title: text(fieldsOf(encoded, 1)[0]), status: response.status, detail: message,
    metadata: Object.fromEntries(metadata), retry_after_millis: seconds ? 1000 * Number(seconds) : undefined,
  };
}

/** Returns the values of a field of a protobuf message that has only strings and messages. */
function fieldsOf(message: Uint8Array, number: number): Uint8Array[] {
  const values: Uint8Array[] = [];
  let at = 0;
  const varint = (): number => {
    const byte = message[at++] ?? 0;
    return byte < 128 ? byte : byte - 128 + 128 * varint();
  };
  while (at < message.length) {
    const [tag, size] = [varint(), varint()];
    if (tag >>> 3 === number) values.push(message.subarray(at, at + size));
    at += size;
  }
  return values;
}
