import { h, type Child } from "./dom.js";

/** An address ends before a space, and before the characters that would turn the direction of its text. */
const address = /\b(https?:\/\/[^\s<>"\p{C}]+)/iu;

/** Returns a text in which addresses of http and https are links. All else stays text. */
export function linked(text: string): Child[] {
  return text.split(address).flatMap((part, i): Child[] => {
    if (i % 2 === 0) return [part];
    const href = withoutPunctuation(part);
    const url = URL.canParse(href) ? new URL(href) : undefined;
    // https://bank.example@other.example leads to another site than it seems to.
    if (!url || url.username || url.password) return [part];
    return [h("a", { href: url.href, target: "_blank", rel: "noopener noreferrer" }, href), part.slice(href.length)];
  });
}

/** Leaves out what ends the sentence, and brackets that the address has not opened. */
function withoutPunctuation(href: string): string {
  let unopened = href.split(")").length - href.split("(").length;
  let end = href.length;
  while (".,;:!?'".includes(href[end - 1]!) || (href[end - 1] === ")" && unopened-- > 0)) end--;
  return href.slice(0, end);
}
