import type { Account } from "./account.js";
import { h, update } from "./dom.js";
import { begunName } from "./mentions.js";

const maxOffers = 6;

/** Completion offers the names of members while the user types a mention. */
export class Completion {
  #offers: string[] = [];
  #chosen = 0;
  #dismissed = false;

  constructor(readonly list: HTMLElement, readonly input: HTMLTextAreaElement, readonly account: Account) {
    list.id = "offers-" + crypto.randomUUID();
    input.setAttribute("aria-controls", list.id);
    input.addEventListener("input", () => {
      this.#chosen = 0;
      this.#dismissed = false;
    });
    for (const type of ["input", "keyup", "click", "blur"]) input.addEventListener(type, () => this.render());
    list.onmousedown = (event) => event.preventDefault(); // the input keeps the focus
    list.onclick = ({ target }) => this.#accept((target as Element).closest("li")?.dataset.key);
  }

  get #begun(): string | undefined {
    return begunName(this.input.value.slice(0, this.input.selectionStart));
  }

  /** Reports whether a key was meant for the offers. Enter after a whole name sends the message. */
  take({ key, shiftKey, isComposing }: KeyboardEvent): boolean {
    const name = this.#offers[this.#chosen];
    if (!name || shiftKey || isComposing) return false;
    const step = { ArrowUp: this.#offers.length - 1, ArrowDown: 1 }[key];
    if (step !== undefined) this.#chosen = (this.#chosen + step) % this.#offers.length;
    else if (key === "Escape") this.#dismissed = true;
    else if (key === "Tab" || (key === "Enter" && name !== this.#begun)) this.#accept(name);
    else return false;
    this.render();
    return true;
  }

  render(): void {
    const { list, input } = this;
    this.#offers = this.#matches().slice(0, maxOffers);
    if (this.#chosen >= this.#offers.length) this.#chosen = 0;
    list.hidden = this.#offers.length === 0;
    update(list, this.#offers.map((name, i) =>
      h("li", { id: `${list.id}-${i}`, role: "option", "data-key": name, "aria-selected": String(i === this.#chosen) },
        "@" + name, name === "all" && h("small", {}, " everybody here"))));
    if (list.hidden) input.removeAttribute("aria-activedescendant");
    else input.setAttribute("aria-activedescendant", `${list.id}-${this.#chosen}`);
  }

  #matches(): string[] {
    const c = this.account.current;
    const begun = this.#begun?.toLowerCase();
    if (!c || begun === undefined || this.#dismissed || document.activeElement !== this.input) return [];
    // Everybody comes last, so a hasty Enter notifies one user.
    const names = new Set(c.isGroup && c.mayMentionAll ? [...c.others, "all"] : c.others);
    const whole = (name: string): number => Number(name.length === begun.length);
    return [...names].filter((name) => name.toLowerCase().startsWith(begun)).sort((a, b) => whole(b) - whole(a));
  }

  #accept(name?: string): void {
    const begun = this.#begun;
    if (!name || begun === undefined) return;
    const end = this.input.selectionStart;
    this.input.setRangeText(name + " ", end - begun.length, end, "end");
    this.input.dispatchEvent(new Event("input"));
  }
}
