import { lifetimeOf, type Timeline } from "@tidemark/device";

export function expiryNotice(conversation: Timeline): string {
  const millis = lifetimeOf(conversation);
  return millis > 0 ? `Messages disappear after ${millis / 1000} seconds.` : "";
}
