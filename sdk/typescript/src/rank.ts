import type { Timeline } from "./timeline.js";

/** A rank is the priority that the backend has given a timeline. The field `priority` is the app's. */
export const [low, normal, high] = [0, 1, 2];

/** Returns the rank in a timeline's attributes. */
export function rankOf(t: Timeline): number {
  const given = t.attributes?.["tidemark.priority"];
  return given === "low" ? low : given === "high" ? high : normal;
}
