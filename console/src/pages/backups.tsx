import { useLoad } from "../load.js";
import { Section, Show, Table, usePages } from "../ui.js";
import { actColumns, noTrail, readTrail } from "./trail.js";

/** The trail has no index by act, so a page is what this many entries say about backups. */
const scanned = 500;

const commands = `tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`;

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
