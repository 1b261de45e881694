import type { Account } from "./account.js";
import type { Conversation, Member } from "./conversation.js";
import { classes, copyOf, find, h, onButton, onSubmit, submit, update } from "./dom.js";
import { nameOf } from "./names.js";
import { allEmojis } from "./reactions.js";

/** Dialog is on the screen until one of its actions has succeeded, or the user closes it. */
interface Dialog {
  form: HTMLFormElement;
  /** Runs an action, and shows its error. */
  run(action: () => Promise<unknown>): Promise<void>;
}

/** Shows a template of index.html. The action is that of its form. */
export function show(template: string, action: (field: (name: string) => string) => Promise<unknown>): Dialog {
  const dialog = document.body.appendChild(copyOf<HTMLDialogElement>(template));
  const form = find<HTMLFormElement>(dialog, "form");
  onSubmit(form, (field) => action(field).then(() => dialog.close()));
  find(dialog, ".dismiss").onclick = () => dialog.close();
  dialog.onclose = () => dialog.remove();
  dialog.showModal();
  return { form, run: (other) => submit(form, () => other().then(() => dialog.close())) };
}

/** Lets the user choose a reaction. */
export function showPicker(react: (emoji: string) => Promise<unknown>): void {
  const { form, run } = show("picker", async () => {});
  update(find(form, ".emojis"), allEmojis.map((emoji) => h("button", { type: "button", "data-emoji": emoji }, emoji)));
  onButton(form, ({ emoji }) => emoji && run(() => react(emoji)));
  find(form, "button").focus();
}

const namesIn = (text: string) => text.split(/[\s,]+/).filter(Boolean);

/** Lets a user start a conversation or join an open group, and calls `entered` with its id. */
export async function showCreate(account: Account, entered: (id: string) => void): Promise<void> {
  const { backend, conversations, blocks } = account;
  const { form, run } = show("create", async (field) => {
    const wish = {
      title: field("title"), members: namesIn(field("members")), open: !!field("open"), hide_history: !!field("hide"),
    };
    // An imported direct conversation has an id that the backend cannot derive.
    const imported = conversations.find((c) => c.timeline.attributes?.["tidemark.import.source"] && !c.isGroup &&
      c.writable && c.title === wish.members.join(" "));
    const direct = !wish.title && !wish.open && !wish.hide_history;
    entered(direct && imported ? imported.id : await backend.create(wish));
  });
  onButton(form, ({ join }) => join && run(() => backend.join(join).then(entered)));
  onButton(form, ({ block }) => block && run(() => account.toggleBlock(block)));
  find(form, ".blocks").hidden = blocks.length === 0;
  update(find(form, ".blocks ul"), blocks.map((user) =>
    h("li", {}, h("span", {}, nameOf(user)), blockButton(account, user))));
  const joined = new Set(conversations.filter((c) => !c.timeline.left).map((c) => c.id));
  const groups = await backend.openGroups().catch(() => []); // starting one tells the user what is wrong
  const rows = groups.filter(({ id }) => !joined.has(id)).map(({ id, title }) =>
    h("li", {}, h("span", {}, title),
      h("button", { type: "button", class: "plain", "data-join": id, "aria-label": "Join " + title }, "Join")));
  update(find(form, ".people"), rows);
  find(form, ".directory").hidden = rows.length === 0;
}

/** Shows the members of a group. The user can add some and leave, and a moderator can remove one. */
export async function showMembers(c: Conversation): Promise<void> {
  const { account, id } = c;
  const { form, run } = show("members", (field) => account.backend.add(id, namesIn(field("members"))));
  find(form, ".leave").onclick = () => run(() => account.leave(id));
  onButton(form, ({ remove }) => remove && run(() => account.backend.remove(id, remove)));
  onButton(form, ({ block }) => block && run(() => account.toggleBlock(block)));
  const render = () => update(find(form, ".people"), c.members.map((member) => memberRow(c, member)));
  render();
  await c.readMembers();
  render();
}

function memberRow({ account, moderates }: Conversation, { principal, name, moderator }: Member): HTMLElement {
  const you = name === account.user;
  const online = you || !!account.live.online.get(name);
  const notes = [you && "you", moderator && "moderator", online && !you && "online"].filter(Boolean).join(", ");
  const remove = { type: "button", class: "plain danger", "data-remove": name, "aria-label": "Remove " + name };
  return h("li", { class: classes({ online }), "data-key": name },
    h("span", {}, name, notes && h("small", {}, " " + notes)),
    !you && blockButton(account, principal),
    moderates && !you && h("button", remove, "Remove"));
}

function blockButton({ blocks }: Account, user: string): HTMLElement {
  const verb = blocks.includes(user) ? "Unblock" : "Block";
  const label = `${verb} ${nameOf(user)}`;
  return h("button", { type: "button", class: "plain", "data-block": user, "aria-label": label }, verb);
}
