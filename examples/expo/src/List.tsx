import { userOf, type Timeline } from "@tidemark/device";
import { useDevice, useList, useStatus } from "@tidemark/device/react";
import { useState, type ReactElement } from "react";
import { FlatList, Pressable, StyleSheet, Text, View } from "react-native";
import { Avatar, colors, Failure, Header, Note, TextButton } from "./ui";
import { contentOf, dayOf, isToday, nameOf, timeOf, titleOf } from "./words";

interface ListProps {
  user: string;
  onOpen(timeline: string): void;
  onLeave(): void;
}

export function List({ user, onOpen, onLeave }: ListProps): ReactElement {
  const device = useDevice();
  const { timelines, loaded } = useList();
  const [error, setError] = useState<Error>();
  // A new token keeps the store, with the messages that are not sent yet.
  const action = useStatus().error?.reason === "UNAUTHENTICATED"
    ? <TextButton label="Renew" onPress={onLeave} />
    : <TextButton label="Sign out" onPress={() => device.logout().then(onLeave, setError)} />;
  return (
    <>
      <Header title="Chats" subtitle={nameOf(user)} left={<Avatar name={nameOf(user)} size={38} />} right={action} />
      <Failure error={error} />
      <FlatList
        data={timelines}
        renderItem={({ item }) => <Row user={user} timeline={item} onPress={() => onOpen(item.id)} />}
        ListEmptyComponent={<Note text={loaded ? "No conversations yet" : "Loading your conversations…"} />}
      />
    </>
  );
}

function Row({ user, timeline, onPress }: { user: string; timeline: Timeline; onPress(): void }): ReactElement {
  const { newest, unread, muted } = timeline;
  const date = new Date(timeline.activityMillis);
  const author = userOf(newest?.sender) === user ? "You" : nameOf(newest?.sender);
  return (
    <Pressable role="button" onPress={onPress} style={({ pressed }) => [styles.row, pressed && styles.pressed]}>
      <Avatar name={titleOf(timeline)} size={52} />
      <View style={styles.lines}>
        <View style={styles.line}>
          <Text numberOfLines={1} style={styles.title}>{titleOf(timeline)}</Text>
          {newest && <Text style={styles.time}>{isToday(date) ? timeOf(date) : dayOf(date)}</Text>}
        </View>
        <View style={styles.line}>
          <Text numberOfLines={1} style={styles.preview}>
            {newest ? `${author}: ${contentOf(newest)}` : "No messages yet"}
          </Text>
          {unread > 0 && (
            <Text aria-label={`${unread} unread`} style={[styles.badge, muted && styles.muted]}>{unread}</Text>
          )}
        </View>
      </View>
    </Pressable>
  );
}

const styles = StyleSheet.create({
  row: { flexDirection: "row", alignItems: "center", gap: 14, paddingHorizontal: 16, paddingVertical: 12 },
  pressed: { backgroundColor: colors.ground },
  lines: { flex: 1, gap: 3 },
  line: { flexDirection: "row", alignItems: "center", gap: 8 },
  title: { flex: 1, color: colors.ink, fontSize: 16, fontWeight: "600" },
  time: { color: colors.faint, fontSize: 12 },
  preview: { flex: 1, color: colors.faint, fontSize: 15, lineHeight: 22 },
  badge: {
    minWidth: 22, paddingHorizontal: 6, borderRadius: 11, overflow: "hidden", backgroundColor: colors.accent,
    color: colors.paper, fontSize: 12, fontWeight: "700", lineHeight: 22, textAlign: "center",
  },
  muted: { backgroundColor: colors.faint },
});
