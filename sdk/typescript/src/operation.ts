import { reactionOf } from "./tags.js";
import { silentAttribute, type Draft, type MergingDraft, type Operation, type Timeline } from "./timeline.js";

/** Prepared is an operation that has yet to get its place in the outbox. */
export type Prepared = Draft & Partial<Operation>;

/** The reason of an edit whose message no longer has the expected revision. */
export const conflict = "REVISION_CONFLICT";

/** The reason of an operation whose target the cluster has lost. Its SeqId may be another message's now. */
export const diverged = "DIVERGED";

/** The reason of an operation that might reach other people than it was written for. */
export const participantsChanged = "PARTICIPANTS_CHANGED";

/** The reason of an operation in a copied store. The original may have sent or discarded it. */
export const inherited = "INHERITED";

/** The reason of an intention that has yielded to a newer change. */
export const outdated = "OUTDATED";

/** Reports whether only the user can have an operation sent again. */
export const hasFailed = (op: Operation): boolean => !!op.reason && !op.adrift;

/** Reports whether an operation is a message that a list shows. */
export const appendsAloud = (op: Operation): boolean => op.kind === "append" && !(silentAttribute in op.attributes);

/** Reports whether the cluster may have an operation. */
export const mayHaveArrived = (op: Operation): boolean => op.maybe || op.state === "sending" || op.state === "sent";

/** Reports whether a draft is an edit that names its message by id. */
export const isAmendment = (op: MergingDraft): boolean => op.kind === "edit" && !op.target && !!op.targetId;

/** Reports whether the user has cleared a timeline while an operation waited. No screen shows it unless it fails. */
export const isCleared = (t: Timeline, op: Operation): boolean => !op.reason && !!t.clearedIds?.includes(op.id);

/** Reports whether an operation is to be sent. */
export const waits = (op: Operation): boolean => !op.reason && (op.state === "queued" || op.state === "unknown");

/** Reports whether an operation has content that others get to read. */
export const writes = (op: Operation): boolean => op.kind === "append" || op.kind === "edit";

/** Reports whether an operation waits for the comparison of the participants. */
export const awaitsAudience = (op: Operation): boolean => !!op.restored && writes(op) && waits(op);

/** Reports whether an operation is a message, and so may have a timer. */
export const takesTimer = (op: Draft): boolean => op.kind === "append" && !reactionOf(op);
