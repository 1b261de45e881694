import { useDevice } from "@tidemark/device/react";
import { useState, type ReactElement } from "react";
import { Pressable, StyleSheet, Text, TextInput, View } from "react-native";
import { colors, Failure } from "./ui";

export function Composer({ timeline, onSent }: { timeline: string; onSent(): void }): ReactElement {
  const device = useDevice();
  const [draft, setDraft] = useState("");
  const [error, setError] = useState<Error>();
  const payload = draft.trim();
  const change = (text: string): void => {
    setDraft(text);
    setError(undefined);
    device.setTyping(timeline, text !== "").catch(console.warn);
  };
  // The field is cleared at once, so that a second tap sends nothing. A text that was not stored comes back.
  const send = (): void => {
    if (!payload) return;
    change("");
    device.send(timeline, { type: "text", payload }).then(onSent, (failure: Error) => {
      setDraft((typedSince) => draft + typedSince);
      setError(failure);
    });
  };
  return (
    <>
      <Failure error={error} />
      <View style={styles.bar}>
        <TextInput
          aria-label="Message" placeholder="Message" placeholderTextColor={colors.faint} style={styles.input}
          value={draft} onChangeText={change} onSubmitEditing={send} enterKeyHint="send" blurOnSubmit={false}
        />
        <Pressable role="button" disabled={!payload} onPress={send} style={[styles.send, !payload && styles.idle]}>
          <Text style={styles.label}>Send</Text>
        </Pressable>
      </View>
    </>
  );
}

const styles = StyleSheet.create({
  bar: { flexDirection: "row", gap: 8, padding: 10, borderTopWidth: 1, borderColor: colors.line },
  input: {
    flex: 1, minWidth: 0, minHeight: 44, paddingHorizontal: 16, borderRadius: 22, backgroundColor: colors.ground,
    color: colors.ink, fontSize: 16,
  },
  send: { justifyContent: "center", paddingHorizontal: 18, borderRadius: 22, backgroundColor: colors.accent },
  idle: { opacity: 0.45 },
  label: { color: colors.paper, fontSize: 15, fontWeight: "600" },
});
