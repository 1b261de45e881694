/** The user sees the last message while the list is within this many pixels of its end. */
const nearEnd = 40;
/** More messages are loaded when the user scrolls to within this many pixels of an edge. */
const nearEdge = 200;
/** A message is in view while this many of its pixels are. */
const legible = 24;

/** Viewport is the visible part of the list of messages. Its column is reversed, so scrollTop is 0 at the end. */
export class Viewport {
  /** Where the page itself has last put the list. Any other position is the user's. */
  #placed = 0;
  #scrolled = false;

  constructor(readonly element: HTMLElement) {}

  get atEnd(): boolean {
    return this.element.scrollTop > -nearEnd;
  }

  /** The user has scrolled since the last jump or call of `rest`. */
  get scrolled(): boolean {
    return this.#scrolled || this.element.scrollTop !== this.#placed;
  }

  get nearTop(): boolean {
    const { scrollHeight, scrollTop, clientHeight } = this.element;
    return scrollHeight + scrollTop - clientHeight < nearEdge;
  }

  get nearBottom(): boolean {
    return this.element.scrollTop > -nearEdge;
  }

  itemOf(seq: number): HTMLElement | null {
    return this.element.querySelector(`[data-seq="${seq}"]`);
  }

  shows(item: Element | null): boolean {
    const box = item?.getBoundingClientRect();
    const { top, bottom } = this.element.getBoundingClientRect();
    return !!box && box.bottom > top + legible && box.top < bottom - legible;
  }

  rest(): void {
    this.#placed = this.element.scrollTop;
    this.#scrolled = false;
  }

  toEnd(): void {
    this.element.scrollTop = 0;
    this.rest();
  }

  centre(item: Element): void {
    const [box, own] = [item.getBoundingClientRect(), this.element.getBoundingClientRect()];
    this.element.scrollTop += box.top - own.top - Math.max(0, own.height - box.height) / 2;
    this.rest();
  }

  /** Changes the list. What the user is reading stays in place, unless the list `follows` its end and is there. */
  change(follows: boolean, update: () => void): void {
    this.#scrolled = this.scrolled;
    const items = follows && this.atEnd ? [] : [...this.element.querySelectorAll(".message")];
    const held = items.findLast((item) => this.shows(item));
    const top = held?.getBoundingClientRect().top ?? 0;
    update();
    const moved = held?.isConnected ? held.getBoundingClientRect().top - top : 0;
    if (moved) this.element.scrollTop += moved;
    this.#placed = this.element.scrollTop;
  }
}
