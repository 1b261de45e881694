import assert from "node:assert/strict";
import { test } from "node:test";
import { Device, Memory } from "@tidemark/device";
import {
  DeviceProvider, useDevice, useList, useOpenDevice, useStatus, useWindow, type Opener,
} from "@tidemark/device/react";
import { createElement } from "react";
import { renderToString } from "react-dom/server";
import { Screen } from "./render.js";
import { Log, nowhere } from "./support.js";

const open = (user: string): Promise<Device> => Device.open({ user, device: "d", store: new Memory(), dial: nowhere });

/** Returns an Opener that logs, and finishes opening only after `ready`. */
const logged = (log: Log<string>, user: string, ready?: Promise<unknown>): Opener => async (onClose) => {
  log.add("open " + user);
  const device = await open(user);
  onClose(() => device.set("a", "b").catch((error) => log.add(`${error.reason} ${user}`)));
  await ready;
  return device;
};

test("StrictMode opens one device, and no render has that of a former user", async (t) => {
  const log = new Log<string>();
  const screen = new Screen(t, (user: string) => useOpenDevice(user, logged(log, user)));
  const first = await screen.render("ann").find((r) => r.device);
  assert.equal(await screen.render("ann").find(Boolean), first);
  assert.deepEqual(log.all, ["open ann"]);

  for (const user of ["bob", "ann"]) {
    const results = screen.render(user);
    const { device } = await results.find((r) => r.device);
    assert.equal(device!.inbox, "inbox/" + user);
    await device!.set("a", "b");
  }
  assert.deepEqual(await screen.render("").find(Boolean), {});
  await log.find(() => log.all.length === 6);
  assert.deepEqual(log.all.filter((e) => e.endsWith("ann")), ["open ann", "CLOSED ann", "open ann", "CLOSED ann"]);
});

test("a device that opens too late is closed before its store is opened again", async (t) => {
  const log = new Log<string>();
  const ready = log.find((e) => e === "ready");
  const screen = new Screen(t, (user: string) => useOpenDevice(user, logged(log, user, ready)));
  screen.render("ann", undefined, "first");
  await log.find(Boolean);
  const second = screen.render("ann", undefined, "second");
  await second.find(Boolean);
  log.add("ready");
  await second.find((r) => r.device);
  assert.deepEqual(log.all, ["open ann", "ready", "CLOSED ann", "open ann"]);
});

test("a failure to open is returned after all cleanups, even if one fails", async (t) => {
  const printed = t.mock.method(console, "error", () => {});
  const order: string[] = [];
  const screen = new Screen(t, (user: string) => useOpenDevice(user, (onClose) => {
    onClose(() => order.push("store"));
    onClose(() => Promise.reject("stuck"));
    onClose(() => order.push("listeners"));
    return open(user);
  }));
  const { error } = await screen.render("a#b").find((r) => r.error);
  assert.match(error!.message, /user/);
  assert.deepEqual(order, ["listeners", "store"]);
  assert.ok(printed.mock.calls.some((call) => call.arguments[0] === "stuck"));
});

test("a server opens and observes nothing", async () => {
  const log = new Log<string>();
  const Chat = (): string => `${useStatus().phase} ${useList().loaded} ${useWindow("conv/1").messages.length}`;
  const page = (device?: Device) => createElement(DeviceProvider, { device, fallback: "wait" }, createElement(Chat));
  assert.equal(renderToString(createElement(() => page(useOpenDevice("ann", logged(log, "ann")).device))), "wait");
  assert.equal(renderToString(page({} as Device)), "connecting false 0");
  await new Promise(setImmediate);
  assert.deepEqual(log.all, []);
});

test("a hook without a provider names it", () => {
  assert.throws(() => renderToString(createElement(() => useDevice().inbox)), /DeviceProvider/);
});
