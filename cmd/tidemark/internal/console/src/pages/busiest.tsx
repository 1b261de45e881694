import type { Busiest as Answer, Load } from "../api.js";
import { call, Failure, settings } from "../client.js";
import { command, count, duration, plural } from "../format.js";
import { liveMillis, useLoad } from "../load.js";
import { go, type Params } from "../route.js";
import { Note, RunbookLink, Section, Show, Table, TimelineLink, Toggle } from "../ui.js";

const listed = 20;

const measures = ["time", "reads", "writes"] as const;

/** One node sums up for all. During an upgrade, the first that is asked may not know the option. */
async function ask(signal: AbortSignal): Promise<Answer> {
  let refusal: unknown;
  for (const node of [undefined, ...settings.nodes]) {
    try {
      return (await call("ClusterService/Status", { busiest: listed }, signal, node)).busiest!;
    } catch (error) {
      const isOld = error instanceof Failure && error.status === 400;
      const isDown = error instanceof Failure && error.transient && node !== undefined;
      if (!isOld && !isDown) throw error;
      refusal ??= error;
    }
  }
  throw refusal;
}

export function Busiest({ params }: { params: Params }) {
  const by = measures.find((name) => name === params.by) ?? "time";
  const value = (load: Load) => parseFloat(load[by] ?? "0");
  const first = (loads: Load[]) => loads.filter(value).sort((a, b) => value(b) - value(a)).slice(0, listed);
  const figures = {
    Reads: (l: Load) => count(l.reads), Writes: (l: Load) => count(l.writes), Time: (l: Load) => duration(l.time),
  };
  return (
    <>
      <div class="row">
        <span class="soft">Sort by</span>
        {measures.map((name) => <Toggle on={name === by} set={() => go("busiest", { by: name })}>{name}</Toggle>)}
        <RunbookLink alert="who-makes-the-load" />
      </div>
      <Show of={useLoad(ask, [], liveMillis)}>
        {({ total, timelines, callers, missing }) => (
          <>
            {missing.map((m) =>
              <Note tone="warn">Partial: the calls that {m.node_id} has served are missing: {m.reason}.</Note>)}
            <p class="soft">
              All calls of the last minute: {plural(total!.reads, "read")}, {plural(total!.writes, "write")},{" "}
              {duration(total!.time)}. Time adds up how long the calls took, including their waits.
            </p>
            <Section title="Timelines">
              <Table name="Busiest timelines" rows={first(timelines)} id={(l) => l.name}
                columns={{ Timeline: (l) => <TimelineLink id={l.name} />, ...figures }} />
            </Section>
            <Section title="Callers">
              <Table name="Busiest callers" rows={first(callers)} id={(l) => l.name}
                columns={{ Caller: (l) => l.name, ...figures }} />
            </Section>
            <p class="soft"><code>{command("top", `--sort=${by}`)}</code></p>
          </>
        )}
      </Show>
    </>
  );
}
