import { seqOf, textOf, type Device, type Window } from "@tidemark/device";

export function setBlocked(device: Device, user: string, blocked: boolean): Promise<void> {
  return blocked ? device.block(user) : device.unblock(user);
}

export function linesWithoutBlocked({ messages, blocked }: Window): string[] {
  return messages.map((message) => (blocked?.includes(seqOf(message)) ? "(blocked)" : textOf(message)));
}
