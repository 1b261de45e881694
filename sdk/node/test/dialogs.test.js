import assert from "node:assert/strict";
import { test } from "node:test";
import { InvalidArgumentError, pb, PermissionDeniedError } from "../dist/index.js";
import { answer, position, refuse, start, take } from "./fake.js";

const unmute = { timeline: "conv/1", muted: false };

test("an update is repeated after an unknown outcome, and has only its own fields", async (t) => {
  const updated = answer(pb.UpdateDialogsResponse, { version: 7 });
  const { client, calls } = await start(t, [refuse("OUTCOME_UNKNOWN"), updated]);
  assert.equal((await client.updateDialogs("bob", [unmute], { partialSuccess: true })).version, 7n);
  const { user, updates, partialSuccess } = calls[1].request;
  assert.deepEqual([user, updates[0].muted, updates[0].pinned, partialSuccess], ["bob", false, undefined, true]);
});

test("a read of dialogs has no unknown outcome", async (t) => {
  for (const [method, users] of Object.entries({ syncDialogs: "bob", listDialogs: "bob", getUnread: ["bob"] })) {
    const { client, calls } = await start(t, [refuse("OUTCOME_UNKNOWN"), refuse("PERMISSION_DENIED")]);
    await assert.rejects(client[method](users, { prefix: "conv/" }), PermissionDeniedError);
    assert.equal(calls[1].request.prefix, "conv/");
  }
});

test("later pages of dialogs keep the options", async (t) => {
  const { client, calls } = await start(t, [
    answer(pb.ListDialogsResponse, { dialogs: [{ timeline: "a" }], nextPageToken: "next", position: position(5) }),
    answer(pb.ListDialogsResponse, { dialogs: [{ timeline: "b" }] }),
  ]);
  const dialogs = await take(client.dialogs("bob", { withHidden: true, withPreviews: true }));
  assert.deepEqual(dialogs.map((dialog) => dialog.timeline), ["a", "b"]);
  const { pageToken, withHidden, withPreviews, consistency } = calls[1].request;
  assert.deepEqual([pageToken, withHidden, withPreviews], ["next", true, true]);
  assert.deepEqual(consistency.session.position, position(5));
});

test("wrong arguments about dialogs are not sent", async (t) => {
  const { client, calls } = await start(t, [refuse("PERMISSION_DENIED")]);
  for (const call of [
    () => client.getUnread("bob"),
    () => client.updateBlocks("bob", { block: "eve" }),
    () => client.updateDialogs("bob", unmute),
    () => client.updateDialogs("bob", [{ ...unmute, pin: true }]),
    () => client.updateDialogs("bob", [{ ...unmute, mutedUntil: Date.now() }]),
    () => client.syncDialogs("bob", "token"),
    () => client.dialogs("bob", { hidden: true }).next(),
    () => client.setParticipants("conv/1", { alwaysFanOut: "false" }),
    () => client.setParticipants("conv/1", { reactionLimits: { keys: "up" } }),
    () => client.setParticipants("conv/1", { reactionLimits: { perUser: 1.5 } }),
    () => client.setParticipants("conv/1", { channelAbove: -1 }),
  ]) {
    await assert.rejects(call, InvalidArgumentError);
  }
  assert.deepEqual(await client.getUnread([]), []);
  assert.equal(calls.length, 0);
});

test("the settings of large conversations are sent, also those that turn something off", async (t) => {
  const { client, calls } = await start(t, [answer(pb.SetParticipantsResponse, {})]);
  const reactionLimits = { keys: ["up"], perUser: 1 };
  const change = { quietReactions: false, reactionLimits, channelAbove: 0, fanOut: true };
  await client.setParticipants("conv/1", change);
  for (const [name, value] of Object.entries(change)) assert.deepEqual(calls[0].request[name], value);
});
