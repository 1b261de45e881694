// The console in Chromium. The last test is the night of docs/operate/console.md, and kills the leader.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { countCalls } from "./calls.js";
import { Tab } from "./tab.js";
import { eventually, issuer, startBrowser, World } from "./world.js";

const world = new World();
let browser, alice;

const hostile = `<img src=x onerror="document.title='owned'">`;
const draft = (timeline, message_id, text, more) =>
  ({ timeline, message_id, sender: "bob", type: "text", payload: btoa(text), ...more });
const append = (...args) => world.call("TimelineService/Append", draft(...args));
const grant = (grant) => world.call("AccessService/ChangeAccess", { grant });
const search = (request) =>
  Promise.all(world.searchURLs.map((url) => world.call("SearchService/Search", request, url)));
const open = (t, key = world.admin, url = world.url) => Tab.open(t, browser, url, key);

before(async () => {
  await Promise.all([world.start(), startBrowser().then((b) => (browser = b))]);
  const items = Array.from({ length: 60 }, (_, i) =>
    [draft("conv/long", `m${i + 1}`, `line ${i + 1}`), draft(`room/${100 + i}`, "m", "hello")]).flat();
  await world.call("TimelineService/AppendBatch", { items });
  await world.call("TimelineService/Trim", { timeline: "conv/long", first_seq_id: "4" });
  await world.call("TimelineService/SetRecipients", { timeline: "conv/7", add: ["inbox/alice", "inbox/bob"] });
  await world.call("TimelineService/UpdateTimeline", { timeline: "conv/7", set: { title: hostile } });
  for (const [id, text] of [["a", "The secret is 42."], ["b", hostile], ["c", "a tpyo"]]) {
    await append("conv/7", id, text, { fan_out: { recipients: true } });
  }
  await world.call("TimelineService/Revise", { timeline: "conv/7", seq_id: "3", message_id: "r", redact: true });
  for (const [reader, read_seq_id] of [["alice#phone", "2"], ["bob#laptop", "1"]]) {
    await world.call("TimelineService/Ack", { reader, items: [{ timeline: "conv/7", read_seq_id }] });
  }
  await world.call("TimelineService/SetPolicy", { policy: { prefix: "conv/", max_messages: "1000" } });
  await grant({ subject: "role:everyone", verbs: ["read", "tail"], scope: "conv/" });
  await grant({ subject: "alice", verbs: ["read"], scope: "conv/long", deny: true });
  alice = await world.keyOf("alice");
  await world.cli("backup", join(world.dir, "full.tmb"));
  await world.startSearch("conv/", "room/");
  await eventually(async () => assert.deepEqual((await search({ sender: "bob" })).map((r) => r.total), ["59", "60"]));
});
after(() => Promise.all([browser?.close(), world.stop()]));

