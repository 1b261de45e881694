// The runbooks, as the server of this page has them. They are made of paragraphs, numbered lists, tables and code.

import { send } from "../client.js";
import { useLoad } from "../load.js";
import { href, type Params } from "../route.js";
import { Section, Show, Table } from "../ui.js";

/** Inline renders code, bold text and links. The server has no other page of the docs, so it names those. */
const Inline = ({ of }: { of: string }) => (
  <>
    {of.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((part, i) => {
      if (i % 2 === 0) return part;
      if (part[0] === "`") return <code>{part.slice(1, -1)}</code>;
      if (part[0] === "*") return <strong>{part.slice(2, -2)}</strong>;
      const [text, target] = part.slice(1, -1).split("](") as [string, string];
      if (target[0] === "#") return <a href={href("runbook", { alert: target.slice(1) })}><Inline of={text} /></a>;
      const path = target.includes("://") ? target : ("docs/" + target).replace("docs/../", "");
      if (path.includes(text)) return <code>{path}</code>;
      return <><Inline of={text} /> <span class="soft">({path})</span></>;
    })}
  </>
);

function Grid({ of, name }: { of: string; name: string }) {
  const [head, , ...rows] = of.split("\n").map((line) => line.split("|").slice(1, -1).map((cell) => cell.trim()));
  const columns = head!.map((label, i) => [label, (row: string[]) => <Inline of={row[i]!} />] as const);
  return <Table name={name} rows={rows} columns={Object.fromEntries(columns)} />;
}

const Blocks = ({ of, name }: { of: string; name: string }) => (
  <>
    {of.trim().split(/\n{2,}/).map((block) => {
      if (block[0] === "|") return <Grid of={block} name={name} />;
      if (/^(```| {4})/.test(block)) return <pre>{block.replace(/^```.*\n?/gm, "")}</pre>;
      const [first, ...steps] = block.split(/^\d+\. /m);
      return (
        <>
          {first && <p><Inline of={first} /></p>}
          {steps.length > 0 && <ol class="steps">{steps.map((step) => <li><Inline of={step} /></li>)}</ol>}
        </>
      );
    })}
  </>
);

/** anchorOf returns the anchor by which the runbooks link to one of their headings. */
const anchorOf = (title: string) => title.toLowerCase().replaceAll(",", "").replaceAll(" ", "-");

export function Runbook({ params: { alert = "" } }: { params: Params }) {
  return (
    <Show of={useLoad((signal) => send("runbooks.md", undefined, signal))}>
      {(text) => {
        const [introduction, ...sections] = text.replace(/^# .*/, "").split(/^## /m);
        const all = sections.map((section) => /(.*)\n([^]*)/.exec(section)!);
        const wanted = all.filter(([, name]) => anchorOf(name!) === anchorOf(alert));
        return (
          <>
            {(wanted.length ? wanted : all).map(([, name, body]) =>
              <Section title={name!}><Blocks of={body!} name={name!} /></Section>)}
            <Section title="For every alert" tools={<a href={href("runbook")}>All runbooks</a>}>
              <Blocks of={introduction!} name="For every alert" />
            </Section>
          </>
        );
      }}
    </Show>
  );
}
