// The Kotlin example and the chat in Chromium talk through faults. check-app builds the example, and runs this.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { eventually, Pane } from "../../../examples/chat/test/pane.js";
import { cluster, shoot, useChat, visit } from "../../../examples/chat/test/visit.js";

useChat("--secure", "--nodes", "1");

/** Starts a process that ends with the test at the latest. */
function start(t, [program, ...args], options) {
  const child = spawn(program, args, options);
  const closed = once(child, "close");
  const kill = async () => {
    child.kill("SIGKILL");
    await closed;
  };
  t.after(kill);
  return { child, kill };
}

/** Runs the example, and adds each state of its screen to `screens`. */
function startPhone(t, screens) {
  const java = ["java", "--enable-native-access=ALL-UNNAMED", "-Dstdout.encoding=UTF-8", "-Djava.library.path=."];
  const app = ["-cp", "app.jar", "MainKt", cluster.url, "kim", "Tides", "kim.db"];
  const options = { cwd: process.env.TEST_KOTLIN_APP, stdio: ["pipe", "pipe", "inherit"] };
  const { child, kill } = start(t, [...java, ...app], options);
  const outcomes = [];
  let screen;
  createInterface(child.stdout).on("line", (line) => {
    if (!line.startsWith("chat: ")) return outcomes.push(line);
    screen = line.slice("chat: ".length).split(" | ");
    screens.push(screen);
  });
  return {
    kill,
    has: (...texts) => eventually(() => screen, texts),
    async type(...lines) {
      child.stdin.write(lines.join("\n") + "\n");
      await eventually(() => outcomes, lines.map((line) => "done: " + line));
      outcomes.length = 0;
    },
  };
}

/** Kills all gateways, and returns their commands. */
function killGateways() {
  return Promise.all(cluster.gateways.map(async ({ pid, address }) => {
    const command = (await readFile(`/proc/${pid}/cmdline`, "utf8")).split("\0").slice(0, -1);
    process.kill(pid, "SIGKILL");
    await eventually(() => fetch(address).then(() => "up", () => "down"), "down");
    return command;
  }));
}

test("a Kotlin device and a browser show every message once", async (t) => {
  const page = await visit(t);
  const browser = await Pane.signIn(page, "ann");
  await browser.create("kim", "Tides");
  const screens = [];
  let phone = startPhone(t, screens);
  const all = [];
  const bothGet = async (...texts) => {
    all.push(...texts);
    await Promise.all([browser.has(...all), phone.has(...all)]);
  };
  // Subtests would go on after a failure, and each would wait in vain.
  const step = async (name, run) => {
    await run();
    t.diagnostic(`${name}: both show ${all.length} messages`);
  };

  await step("while all is well", async () => {
    await browser.send("hello 🌊");
    await bothGet("hello 🌊");
    await phone.type("你好 👋");
    await bothGet("你好 👋");
  });

  await step("through a restart of the gateways", async () => {
    await phone.type("as the gateways die");
    const commands = await killGateways();
    await phone.type("without a gateway");
    for (const command of commands) start(t, command, { stdio: "ignore" });
    await bothGet("as the gateways die", "without a gateway");
    await browser.send("back again");
    await bothGet("back again");
  });

  await step("through a suspension", async () => {
    await phone.type("/suspend");
    await browser.send("while you sleep");
    await browser.has(...all, "while you sleep");
    await phone.has(...all);
    await phone.type("/resume", "/sync", "awake");
    await bothGet("while you sleep", "awake");
  });

  await step("through a process that is killed before its sends are answered", async () => {
    const burst = ["one", "two", "three", "four"];
    process.kill(cluster.nodes[0].pid, "SIGSTOP");
    try {
      await phone.type(...burst);
      await phone.has(...all, ...burst.map((text) => text + "…"));
      await phone.kill();
    } finally {
      process.kill(cluster.nodes[0].pid, "SIGCONT");
    }
    phone = startPhone(t, screens);
    await bothGet(...burst);
  });

  await step("through a process that is killed offline, and misses a message", async () => {
    await phone.type("/offline", "from the outbox");
    await phone.kill();
    await browser.send("are you there?");
    await browser.has(...all, "are you there?");
    phone = startPhone(t, screens);
    await phone.type("/sync");
    await bothGet("are you there?", "from the outbox");
  });

  await shoot(page, "kotlin");
  for (const screen of screens) {
    const texts = screen.map((text) => text.replace("…", ""));
    assert.deepEqual(texts, [...new Set(texts)], "a message was shown twice for a moment");
  }
});
