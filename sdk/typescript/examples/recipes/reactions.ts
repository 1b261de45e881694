import { seqOf, textOf, type Device, type Window } from "@tidemark/device";

export function toggleReaction(device: Device, { timeline, summaries }: Window, seq: number, emoji: string) {
  const given = summaries?.[seq]?.reactions.some(({ key, own }) => key === emoji && own);
  return given ? device.unreact(timeline.id, seq, emoji) : device.react(timeline.id, seq, emoji);
}

export function linesWithReactions({ messages, summaries }: Window): string[] {
  return messages.map((message) => {
    const reactions = summaries?.[seqOf(message)]?.reactions ?? [];
    return [textOf(message), ...reactions.map(({ key, count }) => `${key} ${count}`)].join(" ");
  });
}
