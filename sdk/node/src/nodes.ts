// The connections to the nodes: which node to ask, with which credentials, and when to ask again.

import { setMaxListeners } from "node:events";
import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import * as grpc from "@grpc/grpc-js";
import { ClosedError, type TidemarkError, UnauthenticatedError, UnavailableError } from "./errors.js";
import { Failure, fromRpc, invalid, silence, TokenFailure } from "./failure.js";
import { TimelineServiceClient } from "./generated/timeline.js";
import type { Line } from "./line.js";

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
  /** The HOST:PORT of several nodes or of a balancer, as an array or separated by commas. */
  endpoints: string | readonly string[];
  /** Encrypts all connections. */
  tls?: Tls;
  /**
   * An API key or a JSON Web Token, or a function that returns the current one. That is called for each attempt and
   * each stream, so it should keep its token. If it throws, the client pauses and asks again.
   */
  token?: string | (() => string | Promise<string>);
  /** Receives each failure after which the client tries again. It is meant for logs, and must not throw. */
  onRetry?: (error: TidemarkError) => void;
  /**
   * Has reads return an expired message whose removal is late, with `withheld` in place of its content. Use it to show
   * messages, and not to copy them: the content may return. By default a read waits before such a message.
   */
  acceptWithheld?: boolean;
}

