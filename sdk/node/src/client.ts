import { types } from "node:util";
import { type Appended, type Draft, encode, toRequest } from "./append.js";
import * as shapes from "./arguments.js";
import * as is from "./checks.js";
import { contentOf, type Edit, joinOf, reactionOf, revisionOf } from "./convert.js";
import { eraseUser } from "./erase.js";
import { expiryChange } from "./expiry.js";
import { invalid } from "./failure.js";
import { type After, changes, tail, type TailEvent } from "./follow.js";
import { withJson } from "./json.js";
import type { Method, Reply, Request } from "./methods.js";
import { Nodes } from "./nodes.js";
import type {
  AppendOptions,
  AsReader,
  BlocksChange,
  CallOptions,
  ChangesOptions,
  ClientOptions,
  DialogUpdate,
  DialogsOptions,
  ListDialogsOptions,
  MessagesOptions,
  PageOptions,
  ParticipantsChange,
  Reaction,
  ReadOptions,
  ReadPageOptions,
  Revision,
  RevisionById,
  SearchOptions,
  StreamOptions,
  SyncDialogsOptions,
  SyncPageQuery,
  SyncQuery,
  TagQuery,
  ThreadsOptions,
  TrimTarget,
  UnreadOptions,
  UnreadQuery,
  UpdateDialogsOptions,
} from "./options.js";
import * as pb from "./pb.js";
import { Pending, Pipeline } from "./pipeline.js";
import { readPage, readPages } from "./read.js";
import { type Consistency, Session } from "./session.js";
import { ackItemOf, positionsOf, syncAll } from "./sync.js";
import type { Summarized } from "./tags.js";
import { trim } from "./trim.js";
import { call } from "./unary.js";
import { type Count, type Loose, positive, toCount } from "./values.js";

/** A client of one cluster. Share it within a process. An idle one does not keep the process running. */
export class Client {
  readonly #nodes: Nodes;
  readonly #searchServers?: Nodes;
  readonly #session = new Session();
  readonly #appends: Pipeline;
  readonly #consistency: Consistency;
  readonly #timeoutMs: number;
  readonly #stallTimeoutMs: number;

  constructor(options: ClientOptions) {
    shapes.clientOptions("", options);
    const maxInFlight = positive("maxInFlight", options.maxInFlight ?? 4096);
    this.#timeoutMs = positive("timeoutMs", options.timeoutMs ?? 10_000);
    this.#stallTimeoutMs = positive("stallTimeoutMs", options.stallTimeoutMs ?? 3000);
    this.#consistency = options.consistency ?? "linearizable";
    this.#session.consistency(this.#consistency);
    this.#nodes = new Nodes({ ...options }, this.#stallTimeoutMs);
    if (is.isGiven(options.searchEndpoints)) {
      const endpoints = options.searchEndpoints!;
      this.#searchServers = new Nodes({ ...options, endpoints }, this.#stallTimeoutMs, "searchEndpoints");
    }
    this.#appends = new Pipeline(this.#nodes, this.#session, maxInFlight, this.#stallTimeoutMs);
  }

  /** Waits for the appends in flight, each up to its timeout. Then it ends all other calls with ClosedError. */
  async close(): Promise<void> {
    await this.#appends.close();
    this.#nodes.close();
    this.#searchServers?.close();
  }

