// Waits for the job of the cluster that erases a user.

import { setTimeout as sleep } from "node:timers/promises";
import { ArchiveDamagedError, OutcomeUnknownError } from "./errors.js";
import * as pb from "./pb.js";

const firstPauseMs = 50;
const maxPauseMs = 1000;

const startOf = (erasure?: pb.UserErasure) => erasure?.startedAt?.getTime() ?? 0;

/** Starts the job, or finds the one that runs, and returns it when it is done. */
export async function eraseUser(
  step: (method: "eraseUser" | "getUserErasure") => Promise<{ erasure?: pb.UserErasure }>,
  signal: AbortSignal | undefined,
): Promise<pb.UserErasure> {
  let { erasure } = await step("eraseUser");
  const started = startOf(erasure);
  try {
    let pauseMs = firstPauseMs;
    while (erasure?.state === pb.UserErasureState.USER_ERASURE_STATE_RUNNING) {
      await sleep(pauseMs, undefined, { signal });
      pauseMs = Math.min(2 * pauseMs, maxPauseMs);
      ({ erasure } = await step("getUserErasure"));
    }
  } catch (error) {
    // Any other error would say that nothing has changed.
    throw new OutcomeUnknownError("the erasure, which goes on in the cluster,", "", error);
  }
  // The end of an earlier job says nothing of what the user has written since.
  if (startOf(erasure) < started) erasure = undefined;
  if (erasure?.state === pb.UserErasureState.USER_ERASURE_STATE_DONE) return erasure;
  if (erasure?.state === pb.UserErasureState.USER_ERASURE_STATE_INCOMPLETE) {
    throw new ArchiveDamagedError(`the user is erased, but not in damaged objects of the archive: ${erasure.damage}`);
  }
  throw new OutcomeUnknownError("the erasure", "", "the cluster has lost its job, as after a restore");
}
