// Turns the arguments of Client's writes into requests.

import { type Draft, encode, toRequest } from "./append.js";
import * as shapes from "./arguments.js";
import { isGiven } from "./checks.js";
import { invalid } from "./failure.js";
import { newMessageId } from "./ids.js";
import type { Request } from "./methods.js";
import type { Join, Reaction, Revision, RevisionById } from "./options.js";
import * as pb from "./pb.js";
import { attributesOf, type Tagged, tagsKey } from "./tags.js";
import { type Loose, toCount, toPayload } from "./values.js";

const roles = new Map([
  [undefined, pb.ParticipantRole.PARTICIPANT_ROLE_UNSPECIFIED],
  ["reader", pb.ParticipantRole.PARTICIPANT_ROLE_READER],
  ["writer", pb.ParticipantRole.PARTICIPANT_ROLE_WRITER],
  ["moderator", pb.ParticipantRole.PARTICIPANT_ROLE_MODERATOR],
]);

/** Names what an edit changes. */
export interface Edit extends Partial<Pick<Draft, "payload" | "type" | "attributes">>, Tagged {
  removeAttributes?: readonly string[];
  /** The message loses all that the edit does not give, except for its thread. */
  replace?: boolean;
}

export function contentOf(edit: Loose<Edit>): pb.RevisedContent {
  const { type, payload, tags, removeAttributes, replace } = edit;
  const content = {
    type: type ?? undefined,
    payload: payload === undefined || payload === null ? undefined : toPayload(payload),
    // An empty attribute removes the tags.
    attributes: { ...(tags && { [tagsKey]: "" }), ...attributesOf(edit) },
    removeAttributes: [...(removeAttributes ?? [])],
    replace: replace ?? false,
  };
  const names = content.type !== undefined || Object.keys(content.attributes).length > 0;
  if (names && content.payload === undefined && !content.replace && content.removeAttributes.length === 0) {
    // A cluster that cannot merge refuses this, and would else erase the payload.
    content.removeAttributes.push("tidemark.none");
  }
  return content;
}

export function revisionOf(revision: Loose<Partial<Revision & RevisionById>>): Request<"revise"> {
  const { timeline, seqId, targetMessageId, sender, messageId, expectedRevision } = revision;
  if (isGiven(seqId) === isGiven(targetMessageId)) throw invalid("seqId", "or else targetMessageId must be given");
  return {
    timeline,
    seqId: toCount("seqId", seqId ?? undefined),
    targetMessageId,
    sender,
    messageId: messageId ?? newMessageId(),
    expectedRevision: toCount("expectedRevision", expectedRevision),
  };
}

export function reactionOf(verb: "react" | "unreact", reaction: Loose<Reaction>): pb.AppendRequest {
  shapes.reaction("", reaction);
  const { timeline, seqId, key, sender, messageId } = reaction;
  const tags = [`${verb}/${toCount("seqId", seqId)}/${key}`];
  return toRequest(encode({ timeline, sender, messageId, tags, payload: "", fanOut: true }));
}

export function joinOf({ user, role, firstSeqId, markRead }: Loose<Join>): pb.DeepPartial<pb.Join> {
  if (!roles.has(role)) throw invalid("role", `must be "reader", "writer" or "moderator", not ${role}`);
  return { user, role: roles.get(role), firstSeqId: toCount("firstSeqId", firstSeqId), markRead };
}
