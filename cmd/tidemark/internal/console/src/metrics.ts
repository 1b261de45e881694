// The text format of Prometheus, as far as nodes write it. A metric that is not there is NaN.

interface Series {
  labels: Record<string, string>;
  value: number;
}

export type Metrics = Map<string, Series[]>;

/** Keeps only the wanted metrics, because the history holds many answers. Their names lose "tidemark_". */
export function parse(text: string, wanted: RegExp): Metrics {
  const metrics: Metrics = new Map();
  for (const [, name, labels = "", value] of text.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)) {
    if (!wanted.test(name!)) continue;
    const pairs = Array.from(labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g), ([, key, text]) => [key, text]);
    if (!metrics.has(name!)) metrics.set(name!, []);
    metrics.get(name!)!.push({ labels: Object.fromEntries(pairs), value: Number(value) });
  }
  return metrics;
}

export const sum = (values: number[]) => values.reduce((a, b) => a + b, 0);

export const values = (metrics: Metrics | undefined, name: string) => metrics?.get(name)?.map((s) => s.value) ?? [];

/** Returns the sum of all series of a metric. */
export const value = (metrics: Metrics | undefined, name: string) =>
  metrics?.has(name) ? sum(values(metrics, name)) : NaN;

/** Span is the metrics of one process at two times. */
export interface Span {
  from: Metrics;
  to: Metrics;
  seconds: number;
}

export const increase = ({ from, to }: Span, name: string) =>
  Math.max(0, sum(values(to, name)) - sum(values(from, name)));

/** Returns the 99th percentile of what a histogram has counted within spans. */
export function p99(spans: Span[], name: string): number {
  const counts = new Map<number, number>();
  for (const { from, to } of spans) {
    for (const [metrics, sign] of [[to, 1], [from, -1]] as const) {
      for (const { labels, value } of metrics.get(name + "_bucket") ?? []) {
        const bound = labels.le === "+Inf" ? Infinity : Number(labels.le);
        counts.set(bound, (counts.get(bound) ?? 0) + sign * value);
      }
    }
  }
  return quantile(0.99, [...counts].sort(([a], [b]) => a - b));
}

/** Does what histogram_quantile does. The buckets are in rising order, and the last bound is Infinity. */
export function quantile(share: number, buckets: [bound: number, upTo: number][]): number {
  const rank = share * (buckets.at(-1)?.[1] ?? 0);
  let [lower, below] = [0, 0];
  for (const [bound, upTo] of rank > 0 ? buckets : []) {
    if (upTo >= rank) return bound === Infinity ? lower : lower + ((bound - lower) * (rank - below)) / (upTo - below);
    [lower, below] = [bound, upTo];
  }
  return NaN;
}
