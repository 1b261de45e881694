import { Blocks } from "./parts/blocks/blocks.js";
import { Copies } from "./parts/copies/copies.js";
import { Cursors } from "./parts/dialogs/cursors.js";
import { Dialogs } from "./parts/dialogs/dialogs.js";
import { Expiry } from "./parts/expiry/expiry.js";
import { Timers } from "./parts/expiry/timers.js";
import { Allowances } from "./parts/fetch/allowances.js";
import { Channels } from "./parts/fetch/channels.js";
import { Pulls } from "./parts/fetch/pulls.js";
import { Subscriptions } from "./parts/fetch/subscriptions.js";
import { Index } from "./parts/index/index.js";
import type { Ledger } from "./parts/ledger/ledger.js";
import { Link } from "./parts/link/link.js";
import { Marks } from "./parts/marks/marks.js";
import { Reports } from "./parts/marks/reports.js";
import { TagMarks } from "./parts/marks/tagmarks.js";
import { Audiences } from "./parts/outbox/audiences.js";
import { Outbox } from "./parts/outbox/outbox.js";
import { Restore } from "./parts/outbox/restore.js";
import { Sender } from "./parts/outbox/sender.js";
import { Repair } from "./parts/repair/repair.js";
import { Settings } from "./parts/settings/settings.js";
import { Space } from "./parts/space/space.js";
import { CatchUps } from "./parts/stream/catchups.js";
import { Gaps } from "./parts/stream/gaps.js";
import { Holes } from "./parts/stream/holes.js";
import { Resets } from "./parts/stream/resets.js";
import { Revisions } from "./parts/stream/revisions.js";
import { Stream } from "./parts/stream/stream.js";
import { Threads } from "./parts/threads/threads.js";
import { Pages } from "./parts/views/pages.js";
import { Views } from "./parts/views/views.js";

/** Parts are those of one replica. Only the coordinator has them all: replica.ts and its helpers. */
export type Parts = Readonly<ReturnType<typeof assemble>>;

/** Makes the parts from the lowest up. Each gets the lower ones that it calls. */
export function assemble(ledger: Ledger) {
  const index = new Index(ledger);
  const link = new Link(ledger);
  const blocks = new Blocks(ledger, link);
  const outbox = new Outbox(ledger);
  const audiences = new Audiences(ledger, link, outbox);
  const sender = new Sender(ledger, link, outbox, audiences);
  const restore = new Restore(ledger, outbox);
  const copies = new Copies(ledger, link, blocks, outbox);
  const timers = new Timers(ledger, index);
  const expiry = new Expiry(ledger, outbox, timers);
  const holes = new Holes(ledger, link);
  const revisions = new Revisions(ledger, timers, holes);
  const resets = new Resets(ledger, link, outbox, audiences, restore, holes);
  const gaps = new Gaps(ledger, index, link);
  const stream = new Stream(ledger, index, link, outbox, restore, holes, gaps, revisions, resets);
  const catchUps = new CatchUps(ledger, link, outbox, gaps, stream);
  const channels = new Channels(ledger, link);
  const allowances = new Allowances(ledger, link);
  const subscriptions = new Subscriptions(ledger, link, channels);
  const pulls = new Pulls(ledger, link, holes, resets, stream, catchUps, allowances);
  const repair = new Repair(ledger, link, restore, holes, resets, stream);
  const marks = new Marks(ledger, link, stream);
  const reports = new Reports(ledger, link, marks);
  const tagMarks = new TagMarks(ledger, index, link);
  const threads = new Threads(ledger, index, link, outbox);
  const cursors = new Cursors(ledger, link, outbox, restore, resets, stream, marks);
  const dialogs = new Dialogs(ledger, link, blocks, outbox, resets, cursors);
  const settings = new Settings(ledger, link, outbox, dialogs);
  const pages = new Pages(ledger, index, link, outbox, stream);
  const views = new Views(ledger, index, link, blocks, outbox);
  const space = new Space(ledger, link);
  return {
    ledger, link, outbox, audiences, sender, expiry, holes, resets, stream, subscriptions, pulls, repair, marks,
    reports, tagMarks, cursors, dialogs, settings, pages, views, blocks, threads, copies, space,
    catchUps, channels, allowances,
  };
}
