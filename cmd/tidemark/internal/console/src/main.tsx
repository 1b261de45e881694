// The frame around the pages: who has signed in, and where to go.

import { render, type FunctionComponent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Dialog, Session, type Action } from "./action.js";
import type { WhoAmIResponse } from "./api.js";
import { callFastest, token } from "./client.js";
import { useLoad } from "./load.js";
import { finish } from "./oidc.js";
import { Outage } from "./outage.js";
import { Access } from "./pages/access.js";
import { Archive } from "./pages/archive.js";
import { Backups } from "./pages/backups.js";
import { Busiest } from "./pages/busiest.js";
import { Changes } from "./pages/changes.js";
import { Devices } from "./pages/devices.js";
import { Hooks } from "./pages/hooks.js";
import { Members } from "./pages/members.js";
import { Message } from "./pages/message.js";
import { Overview } from "./pages/overview.js";
import { Conversations } from "./pages/participants.js";
import { Policies } from "./pages/policies.js";
import { Runbook } from "./pages/runbook.js";
import { Search } from "./pages/search.js";
import { Timeline } from "./pages/timeline.js";
import { Timelines } from "./pages/timelines.js";
import { Trail } from "./pages/trail.js";
import { href, Round, useRoute, type Params } from "./route.js";
import { SignIn, signIn } from "./signin.js";
import { Show } from "./ui.js";

/** Each page has a title. One that is not in the menu names the entry that it belongs to. */
const pages = new Map<string, [string, FunctionComponent<{ params: Params }>, string?]>([
  ["overview", ["Overview", Overview]],
  ["members", ["Members", Members]],
  ["busiest", ["Busiest", Busiest]],
  ["timelines", ["Timelines", Timelines]],
  ["timeline", ["Timeline", Timeline, "timelines"]],
  ["conversations", ["Conversations", Conversations]],
  ["message", ["Message", Message]],
  ["search", ["Search", Search]],
  ["devices", ["Devices", Devices]],
  ["hooks", ["Hooks", Hooks]],
  ["changes", ["Changes", Changes]],
  ["policies", ["Policies", Policies]],
  ["archive", ["Archive", Archive]],
  ["access", ["Keys and grants", Access]],
  ["trail", ["Audit trail", Trail]],
  ["backups", ["Backups", Backups]],
  ["runbook", ["Runbooks", Runbook, "overview"]],
]);

function Shell({ caller }: { caller: WhoAmIResponse }) {
  const { page, params, round } = useRoute();
  const [action, ask] = useState<Action>();
  const [name, Page, entry = page] = pages.get(page) ?? ["No such page", () => null];
  const title = page === "timeline" ? `${name} ${params.id ?? ""}` : name;
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = `${title} · Tidemark`;
    heading.current!.focus(); // a screen reader then says where the link has led
  }, [title]);
  return (
    <Session.Provider value={{ caller, ask }}>
      <div class="shell">
        <header>
          <button class="skip" onClick={() => heading.current!.focus()}>Skip to the content</button>
          <div class="brand"><img src="icon.svg" alt="" width="24" height="24" />Tidemark</div>
          <nav aria-label="Pages">
            {[...pages].map(([id, [label, , parent]]) =>
              !parent && <a href={href(id)} aria-current={id === entry ? "page" : undefined}>{label}</a>)}
          </nav>
          <div class="caller row">
            <span class="soft">
              {caller.method === "anonymous" ? "Nobody has to sign in" : `${caller.principal}, by ${caller.method}`}
            </span>
            {token.get() && <button onClick={() => signIn("")}>Sign out</button>}
          </div>
        </header>
        <main>
          <h1 ref={heading} tabIndex={-1}>{title}</h1>
          <Outage quiet={entry === "overview" || entry === "members"} />
          <Round.Provider value={round}><Page key={title} params={params} /></Round.Provider>
        </main>
      </div>
      {action && <Dialog action={action} closed={() => ask(undefined)} />}
    </Session.Provider>
  );
}

function App({ problem }: { problem?: string }) {
  const [refused, setRefused] = useState(!!problem);
  useEffect(() => addEventListener("refused", () => setRefused(true)), []);
  const caller = useLoad((signal) => callFastest("AccessService/WhoAmI", {}, signal));
  if (refused) return <SignIn problem={problem} />;
  if (caller.data) return <Shell caller={caller.data} />;
  return <main class="narrow"><h1>Tidemark</h1><Show of={caller}>{() => null}</Show></main>;
}

const problem = await finish().then(() => undefined, (error: Error) => error.message);
render(<App problem={problem} />, document.getElementById("app")!);
