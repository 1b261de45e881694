import { useState } from "preact/hooks";
import type { SearchRequest, SearchResponse } from "../api.js";
import { send, settings, type Sparse } from "../client.js";
import { duration, plural } from "../format.js";
import { useLoad } from "../load.js";
import { merge } from "../merge.js";
import { go, type Params } from "../route.js";
import { Form, MessageLink, Note, Section, Show, Table, Time, TimelineLink, Toggle, usePages } from "../ui.js";

const [servers, pageSize] = [settings.search_urls ?? [], 20];

const Hits = ({ found, shown }: { found: SearchResponse; shown: boolean }) => (
  <>
    <Note tone={found.rebuilding ? "warn" : ""}>
      {found.total !== undefined && `${plural(found.total, "hit")}. `}
      {found.rebuilding ? "The index is being built, and hits may be missing."
        : `The index is at most ${duration(found.lag)} behind.`}
      {found.indexed_prefix && ` It has only timelines that begin with ${found.indexed_prefix}.`}
      {found.indexed_since && <> It has only messages since <Time of={found.indexed_since} />.</>}
    </Note>
    <Table name="Hits" rows={found.hits} empty="Nothing that you may read matches." columns={{
      Timeline: (hit) => <TimelineLink id={hit.timeline} />,
      SeqId: (hit) => hit.seq_id !== "0" && <MessageLink timeline={hit.timeline} seq={hit.seq_id} />,
      Time: (hit) => <Time of={hit.server_time} millis />,
      Sender: (hit) => hit.sender,
      Text: (hit) => shown || hit.seq_id === "0"
        ? <span class="payload">{hit.snippet.map(({ text, match }) => (match ? <mark>{text}</mark> : text))}</span>
        : <span class="soft">masked</span>,
    }} />
  </>
);

function Results({ params }: { params: Params }) {
  const [shown, setShown] = useState(false);
  const { token, buttons } = usePages(params);
  const { query, prefix, sender, type, timelines, best } = params;
  const request: Sparse<SearchRequest> = {
    query, prefix, sender, type, timelines: !!timelines, page_size: pageSize, page_token: token,
    order: best ? "SEARCH_ORDER_SCORE" : "SEARCH_ORDER_NEWEST",
  };
  const found = useLoad(async (signal) => {
    const ask = async (url: string): Promise<SearchResponse> =>
      JSON.parse(await send(url.replace(/\/$/, "") + "/tidemark.v1.SearchService/Search", request, signal));
    return merge(await Promise.all(servers.map(ask)), !!best, pageSize);
  }, [request]);
  const option = (name: string, label: string) =>
    <Toggle on={!!params[name]} set={(on) => go("search", { ...params, [name]: on ? "1" : "" })}>{label}</Toggle>;
  const tools = (
    <>
      {option("best", "Best first")}{option("timelines", "Find timelines")}
      <Toggle on={shown} set={setShown}>Show payloads</Toggle>
    </>
  );
  return (
    <Section title="Hits" tools={tools}>
      <Show of={found}>{(data) => <Hits found={data} shown={shown} />}</Show>
      {buttons(found.data?.next_page_token)}
    </Section>
  );
}

export function Search({ params }: { params: Params }) {
  if (!servers.length) {
    return <Note>No search server is known. Start one, and give its address with <code>--search-url</code>.</Note>;
  }
  return (
    <>
      <Form
        fields={{
          query: { label: "Words", hint: 'word "a phrase" -not' }, prefix: { label: "Prefix" },
          sender: { label: "Sender" }, type: { label: "Type" },
        }}
        values={params} button="Search" send={(values) => go("search", { ...params, ...values })}
      />
      {Object.keys(params).length > 0 && <Results params={params} />}
    </>
  );
}
