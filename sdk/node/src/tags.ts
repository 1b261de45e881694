// The tags of messages, which are an attribute; see docs/reference/tags.md.

import { invalid } from "./failure.js";
import type * as pb from "./generated/timeline.js";

type Attributes = Readonly<Record<string, string>>;

export const tagsKey = "tidemark.tags";

/** What may have tags. */
export interface Tagged {
  /** Up to 16, such as "@bob" or "thread/17". They replace any in `attributes`. */
  tags?: readonly string[];
}

/** A message with its reactions and the count of its replies. If it has neither, the summary has only the SeqId. */
export interface Summarized {
  message: pb.Message;
  summary: pb.MessageSummary;
}

/** Returns the attributes with the tags, each once. Nodes check all that survives the joining. */
export function attributesOf({ attributes, tags }: Tagged & { attributes?: Attributes }): Attributes {
  if (!tags) return attributes ?? {};
  if (tags.some((tag) => tag === "" || tag.includes("\n"))) {
    throw invalid("tags", "must not have an empty tag, or one with a line feed");
  }
  const result = Object.fromEntries(Object.entries(attributes ?? {}).filter(([key]) => key !== tagsKey));
  if (tags.length > 0) result[tagsKey] = [...new Set(tags)].join("\n");
  if (tags.some((tag) => /^(un)?react\//.test(tag))) result["tidemark.silent"] ??= "";
  return result;
}

/** Returns the tags of a message, in the sender's order. */
export function tagsOf(message: { attributes?: Attributes }): string[] {
  const text = message.attributes?.[tagsKey];
  return text ? text.split("\n") : [];
}
