const assert = require("node:assert/strict");
const { test } = require("node:test");

test("require and import give the same classes", async () => {
  const required = require("@tidemark/client");
  const imported = await import("@tidemark/client");
  assert.ok(required.OutcomeUnknownError);
  for (const name of Object.keys(required)) assert.equal(imported[name], required[name], name);
});
