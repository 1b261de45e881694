import { mentionTag, seqOf, textOf, threadTag, type Device } from "@tidemark/device";

export function reply(device: Device, conversation: string, root: number, text: string) {
  return device.send(conversation, { payload: text, tags: [threadTag(root)] });
}

export function showThread(device: Device, conversation: string, root: number, draw: (lines: string[]) => void) {
  const tag = threadTag(root);
  return device.view(conversation, { tag, count: 50 }, ({ messages, tagged }) => {
    draw(messages.map(textOf));
    if (tagged?.unread) void device.markTagRead(conversation, tag, seqOf(messages.at(-1)));
  });
}

export function showMainLine(device: Device, conversation: string, draw: (lines: string[]) => void) {
  return device.view(conversation, { withoutReplies: true, count: 50 }, ({ messages, summaries }) => {
    draw(messages.map((message) => {
      const replies = summaries?.[seqOf(message)]?.replies;
      return textOf(message) + (replies?.count ? ` [replies: ${replies.count}, new: ${replies.unread}]` : "");
    }));
  });
}

export function mention(device: Device, conversation: string, users: string[], text: string) {
  return device.send(conversation, { payload: text, tags: users.map(mentionTag) });
}

export function showUnreadThreads(device: Device, draw: (rows: string[]) => void) {
  return device.threads((threads) => draw(threads.map((t) => `${t.timeline} #${t.root}: ${t.unread} new`)));
}
