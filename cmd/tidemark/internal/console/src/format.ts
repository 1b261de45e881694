// Numbers and names as text. An unknown number is a dash, and never 0.

const significant = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

/** Groups the digits of a count. A 64-bit number stays exact. */
export const count = (n: string | number | bigint) => BigInt(n).toLocaleString("en");

export const plural = (n: string | number, noun: string) => `${count(n)} ${noun}${Number(n) === 1 ? "" : "s"}`;

export const rounded = (n: number) => (Number.isFinite(n) ? significant.format(n) : "–");

export const sizeUnits = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

export function bytes(size: string | number): string {
  let [n, unit] = [Number(size), 0];
  for (; n >= 1000 && unit < 5; unit++) n /= 1024;
  return Number.isFinite(n) ? `${rounded(n)} ${sizeUnits[unit]}` : "–";
}

/** Formats seconds, or a Duration of the API. */
export function duration(of: string | number | undefined): string {
  const seconds = typeof of === "number" ? of : parseFloat(of ?? "");
  if (!Number.isFinite(seconds)) return "–";
  const units = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"]] as const;
  const unit = units.find(([size]) => Math.abs(seconds) >= size);
  return unit ? `${rounded(seconds / unit[0])} ${unit[1]}` : `${rounded(Math.round(seconds * 1e5) / 100)} ms`;
}

/** Returns base64 in hex, as the command line prints digests. */
export const hex = (base64: string) =>
  Array.from(atob(base64), (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0")).join("");

/** Returns a command line that is safe to paste into a shell, whatever names it has. It leaves out `false`. */
export function command(...words: (string | false | undefined)[]): string {
  const quote = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return ["tidemark", ...words.filter((word) => typeof word === "string").map(quote)].join(" ");
}
