// The inbox refers to messages of conversations and to pushes alike. The former arrive in their conversation, and the
// inbox stores no content of them. The latter arrive in the inbox.

import { withContent } from "../../message.js";
import type { Message } from "../../wire.js";
import type { Ledger } from "./ledger.js";

/** The timeline in which gateways keep pushes by default. The device never asks what it is. */
const pushes = "push";

/** Notes for this connection whether the user has or has had a dialog in a timeline. */
export function setSource(ledger: Ledger, id: string, hasDialog: boolean): void {
  ledger.unknownSources.delete(id);
  ledger.hasDialog.set(id, hasDialog || !!ledger.hasDialog.get(id));
}

/**
 * Reports whether only the cluster can tell if an entry is a push. The ledger's unknownSources then has its source. An
 * entry about a participation answers that too, even if the user has since been removed and has no cursor.
 */
export function awaitsSource(ledger: Ledger, m: Message): boolean {
  const about = m.attributes?.timeline;
  if (about && ledger.isParticipation(m) && ledger.mayHaveDialog(about)) setSource(ledger, about, true);
  const id = m.source?.timeline;
  if (!id || id === pushes || ledger.hasDialog.has(id)) return false;
  if (!ledger.mayHaveDialog(id) || ledger.isConversation(id)) return false;
  ledger.unknownSources.add(id);
  return true;
}

/**
 * Marks the timelines that have turned out to be conversations. It removes the content of their messages from the
 * inboxes, because no clear or redaction would reach those copies.
 */
export async function reviewConversations(ledger: Ledger): Promise<void> {
  const found = new Set<string | undefined>();
  for (const t of [...ledger.touched, ...ledger.unreviewed.splice(0)]) {
    if (ledger.timelines.get(t.id) !== t || !ledger.lacksMark(t)) continue;
    ledger.change(t.id)!.conversation = true;
    found.add(t.id);
  }
  for (const id of found.size > 0 ? [ledger.inbox, ledger.deviceInbox] : []) {
    const inbox = ledger.timelines.get(id);
    if (!inbox) continue;
    for await (const m of ledger.walk(inbox, 1)) {
      if (found.has(m.source?.timeline)) await ledger.put(ledger.change(id)!, withContent(m, {}));
    }
  }
}
