// The chat of a program that names its search server in Config.SearchURL alone.

import assert from "node:assert/strict";
import { test } from "node:test";
import { group, useChat, visit } from "./visit.js";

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
