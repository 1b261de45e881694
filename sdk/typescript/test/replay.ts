// Runs the scripts on standard input, one on each line, until one differs.

import { firstDifference } from "./script.js";

let agreed = 0;
let rest = "";
// Unlike readline, this loop reads no further ahead than it runs.
for await (const chunk of process.stdin.setEncoding("utf8")) {
  const lines = (rest + chunk).split("\n");
  rest = lines.pop()!;
  for (const line of lines) await run(line);
}
await run(rest);
console.log(`${agreed} scripts agree`);

async function run(line: string): Promise<void> {
  if (!line.trim()) return;
  const difference = await firstDifference(JSON.parse(line));
  if (difference) {
    await new Promise((written) => process.stdout.write(difference + "\n", written));
    process.exit(1);
  }
  agreed++;
}
