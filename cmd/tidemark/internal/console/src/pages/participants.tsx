// The participants of a timeline, and the conversations of a user. Both are pages of one listing.

import { Act } from "../action.js";
import type { Conversation, ListParticipantsResponse, Participant, SetParticipantsRequest } from "../api.js";
import { call, ignoring, type Sparse } from "../client.js";
import type { Fields } from "../fields.js";
import { command, count, plural } from "../format.js";
import { useLoad } from "../load.js";
import { roleName, roleNames, roleOf } from "../participation.js";
import { go, href, type Params } from "../route.js";
import { Facts, Form, pageSize, Section, Show, Table, Time, TimelineLink, usePages } from "../ui.js";
import { Dialogs } from "./dialogs.js";

export const UserLink = ({ user }: { user: string }) => <a href={href("conversations", { user })}>{user}</a>;

type Page = Pick<ListParticipantsResponse, "participants" | "conversation" | "next_page_token">;

export function useParticipants(by: { timeline: string } | { user: string }) {
  const { token, buttons } = usePages(by);
  const page = useLoad<Page>(async (signal) => {
    const request = { ...by, page_size: pageSize, page_token: token };
    const listed = await call("TimelineService/ListParticipants", request, signal).catch(ignoring(404));
    return listed ?? { participants: [], next_page_token: "" };
  }, [by, token]);
  return { page, buttons: buttons(page.data?.next_page_token) };
}

const columns = {
  Role: (p: Participant) => roleName(p.role),
  "Sees from": (p: Participant) => `#${count(p.first_seq_id)}`,
  Joined: (p: Participant) => <Time of={p.joined_at} />,
};

async function change(request: Sparse<SetParticipantsRequest>, signal: AbortSignal): Promise<string> {
  const { conversation } = await call("TimelineService/SetParticipants", request, signal);
  if (!conversation) return "It is done.";
  return `It is done. ${request.timeline} has ${plural(conversation.count, "participant")}.`;
}

const wholeHistory = "all messages";

/** Returns the parts of an action that adds or changes a participant. The first choice of history changes none. */
function joining(timeline: string, fields: Fields, history: string, values: Params) {
  return {
    fields: {
      ...fields, role: { label: "Role", options: roleNames }, sees: { label: "Sees", options: [history, wholeHistory] },
      ...(!values.user && { earlier: { label: "Earlier messages are", options: ["unread", "read"] } }),
    },
    values,
    command: ({ user = values.user, role, sees, earlier }: Params) => command("participants", timeline,
      `--add=${user || "USER"}`, `--role=${role}`, sees === wholeHistory && "--history=all",
      earlier === "read" && "--mark-read"),
    run(signal: AbortSignal, { user = values.user, role, sees, earlier }: Params) {
      const first_seq_id = sees === wholeHistory ? "1" : "0";
      const mark_read = earlier === "read";
      return change({ timeline, add: [{ user, role: roleOf(role!), first_seq_id, mark_read }] }, signal);
    },
  };
}

const Add = ({ timeline }: { timeline: string }) => (
  <Act
    title="Add a participant"
    effect="The user gets what the grants for participants allow. History that it is given stays until it is removed."
    {...joining(timeline, { user: { label: "User", required: true } }, "new messages", { role: "writer" })}
  />
);

const actions = ({ timeline, user, role }: Participant) => (
  <div class="row">
    <Act
      label="Change" title={`Change the participant ${user}`}
      effect="A participant keeps the history that it has. If the user has left meanwhile, this adds it again."
      {...joining(timeline, {}, "the same messages", { user, role: roleName(role) })}
    />
    <Act
      label="Remove" title={`Remove the participant ${user}`} final
      effect="Its subscriptions end, its read marks are deleted, and nothing that is written afterwards reaches it."
      command={() => command("participants", timeline, `--remove=${user}`)}
      run={(signal) => change({ timeline, remove: [user] }, signal)}
    />
  </div>
);

const Settings = ({ of }: { of: Conversation }) => (
  <Facts of={{
    Count: `${plural(of.count, "participant")}, in version ${of.version}`,
    "Fan-out": of.fan_out ? "to the inbox of each participant" : "off: participants read the timeline itself",
    Delivers: of.fan_out && (of.always_fan_out ? "every append" : "the appends that ask for fan-out"),
    "Read marks": of.private_read_marks ? "private" : "shown to all participants",
    Deletions: of.private_deletions && "private: nobody learns that another has cleared or hidden the conversation",
    Threads: of.collapsed_threads && "collapsed: replies count only for their followers",
    Direct: of.direct && "at most two participants, who can block each other",
    Reactions: of.quiet_reactions && "quiet: only their sender and the author get them in the inbox",
    "Allowed reactions": !!of.reaction_limits?.keys.length && of.reaction_limits.keys.join(" "),
    "Reactions of a user": !!of.reaction_limits?.per_user && `at most ${of.reaction_limits.per_user} on one message`,
    "Becomes a channel": of.fan_out && !!of.channel_above && `above ${plural(of.channel_above, "participant")}`,
  }} />
);

export function Participants({ timeline }: { timeline: string }) {
  const { page, buttons } = useParticipants({ timeline });
  const can = useLoad((signal) => call("AccessService/Can", { timeline }, signal), [timeline]).data;
  const manages = !!page.data && !!can?.verbs.includes("recipients");
  return (
    <Section title="Participants" tools={manages && <Add timeline={timeline} />}>
      <Show of={page}>
        {(listed) => (
          <>
            {listed.conversation && listed.conversation.version !== "0" && <Settings of={listed.conversation} />}
            <Table name="Participants" rows={listed.participants} id={(p) => p.user} empty="Nobody." columns={{
              User: (p) => <UserLink user={p.user} />, ...columns, ...(manages && { Actions: actions }),
            }} />
          </>
        )}
      </Show>
      {buttons}
    </Section>
  );
}

function ConversationsOf({ user }: { user: string }) {
  const { page, buttons } = useParticipants({ user });
  return (
    <Section title={`Conversations of ${user}`}>
      <Show of={page}>
        {(listed) => (
          <Table name="Conversations" rows={listed.participants} empty="None that you may see." columns={{
            Timeline: (p) => <TimelineLink id={p.timeline} />, ...columns,
          }} />
        )}
      </Show>
      {buttons}
      <pre>{command("participants", `--user=${user}`)}</pre>
    </Section>
  );
}

export const Conversations = ({ params: { user } }: { params: Params }) => (
  <>
    <Form
      fields={{ user: { label: "User", required: true } }} values={{ user }} button="List"
      send={(values) => go("conversations", values)}
    />
    {user
      ? <><Dialogs user={user} /><ConversationsOf user={user} /></>
      : <p class="soft">Name a user to see its dialogs, and where it is a participant.</p>}
  </>
);