  /** The newest position in any reply. `observe` carries it to another client. */
  get position(): Buffer {
    return Buffer.from(this.#session.position);
  }

  /** Makes the session reads of this client show at least everything up to the position. */
  observe(position: Uint8Array): void {
    is.bytes("position", position);
    this.#session.adopt(position);
  }

  /**
   * Appends a message once, however often it has to be sent. Appends to one timeline take effect in the order of the
   * calls, whether or not each is awaited. After OutcomeUnknownError, repeat the call with the error's `messageId`.
   */
  append(draft: Loose<Draft>, options: AppendOptions = {}): Promise<Appended> {
    return new Promise((resolve, reject) => {
      shapes.draft("", draft);
      shapes.appendOptions("", options);
      options.signal?.throwIfAborted();
      const deadline = performance.now() + positive("timeoutMs", options.timeoutMs ?? this.#timeoutMs);
      this.#appends.submit(new Pending(encode(draft), deadline, options.signal, resolve, reject));
    });
  }

  /** Calls any unary method of any service with the retries that are safe for it: `call("status", {})`. */
  async call<M extends Method>(method: M, request: Request<M>, options: ReadOptions = {}): Promise<Reply<M>> {
    shapes.readOptions("", options);
    if (method !== "trim") return this.#call(method, request, options);
    return (await trim(request as Request<"trim">, (step) => this.#call("trim", step, options))) as Reply<M>;
  }

  async #write<M extends Method>(method: M, request: Request<M>, options: CallOptions = {}): Promise<Reply<M>> {
    shapes.callOptions("", options);
    return this.#call(method, request, options);
  }

  #call<M extends Method>(method: M, request: Request<M>, options: ReadOptions): Promise<Reply<M>> {
    const servers = method in pb.SearchServiceService ? this.#searchServers : this.#nodes;
    if (!servers) throw invalid("searchEndpoints", `must be an option of the client: nodes do not serve ${method}`);
    return call(servers, this.#session, method, request, {
      ...options,
      consistency: options.consistency ?? this.#consistency,
      timeoutMs: positive("timeoutMs", options.timeoutMs ?? this.#timeoutMs),
      stallTimeoutMs: this.#stallTimeoutMs,
    });
  }

  /** Returns the message with a SeqId or, for any string, with a message id. */
  async get(timeline: string, message: Count | string, options?: ReadOptions & AsReader): Promise<pb.Message> {
    is.text("timeline", timeline);
    if (typeof message !== "string") is.count("message", message);
    if (options !== undefined) shapes.getOptions("", options);
    const by = typeof message === "string" ? { messageId: message } : { seqId: toCount("seqId", message) };
    return (await this.#call("get", { timeline, ...by, reader: options?.reader }, options ?? {})).message!;
  }

  /**
   * Returns one page, in rising order of SeqId. With `reverse` it has the newest messages. While it `hasMore`, repeat
   * the call with its `nextSeqId` as `start`. A page that leaves entries out may end early, and even be empty.
   */
  async read(timeline: string, options: Loose<ReadPageOptions> = {}): Promise<pb.ReadResponse> {
    is.text("timeline", timeline);
    shapes.readPageOptions("", options);
    return readPage(timeline, options, (request) => this.#call("read", request, options));
  }

  /** Yields the messages of a timeline, and fetches each page when it is needed. */
  async *messages(timeline: string, options: Loose<MessagesOptions> = {}): AsyncGenerator<pb.Message, void> {
    for await (const page of this.#read(timeline, options, false)) yield* page.messages;
  }

  /** Yields what `messages` does, each with its reactions and the count of its replies. */
  async *summarized(timeline: string, options: Loose<MessagesOptions> = {}): AsyncGenerator<Summarized, void> {
    for await (const page of this.#read(timeline, options, true)) {
      const found = new Map(page.summaries.map((summary) => [summary.seqId, summary]));
      for (const message of page.messages) {
        const { seqId } = message;
        yield { message, summary: found.get(seqId) ?? withJson(pb.MessageSummary.create({ seqId })) };
      }
    }
  }

  /** Counts messages by tag, and reactions and replies by message. It never waits for the archive. */
  async countTags(timeline: string, query: Loose<TagQuery>, options?: ReadOptions): Promise<pb.CountTagsResponse> {
    is.text("timeline", timeline);
    shapes.tagQuery("", query);
    const { reader, tags, seqIds } = query;
    return this.call("countTags", { timeline, reader, tags: tags?.slice(), seqIds: seqIds?.slice() }, options);
  }

  #read(timeline: string, options: Loose<MessagesOptions>, withSummaries: boolean): AsyncIterable<pb.ReadResponse> {
    is.text("timeline", timeline);
    shapes.messagesOptions("", options);
    return readPages(timeline, options, withSummaries, (request, position) =>
      this.#call("read", request, { ...options, consistency: position ?? options.consistency }),
    );
  }

  async *#pages<M extends "listTimelines" | "listCursors" | "listParticipants" | "listDialogs" | "listThreads">(
    method: M,
    request: Request<M>,
    options: PageOptions = {},
  ): AsyncGenerator<Reply<M>, void> {
    shapes.pageOptions("", options);
    const pageSize = positive("pageSize", options.pageSize ?? (method === "listCursors" ? 100 : 1000));
    let pageToken = "";
    do {
      const page = await this.#call(method, { ...request, pageSize, pageToken }, options);
      yield page;
      pageToken = page.nextPageToken;
      options = { ...options, consistency: page.position };
    } while (pageToken);
  }

  /** Yields the timelines with the prefix, in byte order of their ids. */
  async *timelines(prefix = "", options?: PageOptions): AsyncGenerator<pb.Timeline, void> {
    for await (const page of this.#pages("listTimelines", { prefix }, options)) yield* page.timelines;
  }

  /** Follows up to 100,000 timelines on one stream, each after its own start. It waits out failures of nodes. */
  tail(
    timelines: Readonly<Record<string, Loose<After>>> | Map<string, Loose<After>>,
    options: StreamOptions & AsReader = {},
  ): AsyncGenerator<TailEvent, void> {
    shapes.starts("timelines", timelines);
    shapes.tailOptions("", options);
    const starts = types.isMap(timelines) ? [...timelines] : Object.entries(timelines);
    return tail(this.#nodes, this.#session, starts, options);
  }

  /**
   * Yields each message after the start once and in order, for ever. Unlike `tail`, it does not report trims.
   *
   * To go on in another process, pass the `seqId` and `digest` of the last message as `after`. The digest reveals a
   * restored cluster, which then throws DivergedError. "now" is the moment at which the iteration starts.
   */
  async *follow(
    timeline: string,
    options: StreamOptions & AsReader & { after?: Loose<After> } = {},
  ): AsyncGenerator<pb.Message, void> {
    is.text("timeline", timeline);
    shapes.followOptions("", options);
    for await (const event of tail(this.#nodes, this.#session, [[timeline, options.after ?? 0]], options)) {
      if (event.kind === "error") throw event.error;
      if (event.kind === "messages") yield* event.messages;
    }
  }

  /**
   * Returns what is new in up to 10,000 timelines, under one budget. If the reply `hasMore`, sync again from there, as
   * `syncAll` does. A timeline that was restored to other messages has `diverged`.
   */
  async sync(query: SyncPageQuery, options?: ReadOptions): Promise<pb.SyncResponse> {
    shapes.syncPageQuery("", query);
    const { reader, limit, maxBytes, pageToken } = query;
    const acks = (query.acks ?? []).map(ackItemOf);
    const request = { reader, limit, maxBytes, pageToken, have: positionsOf(query), acks };
    return this.call("sync", { ...request, partialSuccess: acks.length > 0 }, options);
  }

  /** Repeats `sync` until no news is left. A timeline may come several times, and each message comes once. */
  async *syncAll(query: SyncQuery, options: ReadOptions = {}): AsyncGenerator<pb.SyncTimeline, void> {
    shapes.syncQuery("", query);
    shapes.readOptions("", options);
    // Only a linearizable read can tell that a timeline has diverged by its length, so it stays one.
    const first = options.consistency ?? this.#consistency;
    const next = (position?: Uint8Array) => (first === "linearizable" ? first : (position ?? first));
    yield* syncAll(
      query,
      (request, position) => this.#call("sync", request, { ...options, consistency: next(position) }),
      () => this.#pages("listCursors", { reader: query.reader }, { ...options, pageSize: 1000 }),
    );
  }

  /**
   * Yields the change feed in batches, for ever. Store the `position` of a batch or a change in one transaction with
   * its effect, and pass it as `after`.
   */
  async *changes(options: ChangesOptions = {}): AsyncGenerator<pb.ChangesResponse, void> {
    shapes.changesOptions("", options);
    const { after, prefix, withParticipants, withDialogs, withInboxes, signal } = options;
    const request = pb.ChangesRequest.fromPartial({ prefix, withParticipants, withDialogs, withInboxes });
    if (after === "now") request.now = true;
    else if (after?.length) request.position = Buffer.from(after);
    yield* changes(this.#nodes, request, signal);
  }

  /**
   * Changes what it names, or with `replace` the whole content. An empty payload, type or array of tags clears that
   * part. Other attributes than the named ones stay.
   */
  async edit(edit: Loose<(Revision | RevisionById) & Edit>, options?: CallOptions): Promise<pb.ReviseResponse> {
    shapes.edit("", edit);
    return this.#write("revise", { ...revisionOf(edit), content: contentOf(edit) }, options);
  }

  /** Removes the content of a message for good. */
  async redact(message: Loose<Revision | RevisionById>, options?: CallOptions): Promise<pb.ReviseResponse> {
    shapes.redaction("", message);
    return this.#write("revise", { ...revisionOf(message), redact: true }, options);
  }

  /** Gives a reaction to a message, by a silent message with fan-out. The sender's user counts once for each key. */
  async react(reaction: Loose<Reaction>, options?: CallOptions): Promise<pb.AppendResponse> {
    return this.#write("append", reactionOf("react", reaction), options);
  }

  /** Takes a reaction back. */
  async unreact(reaction: Loose<Reaction>, options?: CallOptions): Promise<pb.AppendResponse> {
    return this.#write("append", reactionOf("unreact", reaction), options);
  }

  /** Makes later messages disappear after so many seconds, or with null last. Earlier ones keep their expiry. */
  async setTimer(timeline: string, seconds: number | null, options?: CallOptions): Promise<pb.Timeline> {
    is.text("timeline", timeline);
    return (await this.#write("updateTimeline", expiryChange(timeline, "tidemark.timer", seconds), options)).timeline!;
  }

  /** Sets the retention: removes every message that is older than so many seconds. null ends that. */
  async setLifetime(timeline: string, seconds: number | null, options?: CallOptions): Promise<pb.Timeline> {
    is.text("timeline", timeline);
    const request = expiryChange(timeline, "tidemark.lifetime", seconds);
    return (await this.#write("updateTimeline", request, options)).timeline!;
  }

  /**
   * Removes the entries before `firstSeqId`, or all but the newest `keepMessages` messages. It makes as many calls as
   * that takes, each with the whole timeout. After OutcomeUnknownError a part may be gone: repeat it.
   */
  async trim(timeline: string, to: Loose<TrimTarget>, options: CallOptions = {}): Promise<pb.TrimResponse> {
    is.text("timeline", timeline);
    shapes.trimTarget("", to);
    return trim({ timeline, ...to }, (step) => this.#write("trim", step, options));
  }

  /** Moves the reader's marks forward to these SeqIds. `mainRead` leaves collapsed threads unread. */
  async ack(
    marks: { timeline: string; reader: string; delivered?: Loose<Count>; read?: Loose<Count>; mainRead?: Loose<Count> },
    options?: CallOptions,
  ): Promise<pb.Cursor> {
    shapes.marks("", marks);
    return (await this.#write("ack", { reader: marks.reader, items: [ackItemOf(marks)] }, options)).cursors[0]!;
  }

  /** Yields the reader's cursors with unread counts and previews, the most recently active timeline first. */
  async *conversations(reader: string, options?: PageOptions): AsyncGenerator<pb.Cursor, void> {
    is.text("reader", reader);
    const request = { reader, order: pb.CursorOrder.CURSOR_ORDER_ACTIVITY, withPreviews: true };
    for await (const page of this.#pages("listCursors", request, options)) yield* page.cursors;
  }

  /** Adds, changes and removes up to 1,000 users, all or none. */
  async setParticipants(
    timeline: string,
    change: Loose<ParticipantsChange>,
    options?: CallOptions,
  ): Promise<pb.SetParticipantsResponse> {
    is.text("timeline", timeline);
    shapes.participantsChange("", change);
    const limits = change.reactionLimits;
    const request = {
      timeline,
      add: (change.add ?? []).map((join) => joinOf(typeof join === "string" ? { user: join } : join)),
      remove: [...(change.remove ?? [])],
      expectedVersion: toCount("expectedVersion", change.expectedVersion),
      alwaysFanOut: change.alwaysFanOut,
      readersReact: change.readersReact,
      moderatorsMentionAll: change.moderatorsMentionAll,
      collapsedThreads: change.collapsedThreads,
      direct: change.direct,
      privateDeletions: change.privateDeletions,
      quietReactions: change.quietReactions,
      reactionLimits: limits && { keys: [...(limits.keys ?? [])], perUser: limits.perUser },
      channelAbove: change.channelAbove,
      fanOut: change.fanOut,
      messenger: change.messenger,
      addedBy: change.addedBy,
      message: change.message && toRequest(encode({ ...change.message, timeline: "" })),
    };
    return this.#write("setParticipants", request, options);
  }

  /** Yields the participants of a timeline, in byte order of the users. */
  async *participants(timeline: string, options?: PageOptions): AsyncGenerator<pb.Participant, void> {
    is.text("timeline", timeline);
    for await (const page of this.#pages("listParticipants", { timeline }, options)) yield* page.participants;
  }

  /** Yields the user's place in each of its conversations, in byte order of the timelines. */
  async *participations(user: string, options?: PageOptions): AsyncGenerator<pb.Participant, void> {
    is.text("user", user);
    for await (const page of this.#pages("listParticipants", { user }, options)) yield* page.participants;
  }

  /** Mutes, pins, hides and marks up to 100 conversations for one user, by default all or none. */
  async updateDialogs(
    user: string,
    updates: readonly DialogUpdate[],
    options: UpdateDialogsOptions = {},
  ): Promise<pb.UpdateDialogsResponse> {
    is.text("user", user);
    is.array("updates", updates);
    shapes.updateDialogsOptions("", options);
    const { partialSuccess, ...rest } = options;
    return this.#call("updateDialogs", { user, updates: [...updates], partialSuccess }, rest);
  }

  /** Yields the user's dialogs: the pinned ones, then the others, each by latest activity. */
  async *dialogs(user: string, options: DialogsOptions = {}): AsyncGenerator<pb.Dialog, void> {
    is.text("user", user);
    shapes.dialogsOptions("", options);
    const { prefix, withPreviews, withHidden, pageSize = 100, ...rest } = options;
    const request = { user, prefix, withPreviews, withHidden };
    for await (const page of this.#pages("listDialogs", request, { ...rest, pageSize })) yield* page.dialogs;
  }

  /** Returns one page of `dialogs`, with the user's `totals` and the `nextPageToken`. */
  async listDialogs(user: string, options: ListDialogsOptions = {}): Promise<pb.ListDialogsResponse> {
    is.text("user", user);
    shapes.listDialogsOptions("", options);
    const { prefix, withPreviews, withHidden, pageSize, pageToken, ...rest } = options;
    return this.#call("listDialogs", { user, prefix, withPreviews, withHidden, pageSize, pageToken }, rest);
  }

  /** Returns what has changed since the reply that had the token, or all dialogs. Repeat it while `hasMore`. */
  async syncDialogs(user: string, options: SyncDialogsOptions = {}): Promise<pb.SyncDialogsResponse> {
    is.text("user", user);
    shapes.syncDialogsOptions("", options);
    const { prefix, withPreviews, syncToken, ...rest } = options;
    return this.#call("syncDialogs", { user, prefix, withPreviews, syncToken }, rest);
  }

  /** Returns the unread totals of up to 1,000 users, in their order. */
  async getUnread(users: readonly (string | UnreadQuery)[], options: UnreadOptions = {}): Promise<pb.UserUnread[]> {
    is.array("users", users);
    shapes.unreadOptions("", options);
    if (users.length === 0) return [];
    const { prefix, ...rest } = options;
    const queries = users.map((user) => (typeof user === "string" ? { user } : user));
    return (await this.#call("getUnread", { users: queries, prefix }, rest)).users;
  }

  /** Yields the collapsed threads that the user follows and that have unread replies, the latest reply first. */
  async *threads(user: string, options: ThreadsOptions = {}): AsyncGenerator<pb.Thread, void> {
    is.text("user", user);
    shapes.threadsOptions("", options);
    const { prefix, timeline, withPreviews, pageSize, ...rest } = options;
    const request = { user, prefix, timeline, withPreviews };
    const pages = this.#pages("listThreads", request, { ...rest, pageSize: pageSize ?? 100 });
    for await (const page of pages) yield* page.threads;
  }

  /** Blocks and unblocks others for one user, all or none. A user can block 1,000. */
  async updateBlocks(user: string, change: BlocksChange, options?: CallOptions): Promise<pb.UpdateBlocksResponse> {
    is.text("user", user);
    shapes.blocksChange("", change);
    const request = { user, block: change.block?.slice(), unblock: change.unblock?.slice() };
    return this.#write("updateBlocks", request, options);
  }

  /** Returns all `users` that a user has blocked. It needs that user's `token`, or the verb backup. */
  async listBlocks(user: string, options?: ReadOptions): Promise<pb.ListBlocksResponse> {
    is.text("user", user);
    return this.call("listBlocks", { user }, options);
  }

  /** Returns who the cluster takes the caller for. With a user's `token`, it checks that the token is still good. */
  async whoAmI(options: CallOptions = {}): Promise<pb.WhoAmIResponse> {
    shapes.callOptions("", options);
    return this.#call("whoAmI", {}, options);
  }

  /** Returns one page of hits from a search server. With a user's `token`, it finds only what that user may read. */
  async search(query: string, options: SearchOptions = {}): Promise<pb.SearchResponse> {
    is.text("query", query);
    shapes.searchOptions("", options);
    const { signal, timeoutMs, token, ...conditions } = options;
    const rest = is.isGiven(token) ? { signal, timeoutMs, token } : { signal, timeoutMs };
    return this.#call("search", { ...conditions, query }, rest);
  }

  /** Signs one device of a user out for good. The user's other devices go on. It needs the verb sign-out. */
  async signOut(user: string, device: string, options?: CallOptions): Promise<pb.ChangeAccessResponse> {
    shapes.user("user", user);
    is.name("device", device);
    return this.#write("changeAccess", { revokePrincipal: `${user}#${device}` }, options);
  }

  /** Refuses all tokens that a user has now, on all devices. Later ones work. It needs the verb sign-out. */
  async signOutEverywhere(user: string, options?: CallOptions): Promise<pb.ChangeAccessResponse> {
    shapes.user("user", user);
    return this.#write("changeAccess", { revokePrincipal: user }, options);
  }

  /**
   * Has the cluster erase a user, and waits for the end of that job. `timeoutMs` is for each call, and `signal` ends
   * the wait. After OutcomeUnknownError the job may go on: repeat the call. After ArchiveDamagedError all is erased but
   * the messages in damaged objects. It needs the verb erase-user.
   */
  async eraseUser(user: string, options: CallOptions = {}): Promise<pb.UserErasure> {
    shapes.user("user", user);
    shapes.callOptions("", options);
    return eraseUser((method) => this.#call(method, { user }, options), options.signal);
  }
}
