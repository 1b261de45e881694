// Counts the calls that an open page of the console makes.

import assert from "node:assert/strict";
import { eventually } from "./world.js";

/**
 * Takes over the clock of a tab. `callsWithin(seconds)` returns the calls and the seconds that passed.
 * `check(name, most)` fails if the page makes more than `most` calls a second, or none although it may.
 */
export async function countCalls(t, tab) {
  // Time passes only when the test says so, and after all answers: that is the most that a page can ask.
  await tab.page.clock.install();
  await tab.page.evaluate(() => {
    const real = fetch;
    Object.assign(window, { started: 0, pending: 0 });
    window.fetch = async (...args) => {
      window.started++;
      window.pending++;
      try {
        const response = await real(...args);
        await response.clone().text();
        return response;
      } finally {
        window.pending--;
      }
    };
  });
  const idle = () => eventually(async () => assert.equal(await tab.page.evaluate(() => window.pending), 0));
  async function callsWithin(seconds) {
    await idle();
    const [calls, began] = await tab.page.evaluate(() => [window.started, performance.now()]);
    for (let i = 0; i < seconds; i++) await tab.page.clock.runFor(1000).then(idle);
    return tab.page.evaluate(([n, t]) => [window.started - n, (performance.now() - t) / 1000], [calls, began]);
  }
  async function check(name, most) {
    await tab.page.waitForFunction(() => !document.querySelector("[aria-busy]"));
    const [calls, seconds] = await callsWithin(most ? 9 : 4);
    t.diagnostic(`${name}: ${calls} calls in ${seconds.toFixed(1)} s; at most ${most.toFixed(2)} a second`);
    assert.ok(calls <= most * (seconds + 3) && calls > 0 === most > 0, `${name}: ${calls} calls in ${seconds} s`);
  }
  return { check, callsWithin };
}
