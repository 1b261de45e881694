// The settings that hold for all members of a conversation. The backend changes them.

import type { Conversation } from "./conversation.js";
import { show } from "./dialogs.js";
import { find, h, update } from "./dom.js";

const units = { week: 604_800, day: 86_400, hour: 3600, minute: 60, second: 1 };
const timers = [0, 30, 5 * units.minute, units.hour, units.day, units.week, 4 * units.week];

/** Writes whole seconds in the largest unit that divides them, as the backend's notice does. */
export function inWords(seconds: number): string {
  const [unit, size] = Object.entries(units).find(([, size]) => seconds % size === 0)!;
  return `${seconds / size} ${unit}${seconds === size ? "" : "s"}`;
}

export function showTimer({ account, id, timeline: { timerSeconds = 0 } }: Conversation): void {
  const { form } = show("disappearing", (field) => account.backend.setTimer(id, Number(field("seconds"))));
  const offers = [...new Set([...timers, timerSeconds])].sort((a, b) => a - b);
  update(find(form, ".timers"), offers.map((seconds) =>
    h("label", { class: "choice" },
      h("input", { type: "radio", name: "seconds", value: seconds, checked: seconds === timerSeconds && "" }),
      seconds ? inWords(seconds) : "Off")));
  find(form, ":checked").focus();
}

export async function showPermissions(c: Conversation): Promise<void> {
  await c.readMembers();
  if (!c.permissions) throw new Error("The permissions are unknown while the device is offline.");
  const { form } = show("permissions", (field) => c.account.backend.setPermissions(c.id, {
    readers_react: !!field("react"), moderators_mention_all: !!field("all"),
  }));
  find<HTMLInputElement>(form, "[name=react]").checked = !!c.permissions.readers_react;
  find<HTMLInputElement>(form, "[name=all]").checked = !!c.permissions.moderators_mention_all;
}
