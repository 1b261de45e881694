import { textOf, type Message } from "@tidemark/device";

export function textFor(user: string, message: Message): string {
  const own = message.sender === "service:chat" ? message.attributes?.["text/" + user] : undefined;
  return own ?? textOf(message);
}
