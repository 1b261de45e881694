import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

/** How long anything may take that must happen. */
export const patience = 60_000;

/** Waits until `read` returns what is expected. */
export async function eventually(read, expected) {
  const deadline = Date.now() + patience;
  let actual;
  while (!isDeepStrictEqual((actual = await read()), expected) && Date.now() < deadline) await pause(25);
  assert.deepEqual(actual, expected);
}

/** Pane uses one device of the page as its user does. */
export class Pane {
  constructor(page, index) {
    this.page = page;
    this.root = page.locator(".device").nth(index);
    this.input = this.root.getByLabel("Message", { exact: true });
  }

  /** Adds a device to a page. */
  static async signIn(page, user) {
    await page.locator("#add:visible, #sign-in:visible").waitFor();
    const index = await page.locator(".device").count();
    if (index > 0) await page.locator("#add").click();
    await page.getByLabel("Name").fill(user);
    await page.keyboard.press("Enter");
    const pane = new Pane(page, index);
    await pane.shows(".phase", "Online");
    return pane;
  }

  button(name) {
    return this.root.getByRole("button", { name, exact: true });
  }

  row(title) {
    return this.root.locator(".row", { has: this.page.locator("strong").getByText(title, { exact: true }) });
  }

  message(text) {
    return this.root.locator(".message", { has: this.page.locator(".text").getByText(text, { exact: true }) });
  }

  texts(selector = ".message .text") {
    return this.root.locator(selector).allTextContents();
  }

  /** Waits until the elements of a selector have exactly these texts. */
  shows(selector, ...texts) {
    return eventually(() => this.texts(selector), texts);
  }

  /** Waits until the conversation has exactly these messages, and none of them is in the outbox. */
  async has(...texts) {
    await this.shows('.message:not([data-seq="0"]) .text', ...texts);
    await this.shows(".message .text", ...texts);
  }

  async open(title) {
    if (await this.root.locator(".back").isVisible()) await this.root.locator(".back").click();
    await this.row(title).click();
    await this.shows("h3", title);
  }

  /** Starts a conversation. The choices are the labels of boxes to check. */
  async create(members, title = "", ...choices) {
    await this.button("New conversation").click();
    for (const choice of choices) await this.page.getByLabel(choice).check();
    await this.page.getByLabel("With whom?").fill(members);
    await this.page.getByLabel("Title, for a group").fill(title);
    await this.page.keyboard.press("Enter");
    await this.shows("h3", title || members);
    await this.page.locator("dialog[open]").waitFor({ state: "hidden" });
  }

  /** The new member may learn of it before the dialog closes, and until then nobody can type. */
  async add(members) {
    await this.tryToAdd(members);
    await this.page.locator("dialog[open]").waitFor({ state: "hidden" });
  }
  async tryToAdd(members) {
    await this.button("Members").click();
    await this.page.getByLabel("Add people").fill(members);
    await this.page.keyboard.press("Enter");
  }

  /** Waits until the search server has found exactly these words. */
  async searchServer(query, marked) {
    const box = this.root.getByRole("searchbox");
    await eventually(async () => {
      await box.fill((query = query.replace(" ", "  "))); // another query each time, until the index has the message
      await this.root.locator(".note", { hasText: "on the server" }).waitFor();
      return this.root.locator(".row mark").allTextContents();
    }, marked);
    await box.fill("");
  }

  /** Scrolls the messages to their "top" or "bottom". */
  scrollTo(edge) {
    return this.root.locator(".scroll").evaluate((list, top) => list.scrollTo({ top }), edge === "top" ? -1e7 : 0);
  }

  async send(text) {
    await this.input.fill(text);
    await this.input.press("Enter");
  }

  /** One input is not enough: a device signals at most every two seconds, and a signal may be lost. */
  typeUntilSeen(text, watcher, notice) {
    return eventually(async () => {
      await this.input.fill(text + " ");
      await this.input.fill(text);
      return watcher.texts(".typing");
    }, [notice]);
  }

  /** What arrives meanwhile can move the message from under the pointer. The focus then keeps its buttons shown. */
  async act(text, action) {
    const button = this.message(text).locator(".actions").getByRole("button", { name: action });
    await eventually(async () => {
      await this.message(text).locator(".bubble").hover();
      return button.evaluate((element) => getComputedStyle(element).pointerEvents);
    }, "auto");
    await button.focus();
    await button.click();
  }

  /** Presses one of the conversation's options. */
  async choose(name) {
    await this.button("Options").click();
    await this.page.locator("dialog[open]").getByRole("button", { name }).click();
    await this.page.locator("dialog[open]").waitFor({ state: "hidden" });
  }

  /** Changes a setting of the conversation: `boxes` says for each label whether it is checked. */
  async configure(setting, boxes, beforeSaving) {
    await this.button("Options").click();
    await this.page.getByRole("button", { name: setting }).click();
    for (const [label, on] of Object.entries(boxes)) await this.page.getByLabel(label).setChecked(on);
    await beforeSaving?.();
    await this.page.getByRole("button", { name: "Save" }).click();
    await this.page.locator("dialog[open]").waitFor({ state: "hidden" });
  }

  /** Waits until the box has a text. */
  holds(text) {
    return eventually(() => this.input.inputValue(), text);
  }

  /** Returns the status with which the backend now answers the session that the device had. */
  async signOut() {
    const index = await this.root.evaluate((pane) => [...document.querySelectorAll(".device")].indexOf(pane));
    const seats = await this.page.evaluate(() => JSON.parse(localStorage["chat.devices"]));
    await this.button("Sign out and wipe this device").click();
    await eventually(() => this.page.locator(".device").count(), seats.length - 1);
    const headers = { Authorization: "Bearer " + seats[index].credentials.session };
    return (await fetch(new URL("api/token", this.page.url()), { method: "POST", headers, body: "{}" })).status;
  }

  async setNetwork(on) {
    await this.root.getByRole("switch").setChecked(on);
    await eventually(() => this.root.getAttribute("data-phase"), on ? "online" : "offline");
  }
}
