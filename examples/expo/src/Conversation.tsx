import { userOf } from "@tidemark/device";
import { useDevice, usePresence, useReceipts, useStatus, useTyping, useWindow } from "@tidemark/device/react";
import { useEffect, useRef, useState, useSyncExternalStore, type ReactElement } from "react";
import { AppState, BackHandler, FlatList, Platform, Pressable, StyleSheet, View } from "react-native";
import { Bubble, lineOfMessage, lineOfOperation, type Line } from "./Bubble";
import { Composer } from "./Composer";
import { Avatar, colors, Header, Note } from "./ui";
import { nameOf, titleOf } from "./words";

interface ConversationProps {
  user: string;
  timeline: string;
  onBack(): void;
}

export function Conversation({ user, timeline, onBack }: ConversationProps): ReactElement {
  const { window, messages, pending, older } = useWindow(timeline);
  const marks = Object.entries(useReceipts(timeline)).flatMap(([reader, mark]) => (reader === user ? [] : [mark]));
  const speakers = messages.slice(-50).map((m) => userOf(m.sender));
  const subtitle = useActivity(timeline, speakers.filter((name) => name && name !== user));
  const [atEnd, setAtEnd] = useState(true);
  const list = useRef<FlatList<Line>>(null);
  useReadMark(timeline, atEnd && window && messages.length > 0 ? window.timeline.complete : 0);

  const lines = [
    ...messages.map((m) => lineOfMessage(m, user, marks)),
    ...pending.filter((operation) => operation.kind === "append").map(lineOfOperation),
  ].reverse();
  const title = window ? titleOf(window.timeline) : "";
  const left = <><Back onPress={onBack} /><Avatar name={title} size={38} /></>;
  const mayWrite = !window?.timeline.left && window?.timeline.role !== "reader";
  return (
    <>
      <Header title={title} subtitle={subtitle} left={left} />
      <FlatList
        inverted ref={list} testID="messages" style={styles.list} contentContainerStyle={styles.content}
        data={lines} initialNumToRender={20} onEndReached={older} keyboardShouldPersistTaps="handled"
        maintainVisibleContentPosition={{ minIndexForVisible: 0, autoscrollToTopThreshold: 40 }}
        onScroll={(event) => setAtEnd(event.nativeEvent.contentOffset.y < 40)}
        renderItem={({ item, index }) => <Bubble line={item} before={lines[index + 1]} />}
        ListFooterComponent={window?.loading ? <Note text="Loading…" /> : undefined}
      />
      {mayWrite
        ? <Composer timeline={timeline} onSent={() => list.current?.scrollToOffset({ offset: 0 })} />
        : <Note text="You cannot write in this conversation" />}
    </>
  );
}

/** Says who is typing, or else which of some users are online. */
function useActivity(timeline: string, users: string[]): string {
  const typing = useTyping(timeline);
  const online = Object.entries(usePresence(users)).flatMap(([user, devices]) => (devices > 0 ? [user] : []));
  const [who, what] = typing.length > 0 ? [typing, "typing…"] : [online, "online"];
  return who.length > 0 ? `${who.map(nameOf).join(", ")} ${who.length > 1 ? "are" : "is"} ${what}` : "";
}

function onAppState(changed: () => void): () => void {
  const subscription = AppState.addEventListener("change", changed);
  return () => subscription.remove();
}

/** Marks messages as read, but not those that arrive in the background. */
function useReadMark(timeline: string, seq: number): void {
  const device = useDevice();
  const { suspended, readOnly } = useStatus();
  const able = useSyncExternalStore(onAppState, () => AppState.currentState === "active") && !suspended && !readOnly;
  useEffect(() => {
    if (able && seq > 0) device.markRead(timeline, seq).catch(console.warn);
  }, [device, timeline, seq, able]);
}

function Back({ onPress }: { onPress(): void }): ReactElement {
  useEffect(() => {
    if (Platform.OS !== "android") return;
    const subscription = BackHandler.addEventListener("hardwareBackPress", () => {
      onPress();
      return true;
    });
    return () => subscription.remove();
  }, [onPress]);
  return (
    <Pressable role="button" aria-label="Back" onPress={onPress} style={styles.back}>
      <View style={styles.chevron} />
    </Pressable>
  );
}

const styles = StyleSheet.create({
  list: { flex: 1, backgroundColor: colors.ground },
  content: { padding: 12 },
  back: { width: 44, height: 44, marginHorizontal: -10, alignItems: "center", justifyContent: "center" },
  chevron: {
    width: 13, height: 13, borderLeftWidth: 2, borderBottomWidth: 2, borderColor: colors.accent,
    transform: [{ rotate: "45deg" }],
  },
});
