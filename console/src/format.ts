// Numbers and names as text. An unknown number is a dash, and never 0.

const significant = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

/** Groups the digits of a count. A 64-bit number stays exact. */
export const count = (n: string | number | bigint) => BigInt(n).toLocaleString("en");

export const plural = (n: string | number, noun: string) => `${count(n)} ${noun}${Number(n) === 1 ? "" : "s"}`;

export const rounded = (n: number) => (Number.isFinite(n) ? significant.format(n) : "–");

export function bytes(size: string | number): string {
  let [n, unit] = [Number(size), 0];
  for (; n >= 1000 && unit < 5; unit++) n /= 1024;
  return Number.isFinite(n) ? `${rounded(n)} ${["B", "KiB", "MiB", "GiB", "TiB", "PiB"][unit]}` : "–";
}

/** Formats seconds, or a Duration of the API. */
export function duration(of: string | number | undefined): string {
  const seconds = typeof of === "number" ? of : parseFloat(of ?? "");
  if (!Number.isFinite(seconds)) return "–";
  const units = [[86400, "d"], [3600, "h"], [60, "min"], [1, "s"]] as const;
  const unit = units.find(([size]) => Math.abs(seconds) >= size);
  return unit ? `${rounded(seconds / unit[0])} ${unit[1]}` : `${rounded(Math.round(seconds * 1e5) / 100)} ms`;
}

const unitSeconds: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86400, w: 7 * 86400, y: 365 * 86400 };

/** Returns what a field for a duration holds, as the command line takes it. A number alone means hours. */
export const durationText = (typed: string) => typed.replace(/\s/g, "").replace(/^[\d.]+$/, "$&h");

/** Returns the Duration of the API for a field that holds 48, 30d or 1d12h. */
export function durationOf(typed: string): string {
  let seconds = 0;
  const rest = durationText(typed).replace(/(\d*\.?\d+)([smhdwy])/g, (_, n, unit) => {
    seconds += Number(n) * unitSeconds[unit]!;
    return "";
  });
  if (rest) throw new Error(`${typed} is not a number of hours, or a duration such as 30d`);
  return `${Math.round(seconds * 1000) / 1000}s`;
}

/** Returns a Duration of the API exactly, as a field and the command line take it. */
export function durationField(of: string | undefined): string {
  if (!of) return "";
  const unit = ["d", "h", "m"].find((name) => parseFloat(of) % unitSeconds[name]! === 0);
  return unit ? parseFloat(of) / unitSeconds[unit]! + unit : of;
}

/** Returns base64 in hex, as the command line prints digests. */
export const hex = (base64: string) =>
  Array.from(atob(base64), (byte) => byte.charCodeAt(0).toString(16).padStart(2, "0")).join("");

/** Returns a command line that is safe to paste into a shell, whatever names it has. It leaves out `false`. */
export function command(...words: (string | false | undefined)[]): string {
  const quote = (word: string) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return ["tidemark", ...words.filter((word) => typeof word === "string").map(quote)].join(" ");
}