const connectTimeoutMs = 2000;
// A silent node comes last for this long, which covers an election.
const silencePenaltyMs = 5000;
// A balancer that checks nothing may choose a bad node again.
const triesPerMove = 3;
// The pause after a move, so that many calls that fail together cause few handshakes.
const restMs = 1000;
const healthCheck = "/grpc.health.v1.Health/Check";
/** A HealthCheckResponse with the status SERVING. */
const serving = Buffer.from([8, 1]);
/** After these reasons, another node would do no better. */
const reasonsToStay = ["OVERLOADED", "ARCHIVE_UNAVAILABLE", "CREDENTIALS_ENDED", "WITHHELD"];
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
  // Otherwise a new channel would share the connection of the one that it replaces.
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
export async function within<T>(ms: number, signals: Signals, promise?: Promise<T>): Promise<T | undefined> {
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

/** One connection to an endpoint. If that is a balancer, the next connection may reach another node. */
export class Node {
  failedAt = -Infinity;
  /** The search for a better connection, while it runs. */
  move?: Promise<void>;
  restsUntil = -Infinity;
  /** The calls and streams on the connection, and the client until it has replaced the connection. */
  private users = 1;

  constructor(
    readonly address: string,
    readonly stub: TimelineServiceClient,
  ) {}

  acquire(): this {
    this.users++;
    return this;
  }

  release(): void {
    if (--this.users === 0) this.stub.close();
  }

  isReady(): boolean {
    return this.stub.getChannel().getConnectivityState(false) === grpc.connectivityState.READY;
  }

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

  /** Connects, and reports whether the node is ready. A proxy may keep health checks from it, and then it counts. */
  async serves(signals: Signals): Promise<boolean> {
    try {
      const reply = await this.request(healthCheck, Buffer.alloc(0), new grpc.Metadata(), connectTimeoutMs, signals);
      return reply.equals(serving);
    } catch (thrown) {
      return fromRpc(this.address, thrown).verdict === "final";
    }
  }

  /** Waits for a connection. After this failure nothing was sent, which that of a call would not say. */
  async connect(ms: number, signals: Signals): Promise<void> {
    if (this.isReady()) return;
    try {
      // Unlike the state of the channel, the error of a call says why there is no connection.
      await this.request(healthCheck, Buffer.alloc(0), new grpc.Metadata(), Math.min(ms, connectTimeoutMs), signals);
    } catch (thrown) {
      const { silent, message } = fromRpc(this.address, thrown);
      if (!silent && this.isReady()) return;
      throw new Failure("refused", new UnavailableError(`not connected to ${message}`), silent);
    }
  }
}

/** All endpoints of a client. It stays with one until that fails; followers forward writes to the leader. */
export class Nodes {
  readonly all: Node[] = [];
  readonly lines = new Map<string, Line>();
  private readonly dial: (address: string) => Node;
  /** How long the node of a stream may be without a leader, or late with a heartbeat. */
  readonly streamPatienceMs: number;
  private readonly closer = new AbortController();
  /** Aborts with a ClosedError. */
  readonly closed: AbortSignal = this.closer.signal;

  constructor(
    private readonly options: ConnectOptions,
    stallTimeoutMs: number,
    /** The option that has the endpoints, for errors. */
    option = "endpoints",
  ) {
    const { endpoints = [], tls, token } = options;
    const given = typeof endpoints === "string" ? endpoints.split(",") : endpoints;
    const addresses = [...new Set(given.map((address) => address.trim()))];
    if (addresses.length === 0 || !addresses.every((address) => /^[^\s/]+:\d+$/.test(address))) {
      throw invalid(option, `must be one or more of HOST:PORT, not ${JSON.stringify(endpoints)}`);
    }
    this.checkTls(token);
    if (tls && !tls.cert !== !tls.key) throw invalid("tls", "must have both cert and key, or neither");
    this.dial = (address) => new Node(address, stubOf(address, tls));
    this.streamPatienceMs = Math.min(Math.max(stallTimeoutMs, 1000), 5000);
    for (const address of addresses) {
      this.all.splice(Math.floor(Math.random() * (this.all.length + 1)), 0, this.dial(address));
    }
    setMaxListeners(0, this.closed);
  }

  checkTls(token: ConnectOptions["token"]): void {
    if (token !== undefined && !this.options.tls) {
      throw invalid("token", "needs tls: a token is never sent without encryption");
    }
  }

  /** Returns the node whose last failure is longest ago. The caller releases it. */
  choose(): Node {
    return this.all.reduce((best, node) => (node.failedAt < best.failedAt ? node : best)).acquire();
  }

  /** Records a failure after which the client tries again. */
  blame(node: Node, failure: Failure): void {
    if (!(failure instanceof TokenFailure)) this.leave(node, failure);
    this.options.onRetry?.(failure.error);
  }

  /** Records a reply. A node that is cut off answers cheap reads for ever, so only their staleness tells. */
  answered(node: Node, stalenessMs: bigint): void {
    const stale = this.cutOff(node, stalenessMs);
    if (stale) this.leave(node, stale);
  }

  /** Throws if a stream with this staleness should go on elsewhere. Without a better node, it stays. */
  async checkFresh(node: Node, stalenessMs: bigint, signals: Signals): Promise<void> {
    const stale = this.cutOff(node, stalenessMs);
    if (!stale) return;
    this.leave(node, stale);
    await this.moved(signals);
    if (this.all.some((other) => other !== node)) throw stale;
  }

  private cutOff(node: Node, stalenessMs: bigint): Failure | undefined {
    if (stalenessMs <= this.streamPatienceMs) return undefined;
    return silence(node.address, `last heard from a leader ${stalenessMs} ms ago`);
  }

  /** Waits until the search for a better connection has ended, if the client has no other endpoint to turn to. */
  async moved(signals: Signals, limitMs = Infinity): Promise<void> {
    const move = this.all.length === 1 ? this.all[0]?.move : undefined;
    if (move) await within(Math.max(0, Math.min(limitMs, connectTimeoutMs)), signals, move);
  }

  /** Puts the endpoint behind the others, and looks for a better connection to it. */
  private leave(node: Node, failure: Failure): void {
    const present = this.all.find(({ address }) => address === node.address)!;
    present.failedAt = Math.max(present.failedAt, performance.now() + (failure.silent ? silencePenaltyMs : 0));
    if (present !== node || node.move || performance.now() < node.restsUntil) return;
    // Without a connection, gRPC dials again by itself, unless it waits for a node that is frozen.
    if (reasonsToStay.includes(failure.error.reason) || !(failure.silent || node.isReady())) return;
    node.move = this.move(node).finally(() => {
      node.move = undefined;
      node.restsUntil = performance.now() + restMs;
    });
  }

  /**
   * Replaces a connection by a new one whose node is ready. Calls on the old one go on. While no node is ready the old
   * one stays, because a balancer may refuse connections then, and local reads need one.
   */
  private async move(node: Node): Promise<void> {
    for (let tries = 0; tries < triesPerMove && !this.closed.aborted; tries++) {
      const next = this.dial(node.address);
      if ((await next.serves([this.closed])) && !this.closed.aborted) {
        next.failedAt = node.failedAt;
        next.restsUntil = performance.now() + restMs;
        this.all[this.all.indexOf(node)] = next;
        return node.release();
      }
      next.release();
    }
  }

  /** Connects to the node, and returns the metadata for one attempt or stream. */
  async prepare(node: Node, ms: number, signals: Signals, source = this.options.token): Promise<grpc.Metadata> {
    await node.connect(ms, signals);
    const metadata = new grpc.Metadata();
    if (this.options.acceptWithheld) metadata.set("tidemark-accept", "withheld");
    if (source !== undefined) {
      const answer = await within(ms, signals, tokenOf(source));
      if (answer === undefined) throw new TokenFailure(new UnavailableError("the token source did not answer"));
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
    throw new TokenFailure(new UnauthenticatedError(`the token source failed: ${String(cause)}`, { cause }));
  }
  if (!isToken(token)) throw new Failure("final", malformedToken());
  return token;
}

/** Nodes refuse a longer token, and one far beyond it could end the connection that all calls share. */
const maxTokenBytes = 16 << 10;

export function isToken(token: unknown): token is string {
  return typeof token === "string" && token.length <= maxTokenBytes && /^[!-~]+$/.test(token);
}

export function malformedToken(): UnauthenticatedError {
  return new UnauthenticatedError(`the token must be ASCII text without spaces, of 1 to ${maxTokenBytes} bytes`);
}

function stubOf(address: string, tls: Tls | undefined): TimelineServiceClient {
  const target = `dns:${address}`;
  if (!tls) return new TimelineServiceClient(target, grpc.credentials.createInsecure(), channelOptions);
  const name = tls.serverName || address.replace(/^\[|\]?:\d+$/g, "");
  // grpc-js always sends a server name, and Node.js refuses an IP address as one. So the handshake then has a name that
  // no host can have, and the certificate must still have the address.
  const sentName = isIP(name) ? "ip.invalid" : name;
  const credentials = grpc.credentials.createSsl(pem("ca", tls.ca), pem("key", tls.key), pem("cert", tls.cert), {
    checkServerIdentity: (_, certificate) => checkServerIdentity(name, certificate),
  });
  const options = { ...channelOptions, "grpc.ssl_target_name_override": sentName };
  return new TimelineServiceClient(target, credentials, options);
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
