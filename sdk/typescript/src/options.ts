import type { Store } from "./store.js";
import { reactionIn, tagsAttribute } from "./tags.js";
import { silentAttribute, type Config, type Event, type Kind } from "./timeline.js";
import type { Dialer } from "./transport.js";
import { checkTags } from "./validate.js";

/** Options are what a Device is made of. */
export interface Options extends Config {
  /** `new Memory()`, or `await openIndexedDB(name)`. */
  store: Store;
  /** `webSocket(gateway)`, or `events(gateway)`. */
  dial: Dialer;
  /** Returns the user's token, for each connection and before one expires. It may throw `SignedOut`. */
  token?: () => string | Promise<string>;
  /** Labels the gateway's metrics of delivery. */
  appVersion?: string;
  /** Is called with each event in order, after it was stored. */
  onEvent?: (event: Event) => void;
  /** Opens without connecting, until `setOnline(true)`. A tab that joins an open device leaves that as it is. */
  offline?: boolean;
}

/** SyncOptions bound the wait of `Device.sync`. */
export interface SyncOptions {
  /** By default 30,000. */
  timeoutMillis?: number;
  signal?: AbortSignal;
}

/** SharedOptions are the Options of a device that many tabs may open. */
export interface SharedOptions extends Omit<Options, "store"> {
  /** Names the lock, the channel and the IndexedDB; by default "tidemark/USER#DEVICE". */
  name?: string;
  /**
   * Opens the store in the tab that is elected; by default `openIndexedDB`. The tab closes it too. Only the default
   * can be taken from a tab that stands still without notice.
   */
  store?: (name: string) => Promise<Store>;
}

/** Content is what a message says. */
export interface Content {
  type?: string;
  /** Bytes, or a text that is sent as UTF-8. `bytesOf` and `textOf` get it back from a message or an operation. */
  payload?: string | Uint8Array;
  attributes?: Record<string, string>;
  /** The message is unread to nobody, and no preview. An edit keeps that. */
  silent?: boolean;
  /**
   * See docs/reference/tags.md. An edit without this keeps those of its message. An array replaces all, but a reply
   * stays in its thread.
   */
  tags?: string[];
  /** Takes the place of the conversation's timer for a new message. With 0 it lasts. */
  timerSeconds?: number;
  /** An edit keeps what it does not name, as it does by default. False means `replace`. */
  merge?: boolean;
  /**
   * An edit replaces the type, the payload and the attributes. The device then need not have the message. If it does,
   * the edit still keeps the message's silence, and its tags unless it has `tags`.
   */
  replace?: boolean;
}

/** Submission is an operation as the app gives it. */
export interface Submission extends Content {
  kind: Kind;
  timeline: string;
  /** The message id; by default a random one. */
  id?: string;
  /** The SeqId that an edit or a recall is about. */
  target?: number;
  /** Takes the place of `target` in an edit, as in `Device.amend`. */
  targetId?: string;
  /** In RFC 3339. That of an append is by default the device's clock, corrected by the measured offset. */
  clientTime?: string;
  /** Has an edit or a recall rejected with REVISION_CONFLICT unless it is the revision of the message. */
  expectedRevision?: number;
}

/** Returns the attributes of a submission, with its silence and its tags. */
export function attributesOf({ kind, attributes, silent, tags }: Submission): Record<string, string> {
  const distinct = [...new Set(tags)];
  checkTags("tags", distinct);
  const all: Record<string, string> = { ...attributes };
  if (silent || reactionIn(distinct[0])) all[silentAttribute] ??= "";
  if (tags) all[tagsAttribute] = distinct.join("\n");
  if (tags?.length === 0 && kind !== "edit") delete all[tagsAttribute];
  return all;
}
