import { useStatus } from "@tidemark/device/react";
import type { ReactElement, ReactNode } from "react";
import { Pressable, StyleSheet, Text, View } from "react-native";
import { noticeOf, sentenceOf } from "./words";

export const colors = {
  accent: "#0b6b8a", ink: "#14232b", faint: "#5b6c76", line: "#dde5e9", paper: "#ffffff", ground: "#edf3f5",
  danger: "#b3261e",
};

const tints = ["#0b6b8a", "#8a4fb0", "#b4532a", "#2c7a4b", "#3f5fc0", "#b03a66", "#7a6410"];

export const tintOf = (name: string): string | undefined =>
  tints[[...name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % tints.length];

export function Avatar({ name, size }: { name: string; size: number }): ReactElement {
  return (
    <View aria-hidden style={[styles.avatar, { width: size, height: size, backgroundColor: tintOf(name) }]}>
      <Text style={[styles.initial, { fontSize: size * 0.42 }]}>{[...name][0]}</Text>
    </View>
  );
}

export function TextButton({ label, onPress }: { label: string; onPress(): void }): ReactElement {
  return (
    <Pressable role="button" onPress={onPress} style={styles.button}>
      <Text style={styles.label}>{label}</Text>
    </Pressable>
  );
}

interface HeaderProps {
  title: string;
  /** The state of the connection takes its place while that matters. */
  subtitle: string;
  left: ReactNode;
  right?: ReactNode;
}

export function Header({ title, subtitle, left, right }: HeaderProps): ReactElement {
  const line = noticeOf(useStatus()) ?? subtitle;
  return (
    <View style={styles.header}>
      {left}
      <View style={styles.titles}>
        <Text role="heading" numberOfLines={1} style={styles.title}>{title}</Text>
        {line !== "" && <Text aria-live="polite" numberOfLines={1} style={styles.subtitle}>{line}</Text>}
      </View>
      {right}
    </View>
  );
}

export const Note = ({ text }: { text: string }): ReactElement => <Text style={styles.note}>{text}</Text>;

export const Failure = ({ error }: { error?: Error }): ReactNode =>
  error && <Text role="alert" style={[styles.note, { color: colors.danger }]}>{sentenceOf(error)}</Text>;

const styles = StyleSheet.create({
  avatar: { borderRadius: 99, alignItems: "center", justifyContent: "center" },
  initial: { color: colors.paper, fontWeight: "600" },
  button: { minHeight: 44, paddingHorizontal: 6, alignItems: "center", justifyContent: "center" },
  label: { color: colors.accent, fontSize: 15, fontWeight: "600" },
  header: {
    flexDirection: "row", alignItems: "center", gap: 12, minHeight: 64, paddingHorizontal: 16,
    borderBottomWidth: 1, borderColor: colors.line,
  },
  titles: { flex: 1, gap: 2 },
  title: { color: colors.ink, fontSize: 18, fontWeight: "700" },
  subtitle: { color: colors.faint, fontSize: 13 },
  note: { color: colors.faint, fontSize: 14, textAlign: "center", padding: 14 },
});
