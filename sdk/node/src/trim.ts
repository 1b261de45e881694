// A node trims at most 1,000 entries in one call, so a trim takes many.

import { OutcomeUnknownError } from "./errors.js";
import * as pb from "./generated/timeline.js";
import { withJson } from "./json.js";
import { checkRequest } from "./requests.js";

/** Repeats `step` until the trim is complete. It returns the last reply, with the sum of `trimmed`. */
export async function trim(
  partial: pb.DeepPartial<pb.TrimRequest>,
  step: (request: pb.TrimRequest) => Promise<pb.TrimResponse>,
): Promise<pb.TrimResponse> {
  checkRequest("TrimRequest", partial);
  const request = pb.TrimRequest.fromPartial(partial);
  let reply = await step(request);
  let { trimmed } = reply;
  // Messages that are appended meanwhile must not keep the loop running.
  const last = reply.timeline?.lastSeqId ?? 0n;
  const goal = request.keepMessages === undefined ? request.firstSeqId : last + 1n - request.keepMessages;
  while (reply.trimmed > 0n && (reply.timeline?.firstSeqId ?? goal) < goal) {
    try {
      reply = await step(request);
    } catch (error) {
      // Any other error would say that nothing has changed.
      throw new OutcomeUnknownError(`the trim after its first ${trimmed} entries`, "", error);
    }
    trimmed += reply.trimmed;
  }
  return withJson({ ...reply, trimmed });
}
