import { DeviceProvider, useOpenDevice } from "@tidemark/device/react";
import { useEffect, useState, type ReactElement } from "react";
import { ActivityIndicator, KeyboardAvoidingView, StatusBar, StyleSheet } from "react-native";
import { SafeAreaProvider, SafeAreaView } from "react-native-safe-area-context";
import { forgetAccount, savedAccount, type Account } from "./account";
import { Conversation } from "./Conversation";
import { openDevice } from "./device";
import { List } from "./List";
import { SignIn } from "./SignIn";
import { colors, Failure, TextButton } from "./ui";

export function App(): ReactElement {
  const [account, setAccount] = useState<Account | null>();
  useEffect(() => void savedAccount().then(setAccount, () => setAccount(null)), []);
  return (
    <SafeAreaProvider style={styles.window}>
      <StatusBar barStyle="dark-content" />
      <SafeAreaView style={styles.screen}>
        <KeyboardAvoidingView behavior="padding" style={styles.fill}>
          {account === null && <SignIn onDone={setAccount} />}
          {account && <Messenger account={account} onLeave={() => forgetAccount().then(() => setAccount(null))} />}
        </KeyboardAvoidingView>
      </SafeAreaView>
    </SafeAreaProvider>
  );
}

function Messenger({ account, onLeave }: { account: Account; onLeave(): void }): ReactElement {
  const { device, error } = useOpenDevice(account.file, (onClose) => openDevice(account, onClose));
  const [open, setOpen] = useState<string>();
  if (error) return <><Failure error={error} /><TextButton label="Back" onPress={onLeave} /></>;
  return (
    <DeviceProvider device={device} fallback={<ActivityIndicator color={colors.accent} style={styles.fill} />}>
      {open
        ? <Conversation user={account.user} timeline={open} onBack={() => setOpen(undefined)} />
        : <List user={account.user} onOpen={setOpen} onLeave={onLeave} />}
    </DeviceProvider>
  );
}

const styles = StyleSheet.create({
  window: { backgroundColor: colors.line },
  screen: { flex: 1, width: "100%", maxWidth: 720, alignSelf: "center", backgroundColor: colors.paper },
  fill: { flex: 1 },
});
