// From the export of another system to the screens of its users.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { eventually, Pane } from "./pane.js";
import { cluster, script, shoot, useChat, visit } from "./visit.js";

useChat("--secure", "--nodes", "1");

/** Writes a text or JSON, and returns its path. */
async function file(name, content) {
  const path = join(cluster.dir, "exports", name);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, typeof content === "string" ? content : JSON.stringify(content));
  return path;
}

const jsonLines = (...values) => values.map((value) => JSON.stringify(value)).join("\n");
const second = (n) => 1709633700 + n;

// In each source, bob answers the first of ann's two questions. The ids differ from the SeqIds.
const [ship, cancel, yes] = ["Shall we ship?", "Shall we cancel?", "Yes, @ann"];

async function slack() {
  const reactions = [{ name: "+1", users: ["U1", "U2"], count: 2 }, { name: "shipit", users: ["U1"], count: 1 }];
  await file("slack/users.json", [{ id: "U1", name: "Ann Lee" }, { id: "U2", name: "Bob Ray" }]);
  await file("slack/channels.json", [
    { id: "C1", name: "from Slack", members: ["U1", "U2"] },
    { id: "C2", name: "archived", is_archived: true, members: ["U1"] },
  ]);
  await file("slack/from Slack/2024-03-05.json", [
    { ts: second(2), user: "U1", text: ship, files: [{ name: "plan.pdf", url_private: "https://files.example/1" }] },
    { ts: second(3), user: "U1", text: "", attachments: [{ fallback: "a card", text: cancel }], reactions },
    { ts: second(4), thread_ts: second(2), user: "U2", text: "Yes, <@U1>", edited: { user: "U2" } },
  ]);
  await file("slack/D1/2024-03-05.json", [{ ts: second(1), user: "U2", text: "secret" }]);
  return dirname(await file("slack/dms.json", [{ id: "D1", members: ["U2", "cy"] }]));
}

function telegram() {
  const message = (id, from_id, from, text, reply_to_message_id) =>
    ({ id, type: "message", date_unixtime: second(id), from_id, from, text, reply_to_message_id });
  const messages = [
    message(2, "user1", "Ann Lee", ship), message(3, "user1", "Ann Lee", cancel),
    message(4, "user2", "Bob Ray", yes, 2),
  ];
  const list = [
    { id: 1, type: "personal_chat", name: "Ann Lee", messages },
    { id: 2, type: "saved_messages", messages: [message(1, "user2", "Bob Ray", "secret")] },
  ];
  return file("result.json", { personal_information: { user_id: 2 }, chats: { list } });
}

function mattermost() {
  const line = (type, value) => ({ type, [type]: value });
  const teams = [{ name: "t", channels: [{ name: "c" }] }];
  const post = (n, user, message, more) =>
    ({ team: "t", channel: "c", user, message, create_at: 1000 * second(n), ...more });
  return file("bulk.jsonl", jsonLines(
    line("version", 1), line("channel", { team: "t", name: "c", display_name: "from Mattermost" }),
    line("user", { username: "a.lee", first_name: "Ann", last_name: "Lee", teams }),
    line("user", { username: "bob", first_name: "Bob", last_name: "Ray", teams }),
    line("post", post(2, "a.lee", ship, { replies: [post(4, "bob", "Yes, @a.lee")] })),
    line("post", post(3, "a.lee", cancel)),
    line("direct_post", post(1, "bob", "secret", { channel_members: ["bob", "dee"] }))));
}

/** Returns the function with which it has imported each source. */
async function importAll() {
  const users = await file("users.csv", "U1,ann\nU2,bob\nbob,bob\nuser1,ann\nuser2,bob\na.lee,ann\n");
  const take = async (from, path, ...flags) => cluster.run("import", "--from", from, await path, "--keep-times",
    "--prefix", "conv/", "--user-prefix", "user:", "--user-map", users, ...flags);
  const rows = (room) => [
    [2, room, "U1", "Ann Lee", ship, ""], [3, room, "U1", "Ann Lee", cancel, ""], [4, room, "U2", "Bob Ray", yes, 2],
    [1, room + "-private", "U2", "", "secret", ""],
  ].map(([id, room, sender, name, text, reply_to]) => ({ id, room, sender, name, text, reply_to, ts: second(id) }));
  const table = [Object.keys(rows("")[0]), ...rows("csv").map(Object.values)].map((row) => row.join(";")).join("\n");
  await Promise.all([
    take("slack", slack()), take("telegram", telegram()), take("mattermost", mattermost()),
    take("csv", file("rows.csv", table), "--map", "attributes.sender_name=name"),
    take("jsonl", file("rows.json", rows("json")), "--map", "attributes.sender_name=name"),
  ]);
  const members = "room,participant,name\ncsv,U1,from CSV\ncsv,U2,\njson,U1,from JSON\njson,U2,\n" +
    "csv-private,U2,\njson-private,U2,\n";
  await take("csv", file("members.csv", members), "--map", "title=name");
  return take;
}

