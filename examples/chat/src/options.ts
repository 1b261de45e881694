import type { NotificationLevel } from "@tidemark/device";
import type { Conversation } from "./conversation.js";
import { show } from "./dialogs.js";
import { find, h, onButton, update } from "./dom.js";
import { showPermissions, showTimer } from "./settings.js";

const hourMillis = 3_600_000;

/** Shows what a user can do with a conversation. What concerns only the user works offline, and reaches its devices. */
export function showOptions(c: Conversation): void {
  const { account, id, timeline, partner } = c;
  const { device } = account;
  const actions: Record<string, () => Promise<unknown>> = {
    [timeline.pinned ? "Unpin" : "Pin to the top"]: () => device.pin(id, !timeline.pinned),
    "Notify me of…": async () => showLevels(c),
    "Mute for an hour": () => device.muteUntil(id, Date.now() + hourMillis),
    "Mute for a day": () => device.muteUntil(id, Date.now() + 24 * hourMillis),
    "Mark as unread": () => {
      account.open("");
      return device.setMarkedUnread(id, true);
    },
    "Clear and hide until the next message": () => account.hide(id),
  };
  if (timeline.unread > 0) actions["Mark all as read"] = () => device.markRead(id, timeline.complete);
  if (c.isGroup ? c.moderates : c.writable) actions["Disappearing messages…"] = async () => showTimer(c);
  if (partner) actions[`${c.blocked ? "Unblock" : "Block"} ${c.title}`] = () => account.toggleBlock(partner);
  if (c.moderates) actions["Permissions…"] = () => showPermissions(c);
  const { form, run } = show("options", (field) => account.backend.rename(id, field("title")));
  find(form, "h2").textContent = c.title;
  find(form, ".rename").hidden = !c.moderates;
  find<HTMLInputElement>(form, "input").value = c.title;
  update(find(form, ".choices"), Object.keys(actions).map((name) =>
    h("button", { type: "button", class: "plain", "data-action": name }, name)));
  onButton(form, ({ action }) => action && run(actions[action]!));
}

function showLevels({ account, id, timeline }: Conversation): void {
  const { form } = show("levels", (field) =>
    account.device.setNotificationLevel(id, field("level") as NotificationLevel));
  const level = timeline.notificationLevel ?? (timeline.muted ? "mentions" : "everything");
  find<HTMLInputElement>(form, `[value=${level}]`).checked = true;
  find(form, ":checked").focus();
}
