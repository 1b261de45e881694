// The shape of each argument of Client.

import { types } from "node:util";
import type { Appended, Draft } from "./append.js";
import * as is from "./checks.js";
import type { Client } from "./client.js";
import type { Edit } from "./convert.js";
import { invalid } from "./failure.js";
import type { After } from "./follow.js";
import { messages } from "./generated/schema.js";
import { isToken, malformedToken, type Tls } from "./nodes.js";
import type * as api from "./options.js";
import { priorities } from "./sync.js";

const names = is.arrayOf(is.text);
const attributes = is.recordOf(is.text);
const signal = is.must("an AbortSignal", (value) => typeof (value as AbortSignal).throwIfAborted === "function");
const bounded = is.shape<{ maxStalenessMs: number }>("a consistency", { maxStalenessMs: is.number });

/** Session checks the values. */
const consistency: is.Check = (field, value) => is.isRecord(value) && bounded(field, value);

const endpoints: is.Check = (field, value) => (typeof value === "string" ? is.text : names)(field, value);

export const clientOptions = is.shape<api.ClientOptions>("the options", {
  endpoints,
  searchEndpoints: endpoints,
  tls: is.shape<Tls>("the TLS options", { ca: is.content, cert: is.content, key: is.content, serverName: is.text }),
  token: is.must("a string or a function", (value) => typeof value === "string" || typeof value === "function"),
  onRetry: is.callback,
  acceptWithheld: is.flag,
  consistency,
  timeoutMs: is.number,
  stallTimeoutMs: is.number,
  maxInFlight: is.number,
});

const forAppend = { signal, timeoutMs: is.number };
const forCall = { ...forAppend, ifHistoryOf: is.bytes, token: is.text };
const forRead = { ...forCall, consistency };
const forPages = { ...forRead, pageSize: is.number };

function options<T>(fields: is.Fields<T>): is.Check {
  const check = is.shape<T>("the options", fields);
  return (field, value) => {
    check(field, value);
    // To take a missing token for no option would make the call with the rights of the client. Options are copied, so
    // an inherited token is missing too.
    if ("token" in (value as object) && !isToken({ ...(value as api.CallOptions) }.token)) throw malformedToken();
  };
}

export const tailOptions = options<api.StreamOptions & api.AsReader>({ signal, reader: is.text });
export const appendOptions = options<api.AppendOptions>(forAppend);
export const callOptions = options<api.CallOptions>(forCall);
export const readOptions = options<api.ReadOptions>(forRead);
export const getOptions = options<api.ReadOptions & api.AsReader>({ ...forRead, reader: is.text });
export const pageOptions = options<api.PageOptions>(forPages);

const selection: is.Fields<api.MessageSelection> = {
  start: is.count,
  startTime: is.date,
  reverse: is.flag,
  end: is.count,
  endTime: is.date,
  startId: is.name,
  endId: is.name,
  startClientTime: is.date,
  endClientTime: is.date,
  excludeStart: is.flag,
  excludeEnd: is.flag,
  withoutRedacted: is.flag,
  messagesOnly: is.flag,
  // A node would take an empty one for no condition.
  sender: is.name,
  tags: (field, value) => {
    names(field, value);
    // A node would take an empty list for no condition, and return all messages.
    if ((value as string[]).length === 0) throw invalid(field, "must have at least one tag, or be undefined");
  },
  withoutReactions: is.flag,
  withoutReplies: is.flag,
  withoutExpired: is.flag,
  reader: is.text,
};

export const messagesOptions = options<api.MessagesOptions>({ ...forPages, ...selection, limit: is.count });
export const readPageOptions = options<api.ReadPageOptions>({
  ...forRead,
  ...selection,
  around: is.name,
  limit: is.number,
  maxBytes: is.number,
  withSummaries: is.flag,
});
export const changesOptions = options<api.ChangesOptions>({
  signal,
  after: is.must('the bytes of a position, or "now"', (value) => value === "now" || types.isUint8Array(value)),
  prefix: is.text,
  withParticipants: is.flag,
  withDialogs: is.flag,
  withInboxes: is.flag,
});

const forUnread = { ...forRead, prefix: is.text };
const forDialogs = { ...forUnread, ...forPages, withPreviews: is.flag, withHidden: is.flag };

export const unreadOptions = options<api.UnreadOptions>(forUnread);
export const dialogsOptions = options<api.DialogsOptions>(forDialogs);
export const listDialogsOptions = options<api.ListDialogsOptions>({ ...forDialogs, pageToken: is.text });
export const updateDialogsOptions = options<api.UpdateDialogsOptions>({ ...forCall, partialSuccess: is.flag });
export const syncDialogsOptions = options<api.SyncDialogsOptions>({
  ...forUnread,
  syncToken: is.text,
  withPreviews: is.flag,
});
export const threadsOptions = options<api.ThreadsOptions>({
  ...forUnread,
  ...forPages,
  timeline: is.text,
  withPreviews: is.flag,
});

/** The check of the request has the types of the conditions. */
const conditions = Object.keys(messages[".tidemark.v1.SearchRequest"] ?? {}).filter((name) => name !== "query");
export const searchOptions = options<Omit<api.CallOptions, "ifHistoryOf">>({
  ...Object.fromEntries(conditions.map((name) => [name, () => {}])),
  ...forAppend,
  token: is.text,
});

/** With "#", it would name a device. */
export const user: is.Check = (field, value) => {
  is.name(field, value);
  if ((value as string).includes("#")) throw invalid(field, 'must not contain "#"');
};

