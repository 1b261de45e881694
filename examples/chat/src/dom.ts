/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
import { refusalOf } from "@tidemark/device";
import morphdom from "morphdom";

/** Child is the content of an element. A string is always text, never HTML. */
export type Child = Node | string | false | undefined;

/** Returns a new element. An attribute that is false or undefined is left out. */
export function h(
  tag: string,
  attributes: Record<string, string | number | false | undefined> = {},
  ...children: Child[]
): HTMLElement {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined) element.setAttribute(name, String(value));
  }
  element.append(...children.filter((child): child is Node | string => !!child));
  return element;
}

/** Returns the names whose conditions hold, as the value of the attribute class. */
export const classes = (conditions: Record<string, unknown>): string =>
  Object.keys(conditions).filter((name) => conditions[name]).join(" ");

/** Returns an element that index.html has. */
export const find = <E extends HTMLElement = HTMLElement>(root: ParentNode, selector: string): E =>
  root.querySelector<E>(selector)!;

/** Returns a copy of a template of index.html. */
export const copyOf = <E extends HTMLElement>(id: string): E =>
  document.importNode(find<HTMLTemplateElement>(document, "#" + id).content.firstElementChild as E, true);

/** Changes the children of an element. Those with the same data-key stay, and keep their focus and selection. */
export function update(parent: HTMLElement, children: Child[]): void {
  morphdom(parent, h(parent.localName, {}, ...children), {
    childrenOnly: true,
    getNodeKey: (node) => (node instanceof HTMLElement ? node.dataset.key : undefined),
    onBeforeElUpdated(from, to) {
      to.toggleAttribute("open", from.hasAttribute("open"));
      if (from.title && from.textContent === to.textContent) to.title ||= from.title; // one that was fetched
      return !from.isEqualNode(to);
    },
  });
}

/** Sets a text only if it differs: a screen reader reads a live region again after each change. */
export function setText(element: HTMLElement, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

/** Calls `handle` with the data attributes of each button that is pressed within an element. */
export function onButton(root: HTMLElement, handle: (data: DOMStringMap) => unknown): void {
  root.addEventListener("click", (event) => {
    const button = (event.target as Element).closest("button");
    if (button) handle(button.dataset);
  });
}

/** Returns what the user reads of an error. The messages of the device layer are for developers. */
export function sentenceOf({ reason, message }: { reason?: string; message: string }): string {
  return reason && reason !== "SIGNED_OUT" ? refusalOf({ reason }).text : message; // backend.ts words that one
}

/** Runs an action of a form with its buttons disabled, and shows its error in the form. */
export async function submit(form: HTMLFormElement, action: () => Promise<unknown>): Promise<void> {
  const buttons = form.querySelectorAll("button");
  buttons.forEach((button) => (button.disabled = true));
  try {
    await action();
    find(form, ".error").textContent = "";
  } catch (error) {
    find(form, ".error").textContent = sentenceOf(error as Error);
  }
  buttons.forEach((button) => (button.disabled = false));
}

/** Has a form run an action, which gets the trimmed values of its fields. */
export function onSubmit(form: HTMLFormElement, action: (field: (name: string) => string) => Promise<unknown>): void {
  form.onsubmit = (event) => {
    event.preventDefault();
    void submit(form, () => action((name) => String(new FormData(form).get(name) ?? "").trim()));
  };
}

/** Returns an element with a colour that follows from a name. */
export function coloured(name: string, element: HTMLElement): HTMLElement {
  element.dataset.colour = String([...name].reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)!) % 1009, 0) % 6);
  return element;
}
