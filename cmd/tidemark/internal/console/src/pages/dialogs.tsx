// The dialogs of a user. The page asks for no previews, because they have payloads.

import { useState } from "preact/hooks";
import type { Dialog, UnreadTotals } from "../api.js";
import { call, Failure } from "../client.js";
import { command, count, plural } from "../format.js";
import { useLoad } from "../load.js";
import { Badge, Facts, Note, pageSize, Section, Show, Table, Time, TimelineLink, Toggle, usePages } from "../ui.js";

/** A handler for `catch`. It returns null while the cluster builds the dialogs of restored or upgraded data. */
function whileBuilding(error: unknown): null {
  if (error instanceof Failure && error.reason === "UPGRADE_INCOMPLETE") return null;
  throw error;
}

const Totals = ({ of }: { of: UnreadTotals }) => (
  <Facts of={{
    Unread: `${plural(of.unread, "message")} in ${plural(of.unread_dialogs, "dialog")}`,
    Badge: `${plural(of.badge, "message")} in ${plural(of.badge_dialogs, "dialog")}, without the muted ones`,
  }} />
);

const stateOf = (d: Dialog) => (
  <div class="row">
    {d.pinned && <Badge>pinned</Badge>}
    {d.muted && <span><Badge>muted</Badge>{d.muted_until && <> until <Time of={d.muted_until} /></>}</span>}
    {d.notification_level === "NOTIFICATION_LEVEL_NAMED_MENTIONS" && <Badge>only mentions by name</Badge>}
    {d.notification_level === "NOTIFICATION_LEVEL_NOTHING" && <Badge>no notifications</Badge>}
    {d.threads && d.threads.count !== "0" && <Badge>{plural(d.threads.count, "unread thread")}</Badge>}
    {d.marked_unread && <Badge>marked unread</Badge>}
    {d.hidden && <Badge>hidden</Badge>}
    {d.role === "PARTICIPANT_ROLE_UNSPECIFIED" && <Badge>no participant</Badge>}
  </div>
);

export function Dialogs({ user }: { user: string }) {
  const [hidden, setHidden] = useState(false);
  const { token, buttons } = usePages(user, hidden);
  const request = { user, with_hidden: hidden, page_size: pageSize, page_token: token };
  const page = useLoad(
    (signal) => call("TimelineService/ListDialogs", request, signal).catch(whileBuilding),
    [request],
  );
  return (
    <Section title={`Dialogs of ${user}`} tools={<Toggle on={hidden} set={setHidden}>Hidden ones too</Toggle>}>
      <Show of={page}>
        {(listed) => !listed ? <Note>The cluster is still building its dialogs. Ask again later.</Note> : (
          <>
            {listed.totals && <Totals of={listed.totals} />}
            <Table name="Dialogs" rows={listed.dialogs} id={(d) => d.timeline} empty="None that you may see." columns={{
              Timeline: (d) => <TimelineLink id={d.timeline} />,
              Unread: (d) => count(d.unread),
              "Read up to": (d) => `${count(d.read_seq_id)} of ${count(d.last_seq_id)}`,
              Active: (d) => <Time of={d.active_at} />,
              State: stateOf,
            }} />
          </>
        )}
      </Show>
      {buttons(page.data?.next_page_token)}
      <pre>{command("dialogs", hidden && "--hidden", user.startsWith("-") && "--", user)}</pre>
    </Section>
  );
}
