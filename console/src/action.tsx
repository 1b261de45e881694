// Whatever changes the cluster goes through one dialog. It shows the command line, asks, and reports.

import { createContext } from "preact";
import { useContext, useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { WhoAmIResponse } from "./api.js";
import { Failure } from "./client.js";
import type { Params } from "./route.js";
import { Inputs, Note, valuesOf, type Fields, type Tone } from "./ui.js";

export interface Action {
  title: string;
  /** What it does, and what it risks. */
  effect: string;
  /** It cannot be undone. */
  final?: boolean;
  fields?: Fields;
  /** What the fields hold at first. */
  values?: Params;
  command(values: Params): string;
  /** Returns what the operator must confirm once more before the action runs, or "". */
  check?(signal: AbortSignal, values: Params): Promise<string>;
  /** Returns the report, and may say how far it is meanwhile. It is absent if only the command line can do it. */
  run?(signal: AbortSignal, values: Params, say: (progress: string) => void): Promise<string>;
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

function reportOf(error: Error): string {
  const unknown = error instanceof Failure && error.transient && error.reason !== "ARCHIVE_UNAVAILABLE";
  return unknown ? `The outcome is unknown: ${error.message}. Look before you repeat it.` : `Failed: ${error.message}.`;
}

export function Dialog({ action, closed }: { action: Action; closed: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [controller] = useState(() => new AbortController());
  const [values, setValues] = useState(action.values ?? {});
  const [report, setReport] = useState<{ tone: Tone; text: string }>();
  const [warned, setWarned] = useState<Params>();
  const [running, done] = [report?.tone === "", report?.tone === "good"];
  useLayoutEffect(() => dialog.current!.showModal(), []);
  useEffect(() => () => controller.abort(), []);
  async function submit(event: Event) {
    event.preventDefault();
    if (running || done) return;
    const say = (text: string) => setReport({ tone: "", text: `${text} Closing this does not undo what was sent.` });
    say("Waiting for the cluster.");
    try {
      // Any input makes new values, which are checked again.
      const danger = warned === values ? "" : await action.check?.(controller.signal, values);
      if (danger) {
        setWarned(values);
        return setReport({ tone: "warn", text: `${danger} Nothing is changed yet. Confirm again to go on.` });
      }
      setReport({ tone: "good", text: await action.run!(controller.signal, values, say) });
    } catch (error) {
      setReport({ tone: "bad", text: reportOf(error as Error) });
    }
    dispatchEvent(new Event("acted"));
  }
  return (
    <dialog ref={dialog} aria-labelledby="action" aria-describedby="effect" onClose={closed}>
      <form onSubmit={submit} onInput={(event) => setValues(valuesOf(event.currentTarget))}>
        <h2 id="action">{action.title}</h2>
        <p id="effect">{action.effect}</p>
        <Inputs fields={action.fields ?? {}} values={action.values} readOnly={running || done} />
        <h3>On the command line</h3>
        <pre>{action.command(values)}</pre>
        <div aria-live="polite">{report && <Note tone={report.tone}>{report.text}</Note>}</div>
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
