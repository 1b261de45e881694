// What pages share about participants: roles and decisions.

import type { CanResponse, ParticipantRole } from "./api.js";
import { count } from "./format.js";

export const roleNames = ["reader", "writer", "moderator"];

const rolePrefix = "PARTICIPANT_ROLE_";

export const roleName = (role: ParticipantRole) => role.slice(rolePrefix.length).toLowerCase();

export const roleOf = (name: string) => (rolePrefix + name.toUpperCase()) as ParticipantRole;

/** Follows ParticipantRole.Verbs in participant.go. */
const roleAllows = (role: ParticipantRole, verb: string) =>
  role !== "PARTICIPANT_ROLE_READER" || ["read", "tail", "ack"].includes(verb);

const dependsOnParticipation = (can: CanResponse, verb: string) =>
  !can.verbs.includes(verb) && can.participant_verbs.includes(verb);

/** Reports whether a decision allows a verb, by a plain grant or by participation. */
export function allows(can: CanResponse, verb: string): boolean {
  // These two allow a takedown too.
  if (verb === "moderate" && can.verbs.includes("revise") && can.verbs.includes("append-as")) return true;
  if (!dependsOnParticipation(can, verb)) return can.verbs.includes(verb);
  return !!can.participant && roleAllows(can.participant.role, verb);
}

/** Says how a decision depends on participation. It is empty if it does not. */
export function byParticipation(can: CanResponse, who: string, verb: string, timeline: string): string {
  if (!dependsOnParticipation(can, verb)) return "";
  if (!can.participant) return `Only participants have ${verb}, and ${who} is no participant of ${timeline}.`;
  const { role, first_seq_id } = can.participant;
  const rest = roleAllows(role, verb) ? `sees it from #${count(first_seq_id)} on` : `that role lacks ${verb}`;
  return `${who} is a ${roleName(role)} in ${timeline}, and ${rest}.`;
}
