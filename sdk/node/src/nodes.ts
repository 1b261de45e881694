// The connections to the nodes: which node to ask, with which credentials, and when to ask again.

import { setMaxListeners } from "node:events";
import * as grpc from "@grpc/grpc-js";
import { ClosedError, type TidemarkError, UnauthenticatedError, UnavailableError } from "./errors.js";
import { Failure, fromRpc, invalid } from "./failure.js";
import { TimelineServiceClient } from "./generated/timeline.js";

/** The contents of PEM files, as for node:tls. */
export interface Tls {
  /** The authorities of the cluster. Without it, the client trusts the public ones. */
  ca?: string | Buffer;
  /** With `key`, it signs in with a certificate. */
  cert?: string | Buffer;
  key?: string | Buffer;
  /** The name that the nodes' certificates must have, if it is not the host of the endpoints. */
  serverName?: string;
}

export interface ConnectOptions {
  /** The HOST:PORT of several nodes, as an array or separated by commas. */
  endpoints: string | readonly string[];
  /** Encrypts all connections. */
  tls?: Tls;
  /**
   * An API key or a JSON Web Token, or a function that returns the current one. That is called for each attempt and
   * each stream, so it should keep its token.
   */
  token?: string | (() => string | Promise<string>);
  /** Receives each failure after which the client tries again. It is meant for logs, and must not throw. */
  onRetry?: (error: TidemarkError) => void;
}

const connectTimeoutMs = 2000;
// A silent node comes last for this long, which covers an election.
const silencePenaltyMs = 5000;
const channelOptions: grpc.ChannelOptions = {
  "grpc.primary_user_agent": "tidemark-node/1",
  "grpc.max_receive_message_length": 16 << 20,
  // Nodes cut off a client that pings more often than every five seconds.
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 5000,
  // By default gRPC finds a restarted node after up to two minutes.
  "grpc.initial_reconnect_backoff_ms": 100,
  "grpc.max_reconnect_backoff_ms": 1000,
  "grpc.enable_retries": 0,
  "grpc.use_local_subchannel_pool": 1,
};

/** Calls `listener` when one of the signals aborts, and returns the function that stops listening. */
export function onAbort(signals: Signals, listener: () => void): () => void {
  for (const signal of signals) signal?.addEventListener("abort", listener);
  if (signals.some((signal) => signal?.aborted)) listener();
  return () => signals.forEach((signal) => signal?.removeEventListener("abort", listener));
}

export type Signals = readonly (AbortSignal | undefined)[];

/** Waits for the promise, but at most for the time and until a signal aborts. It returns undefined then. */
async function within<T>(ms: number, signals: Signals, promise?: Promise<T>): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  let stop = () => {};
  const over = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), ms);
    stop = onAbort(signals, () => resolve(undefined));
  });
  try {
    return await (promise ? Promise.race([promise, over]) : over);
  } finally {
    clearTimeout(timer);
    stop();
  }
}

/** Exponential pauses with full jitter, on top of the pause that a node asks for. */
export class Backoff {
  private failures = 0;

  async pause(failure: Failure, signals: Signals, limitMs = Infinity): Promise<void> {
    const ceiling = Math.min(20 * 2 ** this.failures++, 1000);
    const ms = Math.min(failure.error.retryAfterMs, 10_000) + Math.random() * ceiling;
    await within(Math.ceil(Math.max(0, Math.min(ms, limitMs))), signals);
  }
}

/** One endpoint. */
export class Node {
  failedAt = -Infinity;

  constructor(
    readonly address: string,
    readonly stub: TimelineServiceClient,
  ) {}

  /** Makes one attempt of a unary call, and throws a Failure if it fails. */
  async request(path: string, body: Buffer, metadata: grpc.Metadata, ms: number, signals: Signals): Promise<Buffer> {
    const same = (bytes: Buffer) => bytes;
    let stop = () => {};
    try {
      return await new Promise((resolve, reject) => {
        const options = { deadline: Date.now() + Math.ceil(ms) };
        const call = this.stub.makeUnaryRequest(path, same, same, body, metadata, options, (error, reply) => {
          if (reply) resolve(reply);
          else reject(fromRpc(this.address, error));
        });
        stop = onAbort(signals, () => call.cancel());
      });
    } finally {
      stop();
    }
  }

