// The console with many timelines, behind a slow link. TIMELINES says how many.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { eventually, startBrowser, World } from "./world.js";

const timelines = Number(process.env.TIMELINES ?? 3000);
const link = { offline: false, latency: 400, downloadThroughput: 50_000, uploadThroughput: 20_000 };

/** No step may cost more than this, however many timelines there are. */
const [mostCalls, mostBytes] = [10, 40_000];

const world = new World();
const inbox = (i) => "inbox/" + String(i).padStart(7, "0");
const largest = inbox(Math.floor(timelines * 0.7));
let browser;

before(async () => {
  await Promise.all([world.start(), startBrowser().then((b) => (browser = b))]);
  for (let first = 0; first < timelines; first += 1000) { // a fan-out creates its inboxes in one log entry
    const inboxes = Array.from({ length: Math.min(1000, timelines - first) }, (_, i) => inbox(first + i));
    const draft = { timeline: "news", message_id: `m${first}`, fan_out: { inboxes } };
    await eventually(() => world.call("TimelineService/Append", draft));
  }
  const payload = btoa("x".repeat(20_000));
  const items = Array.from({ length: 100 }, (_, i) => ({ timeline: largest, message_id: `big${i}`, payload }));
  await world.call("TimelineService/AppendBatch", { items });
});
after(() => Promise.all([browser?.close(), world.stop()]));

test(`${timelines} timelines cost few calls and bytes on a slow link, and a page that is left stops`, async (t) => {
  const tab = await Tab.open(t, browser, "about:blank");
  await tab.page.addInitScript((key) => sessionStorage.setItem("token", key), world.admin);
  const network = await tab.page.context().newCDPSession(tab.page);
  let [calls, bytes] = [0, 0];
  // Chromium asks for the icon again some time after each change of the address.
  network.on("Network.requestWillBeSent", ({ request }) => request.url.endsWith("/icon.svg") || calls++);
  network.on("Network.loadingFinished", ({ encodedDataLength }) => (bytes += encodedDataLength));
  await network.send("Network.enable");
  await network.send("Network.emulateNetworkConditions", link);

  async function step(name, act, shown, most = mostBytes) {
    const began = performance.now();
    [calls, bytes] = [0, 0];
    await act();
    await tab.shows(shown);
    await tab.page.waitForFunction(() => !document.querySelector("[aria-busy]"));
    const millis = Math.round(performance.now() - began);
    t.diagnostic(`${name}: ${calls} calls, ${bytes} bytes, ${millis} ms`);
    assert.ok(calls > 0 && calls <= mostCalls && bytes <= most, `${name}: ${calls} calls, ${bytes} bytes`);
    assert.ok(millis >= link.latency, "the link is not slow");
  }
  const first = RegExp(`Last entry ${largest} 101 `);
  await step("opening", () => tab.page.goto(world.url + "#/timelines?prefix=inbox/"), /0000049 .*Page 1/, 150_000);
  await step("the next page", () => tab.click("Next"), /entry inbox\/0000050 .*Page 2/);
  await step("counting", () => tab.click("Count them"), RegExp(`${timelines.toLocaleString("en")} timelines`));
  for (const order of ["messages", "activity", "size"]) {
    const sort = () => Promise.all([tab.page.waitForResponse("**/ListTimelines"), tab.click(order)]);
    await step(`by ${order}`, sort, first);
  }
  await step("the next page by size", () => tab.click("Next"), /entry inbox\/0000049 .*Page 2/);
  await step("a large timeline", () => tab.go(`timeline?id=${largest}`, /masked/), /Content #101 /);
  await step("a fan-out", () => tab.go("message?timeline=news&seq=1", /Its way/), /Inboxes 1,000/);

  // The answer cannot come first, even on a machine that is slow to leave the page.
  await network.send("Network.emulateNetworkConditions", { ...link, latency: 10_000 });
  const asked = tab.page.waitForRequest("**/ListTimelines");
  const [request] = await Promise.all([asked, tab.go("timelines?by=size", /Loading/)]);
  const cancelled = tab.page.waitForEvent("requestfailed", { predicate: (r) => r === request, timeout: 9000 });
  await Promise.all([cancelled, tab.go("message", /Name a message/)]);
  calls = 0;
  await tab.page.waitForTimeout(3500); // longer than the pause before a retry
  assert.equal(calls, 0);
});
