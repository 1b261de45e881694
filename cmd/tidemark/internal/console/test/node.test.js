// The page that a node serves itself: signing in there, backups to S3, and overload.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { generateKeyPairSync, sign } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { connect } from "node:http2";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { startProvider } from "./provider.js";
import { Tab } from "./tab.js";
import { startBrowser, World } from "./world.js";

const world = new World();
const { publicKey, privateKey } = generateKeyPairSync("ed25519");
const stops = [];
let browser, node, issuer, audience;

function tokenOf(claims) {
  const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const now = Math.floor(Date.now() / 1000);
  const signed = `${encode({ alg: "EdDSA", typ: "JWT" })}.${encode({ iat: now, exp: now + 600, ...claims })}`;
  return `${signed}.${sign(null, Buffer.from(signed), privateKey).toString("base64url")}`;
}

before(async () => {
  const give = () => tokenOf({ iss: issuer, aud: audience, sub: "olga" });
  const recipe = { "--oidc-issuer": "https://id.example.com/" };
  issuer = (await startProvider({ after: (stop) => stops.push(stop) }, { give }, recipe))["--oidc-issuer"];
  Object.assign(process.env, {
    TIDEMARK_OIDC_ISSUER: issuer, TIDEMARK_OIDC_CLIENT_ID: "CONSOLE_ID", TIDEMARK_PRINCIPAL_SHARE: "1",
  });
  const keys = join(await world.directory(), "issuer.pem");
  await writeFile(keys, publicKey.export({ type: "spki", format: "pem" }));
  const jwt = [`--jwt-issuer=${issuer}`, `--jwt-keys=${keys}`, "--jwt-audience=chat", "--jwt-principal-prefix=staff:"];
  await Promise.all([world.start("--nodes=1", ...jwt), startBrowser().then((b) => (browser = b))]);
  node = world.nodes[0].url;
  for (const timeline of ["conv/1", "room/1"]) {
    await world.call("TimelineService/Append", { timeline, message_id: "m" });
  }
});
after(() => Promise.all([browser?.close(), world.stop(), ...stops.map((stop) => stop())]));

/** Checks that a tab has the rights of a principal, and no others. */
async function actsAs(tab, principal, method) {
  await tab.shows(RegExp(`${principal}, by ${method}`), "header");
  await tab.shows(/^Timelines .*None\./);
  await world.cli("grant", principal, "read", "conv/");
  await tab.click("List");
  await tab.shows(/conv\/1/);
  assert.doesNotMatch(await tab.text(), /room\/1/);
}

test("the node verifies the token of an OpenID provider, and applies its grants", async (t) => {
  const tab = await Tab.open(t, browser, node + "/console/#/timelines");
  const button = "Sign in at " + new URL(issuer).host;
  audience = "another-api";
  await tab.click(button);
  await tab.shows(/Not signed in: the cluster refuses/);
  audience = "chat";
  await tab.click(button);
  await actsAs(tab, "staff:olga", "token");
  await tab.click("Sign out");
  await tab.shows(/API key or token/);
});

test("tidemark dev prints the address of the page", async (t) => {
  const [, url, keyFile] = /The console is at (\S+)\n.* with the key in (.*)/.exec(world.printed.join("\n"));
  const tab = await Tab.open(t, browser, url, (await readFile(keyFile, "utf8")).trim());
  await tab.shows(/n1 leads/);
});

test("a client certificate signs in without a form", async (t) => {
  await world.paste(["tidemark cert client carl"]);
  const [certPath, keyPath] = ["crt", "key"].map((end) => join(world.dir, `certs/client-carl.${end}`));
  const tab = await Tab.open(t, browser, node + "/console/#/timelines", "",
    { clientCertificates: [{ origin: node, certPath, keyPath }] });
  await actsAs(tab, "carl", "certificate");
  assert.doesNotMatch(await tab.text("header"), /Sign out/);
});