  /** Waits for a connection. After this failure nothing was sent, which that of a call would not say. */
  async connect(ms: number, signals: Signals): Promise<void> {
    const ready = () => this.stub.getChannel().getConnectivityState(false) === grpc.connectivityState.READY;
    if (ready()) return;
    try {
      // Unlike the state of the channel, the error of a call says why there is no connection.
      const path = "/grpc.health.v1.Health/Check";
      await this.request(path, Buffer.alloc(0), new grpc.Metadata(), Math.min(ms, connectTimeoutMs), signals);
    } catch (thrown) {
      const { silent, message } = fromRpc(this.address, thrown);
      if (silent || !ready()) throw new Failure("refused", new UnavailableError(`not connected to ${message}`), silent);
    }
  }
}

/** All endpoints of a client. It stays with one until that fails; followers forward writes to the leader. */
export class Nodes {
  readonly all: Node[] = [];
  private readonly closer = new AbortController();
  /** Aborts with a ClosedError. */
  readonly closed: AbortSignal = this.closer.signal;

  constructor(private readonly options: ConnectOptions) {
    const { endpoints = [], tls, token } = options;
    const given = typeof endpoints === "string" ? endpoints.split(",") : endpoints;
    const addresses = [...new Set(given.map((address) => address.trim()))];
    if (addresses.length === 0 || !addresses.every((address) => /^[^\s/]+:\d+$/.test(address))) {
      throw invalid("endpoints", `must be one or more of HOST:PORT, not ${JSON.stringify(endpoints)}`);
    }
    if (token !== undefined && !tls) throw invalid("token", "needs tls: a token is never sent without encryption");
    if (tls && !tls.cert !== !tls.key) throw invalid("tls", "must have both cert and key, or neither");
    const credentials = tls
      ? grpc.credentials.createSsl(pem("ca", tls.ca), pem("key", tls.key), pem("cert", tls.cert))
      : grpc.credentials.createInsecure();
    const channel = { ...channelOptions, ...(tls?.serverName && { "grpc.ssl_target_name_override": tls.serverName }) };
    for (const address of addresses) {
      const node = new Node(address, new TimelineServiceClient(`dns:${address}`, credentials, channel));
      this.all.splice(Math.floor(Math.random() * (this.all.length + 1)), 0, node);
    }
    setMaxListeners(0, this.closed);
  }

  /** Returns the node whose last failure is longest ago. */
  choose(): Node {
    return this.all.reduce((best, node) => (node.failedAt < best.failedAt ? node : best));
  }

  /** Puts the node behind the others. */
  blame(node: Node, failure: Failure): void {
    node.failedAt = Math.max(node.failedAt, performance.now() + (failure.silent ? silencePenaltyMs : 0));
    this.options.onRetry?.(failure.error);
  }

  /** Connects to the node, and returns the metadata for one attempt or stream. */
  async prepare(node: Node, ms: number, signals: Signals): Promise<grpc.Metadata> {
    await node.connect(ms, signals);
    const metadata = new grpc.Metadata();
    const source = this.options.token;
    if (source !== undefined) {
      const answer = await within(ms, signals, tokenOf(source));
      if (answer === undefined) throw new Failure("refused", new UnavailableError("the token source did not answer"));
      metadata.set("authorization", `Bearer ${answer}`);
    }
    return metadata;
  }

  close(): void {
    this.closer.abort(new ClosedError("the client is closed"));
    for (const node of this.all) node.stub.close();
  }
}

async function tokenOf(source: NonNullable<ConnectOptions["token"]>): Promise<string> {
  let token: unknown;
  try {
    token = typeof source === "function" ? await source() : source;
  } catch (cause) {
    throw new Failure("final", new UnauthenticatedError(`the token source failed: ${String(cause)}`, { cause }));
  }
  if (typeof token !== "string" || !/^[!-~]+$/.test(token)) {
    throw new Failure("final", new UnauthenticatedError("the token must be ASCII text without spaces"));
  }
  return token;
}

function pem(name: string, content: string | Buffer | undefined): Buffer | null {
  if (content === undefined) return null;
  if (!content.includes("-----BEGIN")) throw invalid(`tls.${name}`, "must be the content of a PEM file");
  return Buffer.from(content);
}

/** Throws the reason of the first signal that has aborted. */
export function throwIfAborted(signals: Signals): void {
  for (const signal of signals) signal?.throwIfAborted();
}
