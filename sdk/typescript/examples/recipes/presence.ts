import type { Device } from "@tidemark/device";

export function showOnline(device: Device, user: string, draw: (text: string) => void) {
  return device.presence([user], (devices) => {
    if (devices[user] === undefined) draw("");
    else draw(devices[user] > 0 ? "online" : "offline");
  });
}

export function showTyping(device: Device, conversation: string, draw: (text: string) => void) {
  return device.typing(conversation, (users) => draw(users.length > 0 ? `typing: ${users.join(", ")}` : ""));
}

export function onInput(device: Device, conversation: string, draft: string) {
  return device.setTyping(conversation, draft !== "");
}

export function showTicks(device: Device, conversation: string, to: string, seq: number, draw: (text: string) => void) {
  return device.receipts(conversation, (marks) => {
    const { delivered, read, from = 0 } = marks[to] ?? { delivered: 0, read: 0 };
    draw(from > seq ? "sent" : read >= seq ? "read" : delivered >= seq ? "delivered" : "sent");
  });
}
