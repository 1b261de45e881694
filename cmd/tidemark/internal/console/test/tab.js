// A tab with the console, and what a person does in it.

import assert from "node:assert/strict";
import { join } from "node:path";
import axe from "axe-core";
import { eventually, patience } from "./world.js";

const sizes = { desktop: { width: 1280, height: 800 }, phone: { width: 390, height: 760 } };

export class Tab {
  /** Opens the console. An exception of the page, or a breach of its security policy, fails the test. */
  static async open(t, browser, url, key, options) {
    const context = await browser.newContext({ viewport: sizes.desktop, ignoreHTTPSErrors: true, ...options });
    context.setDefaultTimeout(patience);
    const [tab, errors] = [new Tab(), []];
    context.on("weberror", (error) => errors.push(error.error().stack));
    context.on("console", (line) => /Content Security Policy|Trusted/.test(line.text()) && errors.push(line.text()));
    t.after(async () => {
      // A live page may be inside a test's route handler, whose error at the close would fail the whole file.
      await tab.page?.unrouteAll({ behavior: "ignoreErrors" });
      await context.close();
      assert.deepEqual(errors, []);
    });
    tab.page = await context.newPage();
    if (key) await tab.page.addInitScript((key) => sessionStorage.setItem("token", key), key);
    await tab.page.goto(url);
    return tab;
  }

  /** Opens a page, and waits until it shows a text. */
  async go(route, shown) {
    await this.page.evaluate((route) => (location.hash = "#/" + route), route);
    await this.shows(shown);
  }

  /** Returns what is shown, with single spaces. */
  async text(within = "main") {
    return (await this.page.locator(within).innerText()).replace(/\s+/g, " ");
  }

  shows(pattern, within) {
    return eventually(async () => assert.match(await this.text(within), pattern));
  }

  click(name) {
    return this.page.getByRole("button", { name, exact: true }).click();
  }

  async fill(values) {
    for (const [name, value] of Object.entries(values)) {
      const choice = this.page.getByRole("combobox", { name, exact: true });
      const field = this.page.getByLabel(name, { exact: true }).or(choice);
      if (await field.evaluate((element) => element.tagName === "SELECT")) await field.selectOption(value);
      else await field.fill(value);
    }
  }

  /** Does an action, checks its command line and its report, and returns the report. */
  async act(button, values, command, report) {
    await this.click(button);
    await this.fill(values);
    await this.shows(command, "dialog pre");
    await this.click("Confirm");
    const text = await this.text("dialog .note:is(.good, .bad)");
    assert.match(text, report);
    await this.click("Close");
    return text;
  }

  /** Checks both widths and both schemes. With SCREENSHOTS=DIRECTORY it keeps pictures of all four. */
  async inspect(name) {
    const { page } = this;
    await page.waitForFunction(() => !document.querySelector("[aria-busy]"));
    if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
    const pictures = process.env.SCREENSHOTS;
    const more = pictures ? [["phone", "light"], ["desktop", "dark"]] : [];
    for (const [size, colorScheme] of [["phone", "dark"], ...more, ["desktop", "light"]]) {
      await page.setViewportSize(sizes[size]);
      await page.emulateMedia({ colorScheme });
      const file = `${name}-${size}-${colorScheme}.png`;
      if (pictures) await page.screenshot({ path: join(pictures, file), fullPage: true });
      if ((size === "phone") !== (colorScheme === "dark")) continue;
      const { violations } = await page.evaluate(() => axe.run({ resultTypes: ["violations"], preload: false }));
      assert.deepEqual(violations.flatMap((v) => v.nodes.map((node) => name + node.failureSummary + node.html)), []);
      assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is too wide`);
    }
  }
}