test("an open page follows backups to S3, and only a stored one moves the restore point", async (t) => {
  const s3 = spawn("go", ["run", "./s3", world.dir], { cwd: import.meta.dirname, stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => s3.stdin.end());
  const { value: line } = await createInterface(s3.stdout)[Symbol.asyncIterator]().next();
  process.env.AWS_PROFILE = "default";
  const backup = (...args) => world.cli("backup", ...args, ...line.split("\t"));
  const tab = await Tab.open(t, browser, world.url + "#/backups", world.admin);
  await tab.shows(/Restore point: not known.*None in this part of the trail/);

  await backup("s3://tidemark/nightly/", "--full-every=24h", "--every=1h", "--schedule=nightly");
  await tab.shows(/Restore point: \d{4}-.* nightly on time 1 h .* backup full sent n1 /);
  const shown = () => tab.page.locator(".note time").getAttribute("datetime");
  const stored = await shown();
  assert.equal(Date.parse(stored), Date.parse((await world.call("ClusterService/Status")).restore_point));

  await world.call("TimelineService/Append", { timeline: "conv/1", message_id: "later" });
  await backup("-", "--after=s3://tidemark/nightly/");
  await assert.rejects(backup("s3://missing/nightly/", "--full-every=24h", "--every=1h", "--schedule=nightly"));
  await tab.shows(/nightly the last run failed .* backup incr.* sent .* backup full sent/);
  assert.equal(await shown(), stored);
  assert.equal(await tab.page.locator("td .good").count(), 0);
  await tab.inspect("backups-s3");
  await tab.go("overview", /nightly the last run failed/);
  assert.equal(await tab.page.locator("dd time").last().getAttribute("datetime"), stored);
});

/** Fills a key's share of the calls in flight with reads that wait for a position far ahead. That costs no CPU time. */
async function overload(key) {
  const field = (number, bytes) => [(number << 3) | 2, bytes.length, ...bytes];
  const { position } = await world.call("TimelineService/ListPolicies");
  const ahead = Buffer.from(position, "base64").fill(1, Buffer.byteLength(position, "base64") - 4);
  const request = field(1, field(2, field(1, ahead))); // consistency.session.position
  const session = connect("https://" + world.nodes[0].address, { ca: await readFile(world.ca) });
  const hold = () => session.destroyed || session.request({
    ":method": "POST", ":path": "/tidemark.v1.TimelineService/ListPolicies", "content-type": "application/grpc",
    "grpc-timeout": "10M", authorization: "Bearer " + key,
  }).on("error", () => {}).on("close", () => setTimeout(hold, 100)).resume()
    .end(Buffer.from([0, 0, 0, 0, request.length, ...request]));
  for (let i = 0; i < 90; i++) hold(); // 1 % of 8,192 may be in flight
  return () => session.destroy();
}

test("an overloaded node is not called down, and a refused action is not called uncertain", async (t) => {
  await world.cli("grant", "busy", "read,recipients", "conv/");
  const key = await world.keyOf("busy");
  const [tab, admin] = await Promise.all([key, world.admin].map((k) => Tab.open(t, browser, world.url, k)));
  await admin.shows(/n1 leads/);
  await tab.go("timeline?id=conv/1", /Participants/);
  await tab.click("Add a participant");
  await tab.fill({ User: "ann" });

  const release = await overload(key);
  t.after(release);
  await admin.shows(/TidemarkCallsRefused A node refuses calls because too much is in flight\. n1/);
  assert.doesNotMatch(await admin.text(), /TidemarkNodeDown/);
  // A node refuses reads before writes, so the first attempt gets the refusal of a read.
  await tab.page.route("**/SetParticipants", (route) =>
    route.continue({ url: route.request().url().replace("SetParticipants", "ListPolicies"), postData: "{}" }),
  { times: 1 });
  await tab.click("Confirm");
  await tab.shows(/^Failed: node is overloaded/, "dialog .note");
  await tab.click("Confirm");
  await tab.shows(/^It is done/, "dialog .note");
  await tab.click("Close");
  await tab.go("timelines", /overloaded.*Trying again\. The node is up, and refuses some calls\. What to do/);
  await tab.inspect("overloaded");

  release();
  await tab.shows(/conv\/1/);
});
