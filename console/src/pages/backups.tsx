import { call } from "../client.js";
import { useLoad } from "../load.js";
import { Section, Show, Table, usePages } from "../ui.js";
import { actColumns, noTrail, readTrail } from "./trail.js";

/** The trail has no index by act, so a page is what this many entries say about backups. */
const scanned = 500;

const commands = `tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`;

const overdueMillis = 26 * 3600_000;

/** Reports whether no backup was done in time. It is undefined if the newest entries of the trail do not tell. */
export async function isBackupOverdue(signal: AbortSignal): Promise<boolean | undefined> {
  const since = Date.parse((await call("ClusterService/Status", {}, signal)).cluster_time!) - overdueMillis;
  for (let [before, read] = ["", 0]; read < scanned; read += 100) {
    const page = await readTrail(before, 100, signal);
    if (!page) return undefined;
    for (const m of page.messages.toReversed()) {
      if (Date.parse(m.server_time!) < since) return true;
      if (m.type === "backup" && m.attributes.outcome === "done") return false;
    }
    // A cluster that is younger owes no backup yet. A trail that was trimmed may have lost one.
    if (!page.has_more) return page.first_seq_id === "1" ? false : undefined;
    before = page.first_seq_id;
  }
}

export function Backups() {
  const { token, buttons } = usePages();
  const loaded = useLoad((signal) => readTrail(token, scanned, signal), [token]);
  return (
    <>
      <Section title="Backups and restores">
        <Show of={loaded}>
          {(page) => !page ? noTrail : (
            <>
              <p class="soft">
                From #{page.first_seq_id} to #{page.last_seq_id} of the audit trail. The cluster knows that it has sent
                a backup, and not that the file was kept.
              </p>
              <Table
                name="Backups" columns={actColumns} empty="None in this part of the trail."
                rows={page.messages.filter((m) => m.type === "backup" || m.type === "restore").reverse()}
              />
            </>
          )}
        </Show>
        {buttons(loaded.data?.has_more ? loaded.data.first_seq_id : undefined)}
      </Section>
      <Section title="Take one">
        <p>A backup has every message, so it goes to a file by the command line. See <code>docs/backup.md</code>.</p>
        <pre>{commands}</pre>
      </Section>
    </>
  );
}
