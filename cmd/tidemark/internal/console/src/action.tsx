// Whatever changes the cluster goes through one dialog. It shows the command line, asks, and reports.

import { createContext, type ComponentChildren as Children } from "preact";
import { useContext, useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { WhoAmIResponse } from "./api.js";
import { Failure } from "./client.js";
import { parsed, reworded, type Fields } from "./fields.js";
import type { Params } from "./route.js";
import { Inputs, Note, valuesOf, type Tone } from "./ui.js";

export interface Action {
  title: string;
  /** What it does, and what it risks. */
  effect: string;
  /** It cannot be undone. */
  final?: boolean;
  /** It changes nothing, so it can run again with other values. */
  harmless?: boolean;
  /** The functions below get the values as these fields have parsed them. */
  fields?: Fields;
  /** What the fields hold at first. */
  values?: Params;
  command(values: Params): string;
  /** Returns what the operator must confirm once more before the action runs, or "". */
  check?(signal: AbortSignal, values: Params): Promise<string>;
  /** Returns the report, and may say how far it is meanwhile. It is absent if only the command line can do it. */
  run?(signal: AbortSignal, values: Params, say: (progress: string) => void): Promise<string | Report>;
}

/** Report is a text, and what is shown below it. */
interface Report {
  text: string;
  more?: Children;
}

/** Session is who has signed in, and how to open the dialog. */
export const Session = createContext<{ caller: WhoAmIResponse; ask(action: Action): void }>(null!);

/** Reports whether the caller has a verb on the whole cluster. The page only hides by it: the nodes decide. */
export const useVerb = (verb: string) => useContext(Session).caller.verbs.includes(verb);

/** Act is the button of an action. A caller without the verb sees none. */
export function Act({ verb, label, ...action }: Action & { verb?: string; label?: string }) {
  const { caller, ask } = useContext(Session);
  if (verb && !caller.verbs.includes(verb)) return null;
  const name = label && `${label}: ${action.title}`;
  const style = action.final ? "final" : undefined;
  return <button class={style} aria-label={name} onClick={() => ask(action)}>{label ?? action.title}</button>;
}

const reportOf = (error: Error, changes: boolean) => changes && error instanceof Failure && error.uncertain
  ? `The outcome is unknown: ${error.message}. Look before you repeat it.` : `Failed: ${error.message}.`;

export function Dialog({ action, closed }: { action: Action; closed: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [controller] = useState(() => new AbortController());
  const [values, setValues] = useState(action.values ?? {});
  const [report, setReport] = useState<Report & { tone: Tone }>();
  const [warned, setWarned] = useState<Params>();
  const { fields = {}, harmless } = action;
  const [running, done] = [report?.tone === "", report?.tone === "good" && !harmless];
  useLayoutEffect(() => dialog.current!.showModal(), []);
  useEffect(() => void (report && dialog.current!.scrollTo(0, dialog.current!.scrollHeight)), [report?.tone]);
  useEffect(() => () => controller.abort(), []);
  async function submit(event: Event) {
    event.preventDefault();
    if (running || done) return;
    const caution = harmless ? "" : " Closing this does not undo what was sent.";
    const say = (text: string) => setReport({ tone: "", text: text + caution });
    say("Waiting for the cluster.");
    let changes = false;
    try {
      const given = parsed(fields, values);
      // Any input makes new values, which are checked again.
      const danger = warned === values ? "" : await action.check?.(controller.signal, given);
      if (danger) {
        setWarned(values);
        return setReport({ tone: "warn", text: `${danger} Nothing is changed yet. Confirm again to go on.` });
      }
      changes = !harmless;
      const result = await action.run!(controller.signal, given, say);
      setReport({ tone: "good", ...(typeof result === "string" ? { text: result } : result) });
    } catch (error) {
      setReport({ tone: "bad", text: reportOf(reworded(fields, error as Error), changes) });
    }
    dispatchEvent(new Event("acted"));
  }
  function edit(form: HTMLFormElement) {
    setValues(valuesOf(form));
    setReport(undefined); // it was about other values
  }
  return (
    <dialog ref={dialog} aria-labelledby="action" aria-describedby="effect" onClose={closed}>
      <form onSubmit={submit} onInput={(event) => edit(event.currentTarget)}>
        <h2 id="action">{action.title}</h2>
        <p id="effect">{action.effect}</p>
        <div class="fields"><Inputs fields={fields} values={action.values} readOnly={running || done} /></div>
        <h3>On the command line</h3>
        <pre>{action.command(parsed(fields, values, true))}</pre>
        <div aria-live="polite">{report && <Note tone={report.tone}>{report.text}</Note>}</div>
        {report?.more}
        <div class="row">
          <button type="button" onClick={() => dialog.current!.close()}>{report ? "Close" : "Cancel"}</button>
          {action.run && (
            <button class={action.final ? "primary final" : "primary"} aria-disabled={running || done}>Confirm</button>
          )}
        </div>
      </form>
    </dialog>
  );
}
