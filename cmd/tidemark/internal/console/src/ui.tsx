// The parts that pages are made of. All text goes into text nodes.

import { Fragment, type ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { Failure } from "./client.js";
import type { Fields } from "./fields.js";
import type { Loaded } from "./load.js";
import { href, type Params } from "./route.js";

/** The rows of a page of any list. */
export const pageSize = 50;

export type Tone = "good" | "warn" | "bad" | "";

export const Badge = (p: { tone?: Tone; children: Children }) =>
  <span class={`badge ${p.tone ?? ""}`}>{p.children}</span>;

export const Note = (p: { tone?: Tone; children: Children }) =>
  <p class={`note ${p.tone ?? ""}`} role={p.tone === "bad" ? "alert" : "status"}>{p.children}</p>;

/** Times are in UTC, as in the logs. With `millis`, the time of a message selects it, also on the command line. */
export function Time({ of, millis }: { of?: string; millis?: boolean }) {
  if (!of) return <>–</>;
  const text = new Date(of).toISOString().slice(0, millis ? 23 : 19).replace("T", " ");
  return <time dateTime={of} title={of}>{text} UTC</time>;
}

export const TimelineLink = ({ id }: { id: string }) => <a href={href("timeline", { id })}>{id}</a>;

export const MessageLink = (p: { timeline: string; seq: string; children?: Children }) =>
  <a href={href("message", { timeline: p.timeline, seq: p.seq })}>{p.children ?? `#${p.seq}`}</a>;

export const RunbookLink = ({ alert }: { alert: string }) =>
  <a href={href("runbook", { alert })} aria-label={`What to do about ${alert}`}>What to do</a>;

export const Section = (p: { title: string; tools?: Children; children: Children }) => (
  <section aria-label={p.title}>
    <div class="row heading"><h2>{p.title}</h2><div class="row">{p.tools}</div></div>
    {p.children}
  </section>
);

export const Toggle = (p: { on: boolean; set: (on: boolean) => void; children: Children }) =>
  <button type="button" aria-pressed={p.on} onClick={() => p.set(!p.on)}>{p.children}</button>;

/** Facts are names with values. Those without a value are left out. */
export const Facts = ({ of }: { of: Record<string, Children> }) => (
  <dl>
    {Object.entries(of).map(([name, value]) =>
      value ? <Fragment key={name}><dt>{name}</dt><dd>{value}</dd></Fragment> : null)}
  </dl>
);

const archiveLink = <a href={href("archive")}>See the archive</a>;

/** What an error means that a reader might take for a failure of the node or for a trim. */
const hints = new Map([
  ["ARCHIVE_UNAVAILABLE", <>Only archived messages are out of reach. {archiveLink}</>],
  ["ARCHIVE_DAMAGED", <>These messages were not trimmed, and the nodes' own data is intact. {archiveLink}</>],
  ["OVERLOADED", <>The node is up, and refuses some calls. <RunbookLink alert="TidemarkCallsRefused" /></>],
]);

/** Show keeps the last result in view while loading fails, and says so. */
export function Show<T>({ of: { data, error }, children }: { of: Loaded<T>; children: (data: T) => Children }) {
  const failure = error instanceof Failure ? error : undefined;
  const hint = hints.get(failure?.reason ?? "");
  return (
    <>
      {error && (
        <Note tone={failure?.status === 403 ? "warn" : "bad"}>
          {error.message}{failure?.transient && ". Trying again"}
          {data !== undefined && ". What follows is the last answer"}.
          {hint && <> {hint}</>}
        </Note>
      )}
      {data !== undefined ? children(data) : !error && <p class="soft" aria-busy="true">Loading…</p>}
    </>
  );
}

interface TableProps<T> {
  name: string;
  rows: readonly T[];
  columns: Record<string, (row: T) => Children>;
  empty?: string;
  /** Keeps the focus on its row while a live table changes. */
  id?: (row: T) => string;
}

export function Table<T>({ name, rows, columns, empty = "None.", id }: TableProps<T>) {
  if (!rows.length) return <p class="soft">{empty}</p>;
  const all = Object.entries(columns);
  return (
    <div class="scroll" role="group" aria-label={name} tabIndex={0}>
      <table aria-label={name}>
        <thead><tr>{all.map(([label]) => <th scope="col">{label}</th>)}</tr></thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={id?.(row) ?? i}>
              {all.map(([label, cell]) => <td data-label={label}><div>{cell(row)}</div></td>)}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Returns the token of the page of a list, and its buttons. The list starts again when a key changes. */
export function usePages(...keys: unknown[]) {
  const key = JSON.stringify(keys);
  const [state, set] = useState({ key, tokens: [] as string[] });
  const tokens = state.key === key ? state.tokens : [];
  const buttons = (next: string | undefined) => (next || tokens.length > 0) && (
    <div class="row">
      <button disabled={!tokens.length} onClick={() => set({ key, tokens: tokens.slice(0, -1) })}>Previous</button>
      <button disabled={!next} onClick={() => set({ key, tokens: [...tokens, next!] })}>Next</button>
      <span class="soft" role="status">Page {tokens.length + 1}</span>
    </div>
  );
  return { token: tokens.at(-1) ?? "", buttons };
}

export const valuesOf = (form: HTMLFormElement) => Object.fromEntries(new FormData(form)) as Params;

function empty(form: HTMLFormElement, name: string) {
  (form.elements.namedItem(name) as HTMLInputElement).value = "";
}

export const Inputs = ({ fields, values = {}, readOnly }: { fields: Fields; values?: Params; readOnly?: boolean }) => (
  <>
    {Object.entries(fields).map(([name, { label, hint, options, excludes, ...more }]) => (
      <label key={name + values[name]}>
        {label}
        {options ? (
          <select name={name} disabled={readOnly}>
            {options.map((option) => <option selected={option === values[name]}>{option}</option>)}
          </select>
        ) : (
          <input
            name={name} defaultValue={values[name]} placeholder={hint} required={more.required} readOnly={readOnly}
            type={more.type as "text"} autocomplete="off" autocapitalize="off" spellcheck={false}
            onInput={({ currentTarget }) => excludes && empty(currentTarget.form!, excludes)}
          />
        )}
      </label>
    ))}
  </>
);

/** Secret shows a key on one line, with a button that copies it. */
export function Secret({ label, of }: { label: string; of: string }) {
  const [outcome, setOutcome] = useState("");
  const copy = () => navigator.clipboard.writeText(of)
    .then(() => setOutcome("Copied."), () => setOutcome("The browser refuses. Select the text, and copy it."));
  return (
    <div class="row secret">
      <label>{label}<input readOnly value={of} onFocus={({ currentTarget }) => currentTarget.select()} /></label>
      <button type="button" onClick={copy}>Copy</button>
      <span class="soft" role="status">{outcome}</span>
    </div>
  );
}

/** Form calls only when it is sent, and not for each key. */
export const Form = (p: { fields: Fields; values?: Params; button: string; send: (values: Params) => void }) => (
  <form class="row" onSubmit={(event) => (event.preventDefault(), p.send(valuesOf(event.currentTarget)))}>
    <Inputs fields={p.fields} values={p.values} />
    <button class="primary">{p.button}</button>
  </form>
);
