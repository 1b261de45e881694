// Prints the latency of appends without a console, and with ten Overviews, the page that asks most. It takes turns,
// so that a machine which changes its speed shows.

import { patience, startBrowser, World } from "./world.js";

const [world, browser] = [new World(), await startBrowser()];
try {
  await world.start("--gateways=2");
  for (const consoles of [0, 10, 0, 10]) {
    const context = await browser.newContext();
    await context.addInitScript((key) => sessionStorage.setItem("token", key), world.admin);
    for (let i = 0; i < consoles; i++) {
      const page = await context.newPage();
      await page.goto(world.url);
      await page.getByText("leads, in term").waitFor({ timeout: patience });
    }
    console.log(`With ${consoles} consoles:`);
    const duration = process.argv[2] ?? "20s";
    console.log(await world.cli("bench", "append", "--modes=sdk", "--rate=1000", `--duration=${duration}`));
    await context.close();
  }
} finally {
  await Promise.all([browser.close(), world.stop()]);
}