/** Each page but that of devices, what it shows, and how many calls a second it may make while it stays open. */
const pages = [
  ["overview", /n\d leads, in term.*n3 (leader|voter) reachable.*expiry 0 – .* ago \d+ idle.*Restore point \d{4}-/, 2],
  ["members", /survives the loss of 1/, 1],
  ["busiest", /All calls of the last minute: [\d,]+ reads?, .*Timelines .*Callers .*admin/, 1 / 3],
  ["timelines", /conv\/7 3 .*conv\/long 57/, 0],
  ["timeline?id=conv/7", /Redacts #3.*redacted.*masked.*beyond the newest 1,000.*alice#phone.*inbox\/bob/, 0],
  ["message?timeline=conv/7&seq=2", /Replicas 3 of 3.*Inboxes 2.*Stored by 1 of 2 alice#phone Read by 1 of 2/, 0],
  ["search?query=secret", /1 hit\. .*conv\/7 #1/, 0],
  ["hooks", /No hook that you may see has run/, 1 / 3],
  ["changes", /No change yet/, 1 / 3],
  ["policies", /conv\/ Trims what is beyond the newest 1,000/, 0],
  ["archive", /This cluster has no archive/, 1],
  ["access?principal=alice&verb=read&timeline=conv/7", /Yes: alice has read on conv\/7.*role:everyone allow/, 0],
  ["trail", /has verified the digests.*key\.create/, 0],
  ["backups", /point: \d{4}-.* as of \S+ \S+ UTC admin .* backup full sent n\d [\d,]+ \S+ \S*B \S+ \S+ UTC Take/,
    7 / 3],
  ["runbook?alert=TidemarkNoLeader", /^Runbooks TidemarkNoLeader .* tidemark status .* For every alert/, 0],
  ["runbook?alert=a-full-disk", /^Runbooks A full disk .* 64 MiB [^|]*waits until you free space.* For every alert/, 0],
];

test("every page is accessible, at both widths and in both schemes", async (t) => {
  const tab = await open(t);
  await eventually(async () => {
    await append("load", String(Math.random()), "for the charts");
    assert.match(await tab.text(), /Appends a second [\d.]*[1-9].*Commit, p99 \d.*Fsync, p99 \d/);
  });
  for (const [route, shown] of pages) {
    await tab.go(route, shown);
    await tab.inspect(route.split("?")[0]);
    assert.doesNotMatch(await tab.text(), /secret is/, "a payload is not masked");
  }
  await tab.go("search?query=secret", /masked/);
  await tab.click("Show payloads");
  await tab.shows(/^secret$/, "mark");
});

test("an open page makes few calls, and a hidden one none", async (t) => {
  const tab = await open(t);
  const { check, callsWithin } = await countCalls(t, tab);
  for (const [route, shown, most] of pages) await tab.go(route, shown).then(() => check(route, most));
  await tab.go("timeline?id=conv/7", /masked/);
  await tab.click("Live");
  await check("live tail", 2);

  const hide = (value) => tab.page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, value);
  await hide(true);
  await callsWithin(1);
  await check("hidden", 0);
  await hide(false);
  await check("visible again", 2);
});

test("leaving a page cancels its calls", async (t) => {
  const tab = await open(t);
  // The first page lists timelines too, and its call could be taken for that of the list.
  await tab.go("message", /Name a message/);
  await tab.page.route("**/ListTimelines", () => {});
  const [request] = await Promise.all([tab.page.waitForRequest("**/ListTimelines"), tab.go("timelines", /Loading/)]);
  const cancelled = tab.page.waitForEvent("requestfailed", { predicate: (r) => r === request, timeout: 10_000 });
  await Promise.all([cancelled, tab.go("message", /Name a message/)]);
});

test("a node serves the page, and a key gets only its own rights", async (t) => {
  const tab = await open(t, "", world.nodes[1].url + "/console#/timelines");
  await tab.fill({ "API key or token": "tmk_wrong" });
  await tab.click("Sign in");
  await tab.shows(/refuses this key/);
  await tab.inspect("signin");
  await tab.fill({ "API key or token": alice });
  await tab.page.keyboard.press("Enter");
  await tab.shows(/conv\/7/);
  assert.doesNotMatch(await tab.text(), /conv\/long|room\//);
  await tab.go("overview", /leads, in term.*those of n2 only/);
  await tab.go("members", /needs the verb member/);
  assert.equal(await tab.page.locator("main button").count(), 0);
  await tab.go("timeline?id=conv/long", /needs read/);
  await tab.go("trail", /needs audit/);
  await tab.go("devices", /needs audit/);
  await tab.go("changes", /needs changes/);
  await tab.click("Sign out");
  await tab.shows(/API key or token/);
});

test("a node withholds payloads from an operator, and from a reader until they are asked for", async (t) => {
  await grant({ subject: "olga", verbs: ["inspect"] });
  const [olga, reader, answers] = [await open(t, await world.keyOf("olga")), await open(t), []];
  for (const { page } of [olga, reader]) {
    page.on("requestfinished", (request) => answers.push(request.response().then((response) => response.text())));
  }
  const fetched = async () => (await Promise.all(answers)).some((text) => text.includes(btoa("hello")));
  for (const [tab, offer] of [[olga, /Payloads need the verb/], [reader, /Show payloads/]]) {
    await tab.go("timelines?prefix=room/", /room\/101 1 /);
    for (const route of ["timeline?id=room/101", "message?timeline=room/101&seq=1", "changes?prefix=room/"]) {
      await tab.go(route, route.startsWith("changes") ? /No change yet/ : RegExp(`^${route[0]}.*masked`, "i"));
      await tab.shows(offer);
    }
    await tab.click("Live");
    await tab.shows(/room\/101 appended #1 [^#]* bob masked/);
  }
  assert.equal(await fetched(), false);
  await olga.go("timeline?id=room/101", /Payloads need the verb read/);
  await olga.inspect("inspect");
  const forced = await olga.page.evaluate(() => fetch("/nodes/0/tidemark.v1.TimelineService/Read", {
    method: "POST", body: `{"timeline": "room/101"}`,
    headers: { "Content-Type": "application/json", Authorization: "Bearer " + sessionStorage.token },
  }).then((response) => response.status));
  assert.equal(forced, 403);
  await reader.click("Show payloads");
  await reader.shows(/room\/101 appended #1 [^#]* bob hello/);
  await reader.go("message?timeline=room/101&seq=1", /masked/);
  await reader.click("Show payloads");
  await reader.shows(/hello Digest [0-9a-f]{32}/);
  assert.equal(await fetched(), true);
});

test("the hits of two search servers are merged into pages", async (t) => {
  const tab = await open(t);
  const links = () => tab.page.locator("tbody td:nth-child(2) a").evaluateAll((all) => all.map((a) => a.hash));
  for (const best of ["", "1"]) {
    await tab.go(`search?sender=bob&best=${best}`, /119 hits.*begin with conv\/ or room\//);
    const seen = new Set();
    for (let page = 1; page <= 6; page++) {
      await eventually(async () => {
        const shown = await links();
        assert.ok(shown.length === (page < 6 ? 20 : 19) && !shown.some((link) => seen.has(link)), `page ${page}`);
        shown.forEach((link) => seen.add(link));
      });
      if (page === 1) await tab.shows(/Text conv\/7 #2 .* conv\/7 #1 .* room\/159 #1/);
      if (page < 6) await tab.click("Next");
    }
    assert.ok(await tab.page.getByRole("button", { name: "Next" }).isDisabled());
  }
});

test("a backup that nobody has stored is no restore point", async (t) => {
  const tab = await open(t);
  await tab.page.route("**/Status", async (route) =>
    route.fulfill({ json: { ...(await world.call("ClusterService/Status")), restore_point: undefined } }));
  await tab.page.reload();
  await tab.shows(/Restore point not known; a backup of \S+ \S+ UTC was sent, but not confirmed as stored/);
});

test("the trail tells whether a backup is overdue", async (t) => {
  const tab = await open(t);
  let hours = 25;
  let backup_schedules = [];
  await tab.page.route("**/Status", async (route) => {
    const cluster_time = new Date(Date.now() + hours * 3600_000).toISOString();
    return route.fulfill({ json: { ...(await world.call("ClusterService/Status")), cluster_time, backup_schedules } });
  });
  await tab.page.reload();
  await tab.shows(/Restore point \S+ \S+ UTC, 1\.04 d ago/);
  assert.doesNotMatch(await tab.text(), /TidemarkBackupTooOld/);
  hours = 27;
  await tab.page.reload();
  await tab.shows(/TidemarkBackupTooOld No node has delivered .* Restore point: \S+ \S+ UTC, 1\.1\d d ago/);
  backup_schedules = [{ name: "weekly", every: "604800s", due_at: new Date(Date.now() + 604800_000).toISOString() }];
  await tab.page.reload();
  await tab.shows(/weekly on time/);
  await tab.shows(/Restore point \S+ \S+ UTC, 1\.1\d d ago/);
  assert.doesNotMatch(await tab.text(), /TidemarkBackupTooOld/);
});

test("the overview tells of settings, deadlines, schedules and the standby", async (t) => {
  const tab = await open(t);
  const past = new Date(Date.now() - 60_000).toISOString();
  const groups = [{ node_ids: ["n1", "n2"] }, { node_ids: ["n3"] }];
  await tab.page.route("**/Status", async (route) => {
    const status = await world.call("ClusterService/Status");
    const standby = { node_id: "far", leader: false, role: "MEMBER_ROLE_NON_VOTER", standby: true, standby_lag: "90s" };
    return route.fulfill({ json: {
      ...status, members: [...status.members, { ...status.members[0], ...standby }], upgrade_held_reason: "far is old",
      setting_differences: [
        { flag: "--jwt-issuer", groups, unchanged_for: "901s" }, { flag: "--tls-ca", groups, unchanged_for: "5s" },
      ],
      deadlines: [{ kind: "api-key", name: "gateway", holder: "", expires_at: past }],
      backup_schedules: [{ name: "nightly", every: "86400s", due_at: past }],
    } });
  });
  await tab.page.reload();
  await tab.shows(/among the nodes\. --jwt-issuer .*a minute behind\. far .*its backup in time\. nightly/);
  await tab.shows(/--tls-ca \(n1, n2\) and \(n3\).*api-key gateway .* expired.*far standby.*far is old.*nightly overdue/);
});

test("a cluster without certificates asks nobody to sign in", async (t) => {
  const port = world.port + 40;
  await world.spawn(["dev", "--nodes=1", `--data-dir=${join(world.dir, "open")}`, `--base-port=${port}`], /^Ctrl-C/);
  const tab = await open(t, "", `http://127.0.0.1:${port + 2}/console`);
  await tab.shows(/n1 leads/);
  await tab.shows(/Nobody has to sign in/, "header");
  await tab.go("members", /Add a member/);
  await tab.act("Compare all members", {}, /audit --state/, /No difference/);
  await tab.go("trail", /no audit trail/);
  await tab.go("search", /No search server/);
  await tab.go("devices", /No gateway/);
  await tab.go("access", /need a cluster with certificates/);
});

test("signing in by OpenID Connect proves the verifier", async (t) => {
  const tab = await open(t, "", world.url + "#/members");
  let asked;
  await tab.page.route(issuer + "/**", (route) => {
    const { pathname, searchParams } = new URL(route.request().url());
    if (pathname === "/authorize") {
      asked = searchParams;
      const back = `${asked.get("redirect_uri")}?code=c&state=${asked.get("state")}`;
      return route.fulfill({ contentType: "text/html", body: `<meta http-equiv="refresh" content="0;${back}">` });
    }
    let json = { issuer, authorization_endpoint: issuer + "/authorize", token_endpoint: issuer + "/token" };
    if (pathname === "/token") {
      const { code, code_verifier } = route.request().postDataJSON();
      const proven = createHash("sha256").update(code_verifier).digest("base64url") === asked.get("code_challenge");
      json = proven && code === "c" ? { access_token: alice } : { error: "invalid_grant" };
    }
    return route.fulfill({ headers: { "Access-Control-Allow-Origin": "*" }, json });
  });
  await tab.click("Sign in at id.example.com");
  await tab.shows(/alice, by key/, "header");
  assert.equal(tab.page.url(), world.url + "#/members");
  await tab.page.goto(world.url + "?code=c&state=forged");
  await tab.shows(/has not begun that sign-in/);
});

test("timelines are paged, read both ways and tailed, and their text is never HTML", async (t) => {
  const tab = await open(t);
  await tab.go("timelines?prefix=room/", /room\/149 .* Page 1/);
  await tab.click("Next");
  await tab.click("Count them");
  await tab.shows(/60 timelines.* entry room\/150 .*Page 2/);
  await append("room/155", "large", "x".repeat(500));
  for (const order of ["activity", "messages", "size"]) {
    await tab.click(order);
    await eventually(async () => assert.match(await tab.text("[aria-pressed=true]"), RegExp(order)));
    await tab.shows(/looks at each timeline.* entry room\/155 2 .*Page 1/);
  }
  await tab.click("Next");
  await tab.shows(/entry room\/149 .* room\/159 .*Page 2/);
  const largest = await world.cli("timelines", "--prefix=room/", "--sort=bytes", "--top=1");
  assert.match(largest, /^TIMELINE.*\nroom\/155 .*\n$/);
  await tab.go("timeline?id=conv/long", /Content #60 .* #11 /);
  await tab.click("Older");
  await tab.shows(/Content #10 .*Everything before #4 is gone/);
  await tab.click("Newer");
  await tab.shows(/Content #60 /);
  for (const [from, last] of [["m5", 54], ["1", 53], ["7", 56], ["2001-01-01", 53]]) {
    await tab.fill({ "From SeqId, time or message id": from });
    await tab.click("Go");
    await tab.shows(RegExp(`Content #${last} `));
  }
  const [, shownTime] = /#9 (\S+ \d\d:\d\d:\d\d\.\d{3} UTC)/.exec(await tab.text("main"));
  const ofThatTime = await world.cli("read", "conv/long", "--from-time", shownTime, "--to-time", shownTime);
  assert.match(ofThatTime, /^9 /m);
  await tab.fill({ "From SeqId, time or message id": shownTime });
  await tab.click("Go");
  await tab.shows(RegExp(`#9 ${shownTime}`));
  await tab.click("What would it trim?");
  await tab.shows(/would trim 0 messages in 0 of 1 timeline/);
  await tab.click("Live");
  await tab.shows(/Content #60 /);
  await append("conv/long", "m61", "news");
  await tab.shows(/Content #61 /);

  await tab.go("timeline?id=conv/7", /bob#laptop/);
  await tab.fill({ "Who has read up to SeqId": "2" });
  await tab.click("Ask");
  await tab.shows(/Updated alice#phone 2 2 [^#]* Recipients/);
  await tab.click("Show payloads");
  await tab.shows(/<img src=x.*The secret is 42/);
  assert.equal(await tab.page.locator("main img").count(), 0);

  await tab.go("changes?prefix=room/", /No change yet/);
  await append("room/100", "later", "news");
  await tab.shows(/room\/100 appended #2/);
  assert.doesNotMatch(await tab.text(), /skips some/);
  await tab.click("Live");
  await tab.shows(/room\/149 appended #1/);
  await tab.click("Next");
  await tab.shows(/Content room\/150 .*room\/100 appended #2/);
});

test("policies, grants and keys are changed, and the trail proves it", async (t) => {
  const tab = await open(t);
  await tab.go("policies", /conv\//);
  const match = "A prefix that does not end in / matches";
  const one = { Prefix: "conv/long", [match]: "only the timeline with this id" };
  const policy = { ...one, "Trim what is beyond the newest so many messages": "50" };
  await tab.act("Try a policy", policy, /long --exact --max-messages=50 --dry-run/, /would trim \d messages in 1/);
  await tab.click("Set a policy");
  await tab.fill(policy);
  await tab.click("Confirm");
  await tab.shows(/would trim \d messages in 1 of 1 timeline: conv\/long .*Confirm again/, "dialog");
  await tab.click("Close");
  assert.equal((await world.call("TimelineService/ListPolicies")).policies.length, 1);
  const aged = (age) => ({ ...one, "Trim what is older than, in hours": age });
  await tab.act("Try a policy", aged("1d12h"), /--max-age=1d12h --dry-run/, /would trim 0 messages/);
  await tab.act("Try a policy", aged("30 days"), /--dry-run/, /^Failed.*30 days is not a number of hours/);
  const quoted = { Prefix: "it's; x", [match]: "every id that begins so", "Trim what is older than, in hours": "48" };
  await tab.act("Set a policy", quoted, /'it'\\''s; x'/, /is set/);
  await tab.shows(/older than 2 d/);
  await tab.act("Remove: Remove the policy of it's; x", {}, /policy remove/, /is removed/);

  await tab.go("access?principal=alice&verb=read&timeline=conv/long", /No: alice.*alice deny read conv\/long/);
  await tab.act("Revoke: Revoke read of alice", {}, /revoke alice read conv\/long --deny/, /in force/);
  await tab.shows(/Yes: alice has read/);
  const wrong = { Subject: "carol", Verbs: "fly", Scope: "room/" };
  await tab.act("Grant verbs", wrong, /grant carol fly room\//, /^Failed.*fly/);
  const key = { Name: "c1", Principal: "carol", "Lifetime in hours": "1" };
  await tab.click("Create a key");
  await tab.fill(key);
  await tab.shows(/key create c1 --principal=carol --lifetime=1h/, "dialog pre");
  await tab.click("Confirm");
  const carol = await open(t, await tab.page.getByLabel("The key", { exact: true }).inputValue());
  await tab.click("Close");
  await carol.shows(/carol, by key/, "header");
  await tab.act("Revoke: Revoke the key c1", {}, /key revoke c1/, /in force/);
  await carol.shows(/refuses this key/);

  await tab.go("trail", /key\.revoke.*key\.create/);
  await tab.click("Verify the whole trail");
  await tab.shows(/whole chain is intact, from #1 /);
  await tab.page.route("**/Read", async (route) => {
    const json = await world.call("TimelineService/Read", route.request().postDataJSON());
    json.messages.find((m) => m.seq_id === "3").sender = "mallory";
    return route.fulfill({ json });
  });
  await tab.click("Verify the whole trail");
  await tab.shows(/chain is broken at #3/);
});

test("members are changed by keyboard", async (t) => {
  const tab = await open(t);
  const { keyboard } = tab.page;
  await tab.shows(/leads/);
  for (const key of [...Array(15).fill("Shift+Tab"), "Enter"]) await keyboard.press(key);
  await tab.shows(/^Members.*survives/);
  for (const key of ["Tab", "Enter"]) await keyboard.press(key);
  await tab.shows(/tidemark member add NODE-ID/, "dialog");
  await tab.inspect("dialog");
  await keyboard.press("Escape");
  assert.equal(await tab.page.locator(":focus").innerText(), "Add a member");
  const n9 = { "Node id": "n9", "Raft address": `127.0.0.1:${world.port + 71}` };
  await tab.act("Add a member", n9, /member add n9 127/, /without a vote/);
  await tab.act("Promote: Promote n9", {}, /member promote n9/, /^Failed.*n9/);
  const [client, http] = [70, 72].map((offset) => `127.0.0.1:${world.port + offset}`);
  await world.paste([ // without --join, the node does not ask for its vote
    "tidemark cert node n9 --host=127.0.0.1",
    `tidemark serve --node-id=n9 --data-dir=n9 --listen=${client} --raft-listen=${n9["Raft address"]} ` +
      `--http-listen=${http} --tls-cert=certs/node-n9.crt --tls-key=certs/node-n9.key --tls-ca=certs/ca.crt`,
  ]);
  await tab.shows(/n9 non-voter reachable [1-9][\d,]* [01] /);
  await tab.act("Promote: Promote n9", {}, /member promote n9/, /n9 votes now/);
  await tab.shows(/of its 4 voters.*n9 voter reachable/);
  await tab.act("Remove: Remove n9 for good", {}, /member remove n9/, /members are n1, n2, n3\./);
  await tab.act("Snapshot: Take a snapshot of n2", {}, /snapshot --endpoints 127/, /snapshot at log index/);
  await tab.page.route("**/nodes/2/**/Audit", async (route) => {
    const json = await (await route.fetch()).json();
    return route.fulfill({ json: { ...json, digest: "AAAA" } });
  });
  await tab.act("Compare all members", {}, /audit --state/, /^Failed: the nodes differ: n1 has .*; n3 has /);
  const { leader_id } = await world.call("ClusterService/Status");
  const ready = () => world.status(world.nodes.find((node) => node.name === leader_id).url + "/readyz");
  await tab.act(`Drain: Prepare ${leader_id} for a stop`, {}, /member drain n\d$/, /is drained.*can stop it now/);
  await tab.shows(RegExp(`${leader_id} voter drained`));
  await tab.inspect("drained");
  assert.equal(await ready(), 503);
  await tab.act(`Resume: Let ${leader_id} serve again`, {}, /member resume n\d$/, /serves again/);
  assert.equal(await ready(), 200);
  assert.match(await world.cli("member", "drain", leader_id), /drained/);
  assert.doesNotMatch(await world.cli("member", "resume", leader_id), /drained/);
  await tab.act(`Hand over: Make ${leader_id} the leader`, {}, /leader transfer n\d/, RegExp(`${leader_id} leads now`));
});

test("a night: the leader's machine dies, and the operator replaces it", async (t) => {
  // A page begins with the first node, so its death takes the page's own connection too.
  await eventually(async () => {
    await world.cli("leader", "transfer", "n1").catch(() => {});
    assert.equal((await world.call("ClusterService/Status")).role, "leader");
  });
  const [tab, tail] = [await open(t), await open(t)];
  await tab.shows(/n1 leads/);
  await tail.go("timeline?id=conv/7", /masked/);
  await tail.click("Live");
  process.kill(world.nodes[0].pid, "SIGKILL");

  await t.test("1. the alert", () => tab.shows(/n[23] leads.*TidemarkNodeDown.*TidemarkMemberUnreachable .*? n1 What/));
  await t.test("2. the cause", async () => {
    await tab.shows(/n1 voter unreachable.*n1: .*connection refused/);
    await tab.inspect("night");
    await tab.page.getByRole("link", { name: "What to do about TidemarkNodeDown" }).click();
    await tab.shows(/^Runbooks TidemarkNodeDown /);
    await tab.go("members", /next loss of a voter stops all writes.* n1 voter unreachable 127.*n1 was last heard at .* reports: /);
    await tab.inspect("member-down");
    await tab.go("overview", /TidemarkNodeDown A node does not answer\. n1 \(127\.0\.0\.1:\d+\) What/);
    await tab.go("members", /Replace/);
  });
  await t.test("3. nothing is lost", async () => {
    await world.cli("append", "conv/7", "still here", "--sender=bob");
    await tail.shows(/Content #5 /);
    await tail.page.getByRole("link", { name: "#5" }).click();
    await tail.shows(/Replicas 2 of 3 n1 unreachable/);
  });
  await t.test("4. the repair", async () => {
    await tab.click("Replace: Replace n1");
    await tab.fill({ "Its empty data directory": "new" });
    await tab.shows(/^tidemark member remove n1 .* cert node n4 .* serve --node-id=n4 --data-dir=new /, "dialog pre");
    await tab.click("Confirm");
    await tab.shows(/n1 is removed\. Start n4 now/, "dialog");
    await tab.inspect("replace");
    await world.paste((await tab.page.locator("dialog pre").innerText()).split("\n").slice(2));
    await tab.shows(/n4 has joined, has caught up, and votes\. The members are n2, n3, n4\./, "dialog");
    await tab.click("Close");
    await tab.shows(/survives the loss of 1 of its 3/);
  });
  await t.test("5. the proof", async () => {
    await eventually(async () => {
      await tab.click("Compare all members");
      const effect = await tab.text("dialog");
      await tab.click("Cancel");
      assert.match(effect, /Each member reads/);
    });
    await tab.act("Compare all members", {}, /audit --state/, /No difference: 3 nodes/);
    await tab.go("overview", /leads.*Alerts that would fire/);
    assert.doesNotMatch(await tab.text(), /TidemarkNodeDown|TidemarkMemberUnreachable/);
    await tab.go("trail", /admin [^#]*? member\.remove done[^#]*n1/);
    assert.doesNotMatch(await tab.text(), /: done|MaxAge/);
  });
});
