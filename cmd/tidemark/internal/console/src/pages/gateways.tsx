import { useRef } from "preact/hooks";
import type { GatewayFigures, ListSessionsResponse } from "../api.js";
import { historyMillis } from "../cluster.js";
import { count, duration, rounded } from "../format.js";
import { quantile } from "../metrics.js";
import { Badge, Section, Table } from "../ui.js";

const millis = (figures: GatewayFigures) => Number(figures.uptime_millis);

/** Returns a row for each stage, with what has happened between two reports of a gateway. */
function stagesOf(from: GatewayFigures, to: GatewayFigures) {
  const [seconds, bounds] = [(millis(to) - millis(from)) / 1000, [...to.bucket_seconds, Infinity]];
  const increase = (a?: string, b?: string) => Math.max(0, Number(b) - Number(a));
  return to.stages.map(({ stage, messages, buckets }, i) => {
    const before = from.stages[i]!;
    return {
      gateway: to.gateway, stage, messages, seconds, rate: increase(before.messages, messages) / seconds,
      buckets: bounds.map((bound, j): [number, number] => [bound, increase(before.buckets[j], buckets[j])]),
    };
  });
}

/** Keeps the last minutes of reports. It forgets those of a gateway that has started again. */
function useStages(latest: GatewayFigures[]) {
  const history = useRef<GatewayFigures[][]>([]);
  history.current = latest.map((now) => [
    ...(history.current.find((kept) => kept[0]!.gateway === now.gateway) ?? [])
      .filter((old) => millis(old) < millis(now) && millis(old) > millis(now) - historyMillis),
    now,
  ]);
  return history.current.flatMap((kept) => stagesOf(kept[0]!, kept.at(-1)!));
}

export function Gateways({ of }: { of: ListSessionsResponse }) {
  const stages = useStages(of.figures);
  const figures = (gateway: string) => of.figures.find((f) => f.gateway === gateway);
  const known = (n?: number) => (n === undefined ? "–" : count(n));
  return (
    <>
      <Section title="Gateways">
        <Table name="Gateways" rows={of.gateways} empty="No gateway is attached." columns={{
          Gateway: (g) => g,
          State: (g) => of.silent_gateways.includes(g)
            ? <Badge tone="bad">silent</Badge> : <Badge tone="good">answers</Badge>,
          Sessions: (g) => known(figures(g)?.sessions),
          Slow: (g) => known(figures(g)?.slow_sessions),
          Up: (g) => duration(Number(figures(g)?.uptime_millis) / 1000),
        }} />
      </Section>
      {stages.length > 0 && (
        <Section title="Delivery">
          <Table name="Delivery" rows={stages} columns={{
            Gateway: (s) => s.gateway,
            Stage: (s) => s.stage,
            "Since its start": (s) => count(s.messages),
            "A second": (s) => rounded(s.rate),
            p50: (s) => duration(quantile(0.5, s.buckets)),
            p99: (s) => duration(quantile(0.99, s.buckets)),
            Over: (s) => duration(s.seconds || NaN),
          }} />
          <small class="soft">
            A message counts for each session. Times run from its append. Rates and times are of all sessions, since
            you opened this page, and five minutes at most.
          </small>
        </Section>
      )}
    </>
  );
}
