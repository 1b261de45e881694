import { useVerb } from "../action.js";
import type { Message, ReadResponse } from "../api.js";
import { askNodes, bestStatus, type Node } from "../cluster.js";
import { bytes, count, duration } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { values } from "../metrics.js";
import { Badge, Note, Section, Show, Table, Time, usePages } from "../ui.js";
import { Schedules } from "./lookout.js";
import { actColumns, detailOf, noTrail, readTrail } from "./trail.js";

/** The trail has no index by act, so a page is what this many entries say about backups. */
const scanned = 500;

const commands = `tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`;

export const restorePointMetric = "rpc_backup_restore_point_timestamp_seconds";

/** Returns what a record says about a backup. Only one that is done has more than the kind. */
function factsOf(m: Message) {
  const [, kind, index, size, complete, ifStored] =
    /^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)( if stored)?|may be stale))?$/s
      .exec(detailOf(m))!;
  return { kind, index, size, complete, ifStored, stale: !!index && !complete };
}

/** Coverage is what is known about the newest backup. Times are in milliseconds. */
export interface Coverage {
  /** A stored backup has every write that was acknowledged before this. */
  stored?: number;
  /** The same for a backup that a node has delivered, if only into a pipe. The alert goes by this time. */
  point?: number;
  /** Without a point: there has been no backup at least since then. */
  noneSince?: number;
}

/** Reads the trail back to the newest backup that is not stale. The status has those that count only if stored. */
export async function coverageOfTrail(signal: AbortSignal): Promise<Coverage> {
  let noneSince: number | undefined;
  for (let [before, read] = ["", 0]; read < scanned; read += 100) {
    const page = await readTrail(before, 100, signal);
    for (const m of page?.messages.toReversed() ?? []) {
      if (m.type === "backup" && m.attributes.outcome === "done" && !factsOf(m).stale && !factsOf(m).ifStored) {
        const { complete } = factsOf(m);
        return complete ? { point: Date.parse(complete) } : { noneSince: Date.parse(m.server_time!) };
      }
      noneSince = Date.parse(m.server_time!);
    }
    if (!page?.has_more) break;
    before = page.first_seq_id;
  }
  return { noneSince };
}

/** Adds what the nodes know. That needs no leader, and no audit trail. */
export function coverageOf(nodes: Node[], trail: Coverage = {}): Coverage {
  const points = nodes.flatMap((node) => values(node.metrics, restorePointMetric));
  const stored = Math.max(0, ...nodes.map(({ status }) => Date.parse(status?.restore_point ?? "") || 0));
  const point = Math.max(trail.point ?? 0, stored, ...points.map((seconds) => 1000 * seconds));
  if (point) return { point, stored };
  const seesAll = points.length > 0 && points.length === bestStatus(nodes)?.members.length;
  const started = seesAll ? Math.max(...nodes.map(({ status }) => Date.parse(status?.started_at ?? ""))) : NaN;
  return { noneSince: trail.noneSince ?? (started || undefined) };
}

/** Returns how many seconds of writes a restore would lose at least, or NaN. */
export const ageOf = ({ point, noneSince }: Coverage, nodes: Node[]) =>
  (Date.parse(bestStatus(nodes)?.cluster_time ?? "") - (point ?? noneSince ?? NaN)) / 1000;

export function RestorePoint({ of, nodes }: { of: Coverage; nodes: Node[] }) {
  const time = (millis: number) => <Time of={new Date(millis).toISOString()} />;
  const age = ageOf({ point: of.stored }, nodes);
  if (of.stored) return <>{time(of.stored)}{age >= 0 && `, ${duration(Math.round(age) || 1)} ago`}</>;
  if (of.point) return <>not known; a backup of {time(of.point)} was sent, but not confirmed as stored</>;
  return <>not known{of.noneSince && <>; no complete backup since {time(of.noneSince)}</>}</>;
}

function Summary() {
  const audits = useVerb("audit");
  const trail = useLoad(async (signal) => (audits ? coverageOfTrail(signal) : {}));
  const loaded = useLoad((signal) => askNodes(signal, RegExp(restorePointMetric)), [], liveMillis);
  return (
    <Show of={loaded}>
      {(nodes) => {
        const coverage = coverageOf(nodes, trail.data);
        return (
          <>
            <Note tone={coverage.stored ? "" : "warn"}>
              <strong>Restore point: <RestorePoint of={coverage} nodes={nodes} />.</strong> A restore brings back every
              write that was acknowledged before that moment, if the files were kept. A backup that the audit trail
              lists as sent is not confirmed as stored unless it has moved the restore point.
            </Note>
            <Schedules of={bestStatus(nodes)} />
          </>
        );
      }}
    </Show>
  );
}

/** Returns one record for each backup, the newest first: its outcome, or its beginning if it has none. */
function rowsOf(messages: Message[]): Message[] {
  const rows: Message[] = [];
  const keyOf = (m: Message) => [m.attributes.node, m.attributes.from, m.sender, factsOf(m).kind].join();
  const ended = new Set<string>();
  for (const m of messages.filter((m) => m.type === "backup" || m.type === "restore").reverse()) {
    if (m.attributes.outcome !== "begun") ended.add(keyOf(m));
    else if (ended.delete(keyOf(m))) continue;
    rows.push(m);
  }
  return rows;
}

const columns = {
  Time: actColumns.Time,
  Who: actColumns.Who,
  Act: (m: Message) => <>{m.type}<br /><small class="soft">{factsOf(m).kind}</small></>,
  Outcome: (m: Message) =>
    m.type === "backup" && m.attributes.outcome === "done" ? <Badge tone="">sent</Badge> : actColumns.Outcome(m),
  Node: (m: Message) => m.attributes.node,
  "Log index": (m: Message) => factsOf(m).index && count(factsOf(m).index!),
  Size: (m: Message) => factsOf(m).size && bytes(factsOf(m).size!),
  "Complete as of": (m: Message) => {
    const { complete, stale } = factsOf(m);
    return stale ? <Badge tone="warn">may be stale</Badge> : complete && <Time of={complete} />;
  },
};

export function Backups() {
  const { token, buttons } = usePages();
  // The first page is live. It reads one entry to learn whether the trail has grown.
  const loaded = useLoad<ReadResponse | null>(async (signal, last) => {
    const same = last && (await readTrail(token, 1, signal))?.last_seq_id === last.last_seq_id;
    return same ? last : readTrail(token, scanned, signal);
  }, [token], token ? 0 : liveMillis);
  return (
    <>
      <Summary />
      <Section title="Backups and restores">
        <Show of={loaded}>
          {(page) => !page ? noTrail : (
            <>
              <p class="soft">From #{page.first_seq_id} to #{page.last_seq_id} of the audit trail.</p>
              <Table
                name="Backups" columns={columns} empty="None in this part of the trail." rows={rowsOf(page.messages)}
              />
            </>
          )}
        </Show>
        {buttons(loaded.data?.has_more ? loaded.data.first_seq_id : undefined)}
      </Section>
      <Section title="Take one">
        <p>A backup has every message, so only the command line takes one. See <code>tidemark backup --help</code>.</p>
        <pre>{commands}</pre>
      </Section>
    </>
  );
}
