import assert from "node:assert/strict";
import { test } from "node:test";
import { OutcomeUnknownError, pb, UnauthenticatedError } from "../dist/index.js";
import { service } from "../dist/methods.js";
import { answer, refuse, start } from "./fake.js";

const services = Object.keys(pb).filter((name) => name.endsWith("ServiceService"));

test("no method hides one of another service", () => {
  assert.equal(services.length, 6);
  assert.deepEqual(Object.keys(service).sort(), services.flatMap((name) => Object.keys(pb[name])).sort());
});

test("after an unknown outcome, the other services repeat only reads and signing out", async (t) => {
  const repeated = [];
  const others = Object.keys(service).filter((m) => !(m in pb.TimelineServiceService) && !service[m].responseStream);
  let left = 0;
  const serve = (...args) => (left-- > 0 ? refuse("OUTCOME_UNKNOWN") : refuse("PERMISSION_DENIED"))(...args);
  const { endpoints: searchEndpoints } = await start(t, [serve]);
  const { client } = await start(t, [serve], { searchEndpoints });
  for (const method of others) {
    left = 1;
    const error = await client.call(method, {}).catch((thrown) => thrown);
    if (left < 0) repeated.push(method);
    assert.equal(error instanceof OutcomeUnknownError, left === 0, method);
  }
  const reads =
    "can getArchiveStatus getPresence listAccess listSessions listUserErasures search status verifyArchive whoAmI";
  assert.equal(repeated.sort().join(" "), reads);

  const signing = await start(t, [refuse("OUTCOME_UNKNOWN"), answer(pb.ChangeAccessResponse)]);
  await signing.client.signOut("user:bob", "phone");
  assert.deepEqual(signing.calls.map((call) => call.request.revokePrincipal), ["user:bob#phone", "user:bob#phone"]);
});

test("a search goes to the search servers, and to the next after a failure", async (t) => {
  const servers = await start(t, [refuse("STOPPING"), answer(pb.SearchResponse, { total: 3 })]);
  const { client, calls } = await start(t, [refuse("PERMISSION_DENIED")], { searchEndpoints: servers.endpoints });
  assert.equal((await client.search("tide", { prefix: "conv/" })).total, 3n);
  assert.deepEqual(servers.calls.map((call) => call.getHost()).sort(), servers.endpoints.toSorted());
  assert.deepEqual([servers.calls[1].request.query, servers.calls[1].request.prefix], ["tide", "conv/"]);
  assert.equal(calls.length, 0);
});

test("a missing token never becomes that of the client", async (t) => {
  const { client, calls } = await start(t, [answer(pb.WhoAmIResponse)]);
  const missing = [undefined, null, "", "Bearer x", "x".repeat(16385)].map((token) => ({ token }));
  for (const options of [...missing, Object.create({ token: "inherited" })]) {
    await assert.rejects(client.whoAmI(options), UnauthenticatedError);
    await assert.rejects(client.search("tide", options), UnauthenticatedError);
    await assert.rejects(client.call("status", {}, options), UnauthenticatedError);
    await assert.rejects(client.dialogs("bob", options).next(), UnauthenticatedError);
  }
  assert.equal(calls.length, 0);
});

test("erasing waits for the job, and succeeds only if that is done", async (t) => {
  const job = (state, startedAt = new Date(2000)) =>
    answer(pb.GetUserErasureResponse, { erasure: { state, startedAt, messages: 2, damage: "object 7" } });
  const running = job(pb.UserErasureState.USER_ERASURE_STATE_RUNNING);
  const erase = async (end) => {
    const { client, calls } = await start(t, [refuse("OUTCOME_UNKNOWN"), running, running, end]);
    const outcome = await client.eraseUser("user:bob").catch((thrown) => thrown);
    const methods = calls.map((call) => call.getPath().split("/").at(-1));
    assert.deepEqual(methods, ["EraseUser", "EraseUser", "GetUserErasure", "GetUserErasure"]);
    return outcome;
  };
  assert.equal((await erase(job(pb.UserErasureState.USER_ERASURE_STATE_DONE))).messages, 2n);
  assert.match(String(await erase(job(pb.UserErasureState.USER_ERASURE_STATE_INCOMPLETE))), /ArchiveDamaged.*object 7/);
  assert.ok((await erase(answer(pb.GetUserErasureResponse))) instanceof OutcomeUnknownError);
  const earlier = job(pb.UserErasureState.USER_ERASURE_STATE_DONE, new Date(1000));
  assert.ok((await erase(earlier)) instanceof OutcomeUnknownError);
  assert.ok((await erase(refuse("PERMISSION_DENIED"))) instanceof OutcomeUnknownError);
});
