import { refusalOf, seqOf, textOf, userOf, type Marks, type Message, type Operation } from "@tidemark/device";
import { useDevice, useStatus } from "@tidemark/device/react";
import { useState, type ReactElement, type ReactNode } from "react";
import { StyleSheet, Text, View } from "react-native";
import { colors, Failure, Note, TextButton, tintOf } from "./ui";
import { contentOf, dayOf, nameOf, timeOf } from "./words";

/** Line is a message, or an operation that will become one with the same id. */
export interface Line {
  id: string;
  /** Is absent for the user's own. */
  author?: string;
  text: string;
  date: Date;
  state?: string;
  deleted?: boolean;
  /** Is absent once the conversation has the message. */
  operation?: Operation;
}

function progressOf(seq: number, others: Marks[]): string {
  const covering = others.filter(({ from = 0 }) => from <= seq);
  if (covering.some((marks) => marks.read >= seq)) return "Read";
  return covering.some((marks) => marks.delivered >= seq) ? "Delivered" : "Sent";
}

export function lineOfMessage(m: Message, user: string, others: Marks[]): Line {
  const line = { id: m.message_id!, text: contentOf(m), date: new Date(m.server_time!), deleted: m.revision?.redacted };
  if (userOf(m.sender) === user) return { ...line, state: progressOf(seqOf(m), others) };
  return { ...line, author: nameOf(m.sender) };
}

export function lineOfOperation(operation: Operation): Line {
  const line = { id: operation.id, text: textOf(operation), date: new Date(operation.clientTime), operation };
  if (!operation.reason) return { ...line, state: "Sending…" };
  return { ...line, state: operation.state === "unknown" ? "Not confirmed" : "Not sent" };
}

export function Bubble({ line, before }: { line: Line; before?: Line }): ReactElement {
  const { author, date } = line;
  const own = author === undefined;
  const newDay = before?.date.toDateString() !== date.toDateString();
  const first = newDay || before?.author !== author;
  return (
    <View>
      {newDay && <Note text={dayOf(date)} />}
      <View style={[styles.bubble, own ? styles.own : styles.other, first && styles.first]}>
        {first && !!author && <Text style={[styles.author, { color: tintOf(author) }]}>{author}</Text>}
        <Text selectable style={[styles.text, own && styles.light, line.deleted && styles.deleted]}>{line.text}</Text>
        <Text style={[styles.time, own && styles.light]}>{timeOf(date)}{line.state && ` · ${line.state}`}</Text>
      </View>
      {line.operation && <Choice operation={line.operation} />}
    </View>
  );
}

/** Offers what the user can do about a message that has failed, or that waits for the network. */
function Choice({ operation }: { operation: Operation }): ReactNode {
  const device = useDevice();
  const { phase } = useStatus();
  const [error, setError] = useState<Error>();
  const { timeline, id, reason } = operation;
  const refusal = reason ? refusalOf(operation) : undefined;
  if (!refusal && phase === "online") return null;
  return (
    <View style={styles.choice}>
      <Failure error={error} />
      {refusal && <Note text={refusal.text} />}
      <TextButton label="Discard" onPress={() => device.discard(timeline, id).catch(setError)} />
      {refusal?.retry && <TextButton label="Retry" onPress={() => device.retry(timeline, id).catch(setError)} />}
    </View>
  );
}

const styles = StyleSheet.create({
  bubble: { maxWidth: "80%", gap: 2, marginTop: 3, paddingHorizontal: 12, paddingVertical: 7, borderRadius: 16 },
  own: { alignSelf: "flex-end", backgroundColor: colors.accent, borderBottomRightRadius: 5 },
  other: { alignSelf: "flex-start", backgroundColor: colors.paper, borderBottomLeftRadius: 5 },
  first: { marginTop: 10 },
  author: { fontSize: 13, fontWeight: "700" },
  text: { color: colors.ink, fontSize: 16, lineHeight: 22 },
  time: { alignSelf: "flex-end", color: colors.faint, fontSize: 11 },
  light: { color: colors.paper },
  deleted: { fontStyle: "italic" },
  choice: { flexDirection: "row", flexWrap: "wrap", justifyContent: "flex-end", gap: 8 },
});
