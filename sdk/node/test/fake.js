// A fake node whose answers each test scripts.

import { promisify } from "node:util";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import * as grpc from "@grpc/grpc-js";
import { Client } from "../dist/index.js";
import { service } from "../dist/methods.js";

/**
 * Serves on two ports, or with `ports: 1` as a balancer does. The n-th call gets the n-th handler, and later calls the
 * last one.
 */
export async function start(t, handlers, { ports = 2, ...options } = {}) {
  const server = new grpc.Server();
  const calls = [];
  const serve = (call, reply) => {
    const fail = reply ?? ((error) => call.emit("error", error));
    calls.push(call);
    handlers[Math.min(calls.length, handlers.length) - 1](call, fail, (value) => reply(null, value));
  };
  server.addService(service, Object.fromEntries(Object.keys(service).map((method) => [method, serve])));
  const health = { serves: true, checks: 0 };
  const same = (bytes) => bytes;
  const check = (_call, reply) => {
    health.checks++;
    reply(null, Buffer.from([8, health.serves ? 1 : 2]));
  };
  server.register("/grpc.health.v1.Health/Check", check, same, same, "unary");
  const bind = () => promisify(server.bindAsync).call(server, "127.0.0.1:0", grpc.ServerCredentials.createInsecure());
  const endpoints = [`127.0.0.1:${await bind()}`, `127.0.0.1:${await bind()}`].slice(0, ports);
  // These times only bound a hang.
  const client = new Client({ endpoints, timeoutMs: 60_000, stallTimeoutMs: 60_000, ...options });
  t.after(async () => {
    await client.close();
    server.forceShutdown();
  });
  return { client, calls, server, health, endpoints };
}

function encode(...fields) {
  const writer = new BinaryWriter();
  for (const [number, value] of fields) {
    if (typeof value === "number") writer.tag(number, 0).int64(value);
    else writer.tag(number, 2).bytes(Buffer.from(value));
  }
  return Buffer.from(writer.finish());
}

/** Ends a call with a google.rpc.Status that has an ErrorInfo and a RetryInfo. */
export const refuse = (reason, { retryMs = 0, ...fields } = {}) => (_, fail) => {
  const entries = Object.entries(fields).map(([key, value]) => [3, encode([1, key], [2, value])]);
  const delay = encode([1, Math.floor(retryMs / 1000)], [2, (retryMs % 1000) * 1e6]);
  const detail = (type, value) => [3, encode([1, `type.googleapis.com/google.rpc.${type}`], [2, value])];
  const info = detail("ErrorInfo", encode([1, reason], [2, "tidemark"], ...entries));
  const metadata = new grpc.Metadata();
  metadata.set("grpc-status-details-bin", encode([1, 14], info, detail("RetryInfo", encode([1, delay]))));
  fail({ code: grpc.status.UNAVAILABLE, details: reason.toLowerCase(), metadata });
};

export const answer = (type, fields) => (_call, _fail, reply) => reply(type.fromPartial(fields ?? {}));

export const hang = () => {};

export function position(index, cluster = 1, epoch = 1) {
  const bytes = Buffer.alloc(29, cluster);
  bytes[0] = 2;
  bytes.writeUInt32BE(epoch, 17);
  bytes.writeBigUInt64BE(BigInt(index), 21);
  return bytes;
}

export async function take(items, count) {
  const taken = [];
  for await (const item of items) {
    if (taken.push(item) === count) break;
  }
  return taken;
}
