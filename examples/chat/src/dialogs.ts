import type { Conversation } from "./account.js";
import * as backend from "./backend.js";
import { classes, copyOf, find, h, onSubmit } from "./dom.js";

/** Shows a dialog until its action has succeeded, or the user closes it. */
function show(template: string, action: (field: (name: string) => string) => Promise<unknown>): HTMLDialogElement {
  const dialog = document.body.appendChild(copyOf<HTMLDialogElement>(template));
  onSubmit(find(dialog, "form"), (field) => action(field).then(() => dialog.close()));
  find(dialog, ".dismiss").onclick = () => dialog.close();
  dialog.onclose = () => dialog.remove();
  dialog.showModal();
  return dialog;
}

const namesIn = (text: string) => text.split(/[\s,]+/).filter(Boolean);

/** Lets a user start a conversation, and calls `created` with its id. */
export function showCreate(user: string, created: (id: string) => void): void {
  show("create", (field) => backend.create(field("title"), [user, ...namesIn(field("members"))]).then(created));
}

/** Shows the members of a group, and lets the user add some. */
export function showMembers({ id, members, account }: Conversation): void {
  const dialog = show("members", (field) => backend.join(id, namesIn(field("members"))));
  find(dialog, ".people").append(...members.map((name) => {
    const online = account.live.online.get(name);
    return h("li", { class: classes({ online }) }, name, name === account.user && " (you)", online && " (online)");
  }));
}