test("users see their imported conversations, names and replies, and nobody else's", async (t) => {
  const page = await visit(t);
  const ann = await Pane.signIn(page, "ann");
  const take = await importAll();
  const bob = await Pane.signIn(page, "bob");
  const groups = ["from CSV", "from JSON", "from Mattermost", "from Slack"];
  // The ids of the sample groups are hashes.
  const titles = (pane) => pane.root.locator(".row").evaluateAll((rows) => rows
    .filter((row) => !/^conv\/[\da-f]{24}$/.test(row.dataset.conversation))
    .map((row) => row.querySelector("strong").textContent).sort());
  await eventually(() => titles(bob), ["Saved messages", "ann", "csv-private", "cy", "dee", ...groups, "json-private"]);
  await eventually(() => titles(ann), ["archived", "bob", ...groups]);
  await ann.shows(".list li:last-child strong", "archived");
  await shoot(page, "imported-lists");

  for (const title of ["bob", ...groups]) {
    await ann.open(title);
    if (/Slack|Mattermost/.test(title)) {
      await ann.has(ship, cancel);
      await ann.message(ship).getByRole("button", { name: "1 reply" }).click();
      await ann.has(ship, yes);
      await ann.shows(".message .sender", "ann (Ann Lee)", "bob (Bob Ray)");
      await ann.shows(".mentioned .mention", "@ann");
    } else {
      await ann.has(ship, cancel, yes);
      await ann.shows(".message .sender", "ann (Ann Lee)", "ann (Ann Lee)", "bob (Bob Ray)");
      await ann.shows(".quote", `In reply to ann: ${ship}`);
    }
    await shoot(page, "imported-" + title.replace("bob", "Telegram").replace("from ", ""));
  }
  await ann.act(ship, "Edit");
  await ann.send("Ship?");
  await bob.open("from Slack");
  await bob.has("Ship?", cancel);
  await bob.shows(".reactions button", "👍 2", ":shipit: 1");
  await bob.shows('.reactions [aria-pressed="true"]', "👍 2");
  await bob.shows(".detail", "File: plan.pdf https://files.example/1");

  await bob.open("from CSV");
  await bob.act(cancel, "Reply");
  await bob.send("No");
  await ann.row("from CSV").getByText("bob: No").waitFor();
  await ann.open("from CSV");
  await ann.shows(".quote", `In reply to ann: ${ship}`, `In reply to ann: ${cancel}`);
  await ann.open("from JSON");
  const anew = `room,sender,text,ts\njson,U2,earlier,${second(1)}\njson,U2,later,${second(5)}`;
  await take("csv", file("anew.csv", anew), "--anew");
  await ann.has("earlier", "later");
  await ann.open("archived");
  await ann.input.waitFor({ state: "hidden" });

  const { token } = await script("ann");
  const key = await file("token", token);
  const read = (id) => cluster.run("read", "conv/" + id, "--token-file", key);
  assert.match((await read("C1")).stdout, /Ship/);
  await Promise.all(["D1", "2", "@bob+dee", "csv-private"].map((id) => assert.rejects(read(id), /no participant/)));
});

test("a name without a title, and a SeqId in reply_to, show rightly", async (t) => {
  const message = (message_id, body, reply_to) =>
    ({ timeline: "conv/old", message_id, sender: "user:eve", type: "text", body, attributes: { reply_to } });
  await cluster.run("update", "conv/old", "--set", "name=Old");
  await cluster.run("import", await file("old.jsonl", jsonLines(
    message("2", ship), message("3", cancel), message("4", "imported", "2"), message(randomUUID(), "typed", "2"),
    { timeline: "conv/old", participant: { user: "user:eve", first_seq_id: 1 } })));
  const eve = await Pane.signIn(await visit(t), "eve");
  await eve.open("Old");
  await eve.shows(".quote", `In reply to eve: ${ship}`, `In reply to eve: ${cancel}`);
});
