import { refusalOf, textOf, type Device, type Operation, type Status } from "@tidemark/device";

function pendingLine(operation: Operation): string {
  if (!operation.reason) return `${textOf(operation)} (sending)`;
  const outcome = operation.state === "unknown" ? "not confirmed" : "not sent";
  return `${textOf(operation)} (${outcome}: ${refusalOf(operation).text})`;
}

export function showConversation(device: Device, conversation: string, draw: (lines: string[]) => void) {
  return device.view(conversation, { count: 50, optimistic: true }, ({ messages, pending }) => {
    const unsent = pending.filter((operation) => operation.kind === "append");
    draw([...messages.map(textOf), ...unsent.map(pendingLine)]);
  });
}

export function choicesFor(device: Device, failed: Operation) {
  return {
    "Try again": () => device.retry(failed.timeline, failed.id),
    "Discard": () => device.discard(failed.timeline, failed.id),
  };
}

export function bannerOf({ phase, caughtUp, readOnly }: Status): string {
  if (readOnly) return "Storage is full";
  if (phase === "online") return caughtUp ? "" : "Updating…";
  return phase === "connecting" ? "Connecting…" : "Offline";
}

export async function onWakeUp(device: Device, inBackground: () => boolean) {
  await device.resume();
  try {
    await device.sync({ timeoutMillis: 20_000 });
  } finally {
    if (inBackground()) await device.suspend();
  }
}
