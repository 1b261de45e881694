// The chat's other routes: to a search server that its gateway does not know, and to a gateway without a WebSocket.

import assert from "node:assert/strict";
import { test } from "node:test";
import { cluster, group, useChat, visit } from "./visit.js";

useChat("--secure", "--search", "--nodes", "1");

test("the page asks the search server itself if its gateway does not search", async (t) => {
  const page = await visit(t);
  await page.routeWebSocket(/connect/, (socket) => {
    socket.connectToServer().onMessage((frame) => socket.send(frame.replace(/"searches":\s*true/, '"searches":false')));
  });
  const paths = [];
  page.on("request", (request) => paths.push(new URL(request.url()).pathname));
  await page.reload();
  const [ann] = await group(page, "Stable", "ann");
  await ann.send("the zebra saddle");
  await ann.searchServer("saddle zebra", ["zebra", "saddle"]);
  assert.ok(paths.includes("/tidemark.v1.SearchService/Search"));
});

test("the chat works over Server-Sent Events, with search", async (t) => {
  const page = await visit(t);
  let sockets = 0;
  page.on("websocket", () => sockets++);
  await page.goto(cluster.url + "/?sse");
  const [bob, cy] = await group(page, "Paddock", "bob", "cy");
  await bob.send("a striped pony");
  await bob.shows("summary", "Read by 1 of 1");
  await cy.typeUntilSeen("a", bob, "cy is typing…");
  await cy.setNetwork(false);
  await cy.send("with a bridle");
  await bob.act("a striped pony", "Edit");
  await bob.send("a spotted pony");
  await cy.setNetwork(true);
  for (const pane of [bob, cy]) await pane.has("a spotted pony", "with a bridle");
  await bob.searchServer("pony spotted", ["spotted", "pony"]);
  assert.equal(await cy.signOut(), 401);
  await bob.shows(".presence", "2 members, 1 online");
  assert.equal(sockets, 0);
});
