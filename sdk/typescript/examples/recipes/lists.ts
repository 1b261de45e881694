import { textOf, type Device, type Timeline } from "@tidemark/device";

function rowOf(conversation: Timeline): string {
  const title = conversation.attributes?.title ?? conversation.id;
  const preview = conversation.newest ? textOf(conversation.newest) : "";
  return `${title} (${conversation.unread}): ${preview}`;
}

export function showList(device: Device, draw: (rows: string[]) => void) {
  return device.timelines((all) => draw(all.filter((timeline) => timeline.listed).map(rowOf)));
}

export function showBadge(device: Device, draw: (count: number) => void) {
  return device.totals((totals) => draw(totals.badge));
}

export function menuOf(device: Device, { id, complete }: Timeline) {
  return {
    "Mark as read": () => device.markRead(id, complete),
    "Pin": () => device.pin(id, true),
    "Mute for an hour": () => device.muteUntil(id, Date.now() + 3_600_000),
    "Notify only by name": () => device.setNotificationLevel(id, "named-mentions"),
    "Delete for me": () => device.hide(id),
  };
}
