import { useState } from "preact/hooks";
import type { ListTimelinesRequest, TimelineOrder } from "../api.js";
import { call, Failure, type Sparse } from "../client.js";
import { bytes, count, plural } from "../format.js";
import { useLoad } from "../load.js";
import { go, type Params } from "../route.js";
import { Form, pageSize, Section, Show, Table, Time, TimelineLink, Toggle, usePages } from "../ui.js";

const orders = new Map<string, TimelineOrder>([
  ["id", "TIMELINE_ORDER_UNSPECIFIED"], ["messages", "TIMELINE_ORDER_MESSAGES"], ["size", "TIMELINE_ORDER_BYTES"],
  ["activity", "TIMELINE_ORDER_ACTIVITY"],
]);

/** A call that looks at each timeline is not repeated by itself: it may have failed because there are too many. */
async function list(request: Sparse<ListTimelinesRequest>, scans: boolean, signal: AbortSignal) {
  try {
    return await call("TimelineService/ListTimelines", { ...request, without_content: true }, signal);
  } catch (error) {
    const transient = error instanceof Failure && error.transient;
    throw scans && transient ? new Error(`${error.message}. Ask again, or give a longer prefix`) : error;
  }
}

/** Count is on request only, because the node looks at every timeline with the prefix. */
function Count({ prefix }: { prefix?: string }) {
  const counted = useLoad((signal) => list({ prefix, count_only: true }, true, signal));
  return <Show of={counted}>{(all) => <span role="status">{plural(all.count, "timeline")}</span>}</Show>;
}

export function Timelines({ params: { prefix, by = "id" } }: { params: Params }) {
  const [counted, setCounted] = useState<{ prefix?: string }>();
  const { token, buttons } = usePages(prefix, by);
  const request = { prefix, order: orders.get(by), page_size: pageSize, page_token: token };
  const page = useLoad((signal) => list(request, by !== "id", signal), [request]);
  const total = counted && counted.prefix === prefix
    ? <Count key={prefix} prefix={prefix} /> : <button onClick={() => setCounted({ prefix })}>Count them</button>;
  const sort = (name: string) => go("timelines", { prefix, by: name === "id" ? "" : name });
  return (
    <>
      <Form
        fields={{ prefix: { label: "Prefix", hint: "conv/" } }} values={{ prefix }} button="List"
        send={(values) => go("timelines", values)}
      />
      <Section title={prefix ? `Beginning with ${prefix}` : "All that you may see"} tools={total}>
        <div class="row">
          <span class="soft">Sort by</span>
          {[...orders.keys()].map((name) => <Toggle on={name === by} set={() => sort(name)}>{name}</Toggle>)}
        </div>
        <small class="soft">
          To count, and for each page in another order than by id, the node looks at each timeline with the prefix.
        </small>
        <Show of={page}>
          {({ timelines }) => (
            <Table name="Timelines" rows={timelines} columns={{
              Timeline: (t) => <TimelineLink id={t.timeline} />,
              Messages: (t) => count(t.count),
              Size: (t) => bytes(t.bytes),
              "Last SeqId": (t) => count(t.last_seq_id),
              "Last message": (t) => <Time of={t.active_at} />,
              "Last entry": (t) => <Time of={t.last_server_time} />,
            }} />
          )}
        </Show>
        {buttons(page.data?.next_page_token)}
      </Section>
    </>
  );
}