// A whole Message or Appended is a start too, so their other fields are no mistake.
const ofAppended: (keyof Appended)[] = ["duplicate", "position", "inboxes"];
const unused = [...Object.keys(messages[".tidemark.v1.Message"] ?? {}), ...ofAppended];
const afterMessage = is.shape<Extract<After, object>>(
  "a message",
  { ...Object.fromEntries(unused.map((name) => [name, () => {}])), seqId: is.count, digest: is.bytes },
  ["seqId", "digest"],
);

export const after: is.Check = (field, value) => {
  if (value !== "now") (is.isRecord(value) ? afterMessage : is.count)(field, value);
};

export const followOptions = options<api.StreamOptions & api.AsReader & { after: After }>({
  signal,
  after,
  reader: is.text,
});

/** Returns the check of an object or a Map whose keys are timelines. */
function byTimeline(item: is.Check): is.Check {
  return (field, value) => {
    if (!types.isMap(value)) return is.recordOf(item)(field, value);
    for (const [timeline, each] of value) {
      is.text(`a key of ${field}`, timeline);
      item(`${field}.${String(timeline)}`, each);
    }
  };
}

export const starts = byTimeline(after);

const ofMarks = { timeline: is.text, delivered: is.count, read: is.count, mainRead: is.count };

const syncStart: is.Check = (field, value) => {
  if (value !== "cursor") (is.isRecord(value) ? afterMessage : is.count)(field, value);
};

const syncPosition = is.shape<api.SyncPosition>(
  "a position",
  // The check of the request has the type of catchUp.
  { after: syncStart, priority: is.must('"high" or "low"', (value) => priorities.has(value)), catchUp: () => {} },
  ["after"],
);

const ofSync: is.Fields<api.SyncQuery> = {
  have: byTimeline((field, value) => (is.isRecord(value) && "after" in value ? syncPosition : syncStart)(field, value)),
  reader: is.text,
  limit: is.number,
  maxBytes: is.number,
};

export const syncQuery = is.shape<api.SyncQuery>("a query of syncAll", ofSync);
export const syncPageQuery = is.shape<api.SyncPageQuery>("a query of sync", {
  ...ofSync,
  acks: is.arrayOf(is.shape<api.Marks>("the marks", ofMarks, ["timeline"])),
  pageToken: is.text,
});

const ofContent = { payload: is.content, type: is.text, attributes, tags: names };
const ofMessage = { ...ofContent, messageId: is.text, sender: is.text, clientTime: is.date };

export const draft = is.shape<Draft>(
  "a draft",
  {
    timeline: is.text,
    ...ofMessage,
    expectedLastSeqId: is.count,
    fanOut: is.flag,
    inboxes: names,
    advanceSenderCursor: is.flag,
    advanceOwnLine: is.flag,
    timerSeconds: is.number,
    expiresAt: is.date,
  },
  ["timeline", "payload"],
);

type AnyRevision = api.Revision & api.RevisionById;

const ofRevision: is.Fields<AnyRevision> = {
  timeline: is.text,
  seqId: is.count,
  targetMessageId: is.name,
  sender: is.text,
  messageId: is.text,
  expectedRevision: is.count,
};

export const redaction = is.shape<AnyRevision>("a redaction", ofRevision, ["timeline"]);
export const edit = is.shape<AnyRevision & Edit>(
  "an edit",
  { ...ofRevision, ...ofContent, removeAttributes: names, replace: is.flag },
  ["timeline"],
);

export const reaction = is.shape<api.Reaction>(
  "a reaction",
  { timeline: is.text, seqId: is.count, key: is.name, sender: is.name, messageId: is.text },
  ["timeline", "seqId", "key", "sender"],
);

export const tagQuery = is.shape<api.TagQuery>("a query of tags", {
  tags: names,
  seqIds: is.arrayOf(is.count),
  reader: is.text,
});

export const marks = is.shape<Parameters<Client["ack"]>[0]>(
  "the marks",
  { ...ofMarks, reader: is.text },
  ["timeline", "reader"],
);

const target = is.shape<{ firstSeqId: never; keepMessages: never }>("a trim", {
  firstSeqId: is.count,
  keepMessages: is.count,
});

export const trimTarget: is.Check = (field, value) => {
  target(field, value);
  if (Object.values(value as api.TrimTarget).filter(is.isGiven).length !== 1) {
    throw invalid("firstSeqId or keepMessages", "must be given, and not both");
  }
};

const join = is.shape<api.Join>("a join", { user: is.text, role: is.text, firstSeqId: is.count, markRead: is.flag }, [
  "user",
]);

export const participantsChange = is.shape<api.ParticipantsChange>("a change of participants", {
  add: is.arrayOf((field, value) => (typeof value === "string" ? is.text : join)(field, value)),
  remove: names,
  expectedVersion: is.count,
  alwaysFanOut: is.flag,
  readersReact: is.flag,
  moderatorsMentionAll: is.flag,
  collapsedThreads: is.flag,
  direct: is.flag,
  privateDeletions: is.flag,
  quietReactions: is.flag,
  reactionLimits: is.shape<NonNullable<api.ParticipantsChange["reactionLimits"]>>("limits of reactions", {
    keys: names,
    perUser: is.number,
  }),
  channelAbove: is.number,
  fanOut: is.flag,
  messenger: is.flag,
  addedBy: is.name,
  message: is.shape<NonNullable<api.ParticipantsChange["message"]>>("a message", ofMessage, ["payload"]),
});

export const blocksChange = is.shape<api.BlocksChange>("a change of blocks", { block: names, unblock: names });
