import type { Timeline } from "@tidemark/device";

export function expiryNotice({ timerSeconds }: Timeline): string {
  return timerSeconds ? `New messages disappear after ${timerSeconds} seconds.` : "";
}
