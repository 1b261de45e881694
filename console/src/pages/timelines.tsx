import { useState } from "preact/hooks";
import type { Timeline } from "../api.js";
import { call } from "../client.js";
import { bytes, count, plural } from "../format.js";
import { useLoad } from "../load.js";
import { go, type Params } from "../route.js";
import { Form, pageSize, Section, Show, Table, Time, TimelineLink, Toggle, usePages } from "../ui.js";

/** The cluster lists by id only, so the other orders hold within a page. */
const orders: Record<string, (t: Timeline) => number> = {
  id: () => 0,
  messages: (t) => Number(t.count),
  size: (t) => Number(t.bytes),
  activity: (t) => Date.parse(t.last_server_time ?? "") || 0,
};

/** Count is on request only, because the node looks at every timeline with the prefix. */
function Count({ prefix }: { prefix?: string }) {
  const counted = useLoad((signal) => call("TimelineService/ListTimelines", { prefix, count_only: true }, signal));
  return <Show of={counted}>{(all) => <span role="status">{plural(all.count, "timeline")}</span>}</Show>;
}

export function Timelines({ params: { prefix } }: { params: Params }) {
  const [order, setOrder] = useState("id");
  const [counted, setCounted] = useState<{ prefix?: string }>();
  const { token, buttons } = usePages(prefix);
  const page = useLoad(
    (signal) => call("TimelineService/ListTimelines", { prefix, page_size: pageSize, page_token: token }, signal),
    [prefix, token]);
  const descending = (a: Timeline, b: Timeline) => orders[order]!(b) - orders[order]!(a);
  const total = counted && counted.prefix === prefix
    ? <Count key={prefix} prefix={prefix} /> : <button onClick={() => setCounted({ prefix })}>Count them</button>;
  return (
    <>
      <Form
        fields={{ prefix: { label: "Prefix", hint: "conv/" } }} values={{ prefix }} button="List"
        send={(values) => go("timelines", values)}
      />
      <Section title={prefix ? `Beginning with ${prefix}` : "All that you may read"} tools={total}>
        <div class="row">
          <span class="soft">Sort this page by</span>
          {Object.keys(orders).map((name) => <Toggle on={name === order} set={() => setOrder(name)}>{name}</Toggle>)}
        </div>
        <Show of={page}>
          {({ timelines }) => (
            <Table name="Timelines" rows={timelines.toSorted(descending)} columns={{
              Timeline: (t) => <TimelineLink id={t.timeline} />,
              Messages: (t) => count(t.count),
              Size: (t) => bytes(t.bytes),
              "Last SeqId": (t) => count(t.last_seq_id),
              "Last entry": (t) => <Time of={t.last_server_time} />,
            }} />
          )}
        </Show>
        {buttons(page.data?.next_page_token)}
      </Section>
    </>
  );
}
