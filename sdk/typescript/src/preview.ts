// Timeline.newest comes from the cluster's previews, and from the messages that arrive. It has a record of its own,
// so that a mark does not write a payload again.

import { millisOf, num, seqOf } from "./encoding.js";
import { takeRole } from "./participation.js";
import type { State, Tracked } from "./state.js";
import { previewKey } from "./store.js";
import type { Cursor } from "./wire.js";

/**
 * How many previews a connection asks for by name at first. Such an answer has one page, and fails if they do not
 * fit: the next request then has a quarter as many.
 */
export const maxPreviews = 64;

/** The fields of a request for previews. It names the bound of a gateway's answers: an older one would not. */
export const withPreviews = { with_previews: true, max_bytes: 256 << 10 };

/** Stores the preview if the step has changed it. */
export function storePreview(r: State, t: Tracked): void {
  if (seqOf(t.newest) < t.floor) t.newest = undefined;
  if (t.newest === t.saved?.newest) return;
  if (t.newest) r.batch.puts.set(previewKey(t.id), JSON.stringify(t.newest));
  else r.deleteKey(previewKey(t.id));
}

const sameJSON = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/** Takes the preview of a cursor, unless the device knows of something later. */
export async function takePreview(r: State, t: Tracked, c: Cursor): Promise<void> {
  if (!c.preview) return;
  const newest = c.preview.newest ?? undefined;
  const attributes = Object.keys(c.preview.attributes ?? {}).length > 0 ? c.preview.attributes : undefined;
  if (!sameJSON(t.attributes, attributes)) t.attributes = attributes;
  t.unseen = t.overtaken || num(c.last_seq_id) < t.complete;
  if (t.unseen) return;
  t.previewed = num(c.last_seq_id);
  if (t.dialog?.exists && newest) t.activityMillis = 0; // it may be that of a message which a restore has lost
  t.activityMillis = Math.max(t.activityMillis, millisOf(newest?.server_time));
  if (!sameJSON(t.newest, newest)) t.newest = newest;
  await takeRole(r, t, c);
}

/** Follows a loss of messages that may have revised the preview. */
export function dropPreview(t: Tracked): void {
  t.newest = undefined;
  t.unseen = true;
  t.stale = true;
}

/** Reports whether previews may be asked for. An older gateway ends a connection in JSON that does. */
export const hasPreviews = (r: State): boolean => r.gateway.modern && r.gateway.previews > 0;
