import { useState, type ReactElement } from "react";
import { Pressable, ScrollView, StyleSheet, Text, TextInput, View } from "react-native";
import { saveAccount, type Account, type Credentials } from "./account";
import { colors, Failure } from "./ui";

export function SignIn({ onDone }: { onDone(account: Account): void }): ReactElement {
  const [form, setForm] = useState<Credentials>({ gateway: "http://127.0.0.1:7405", user: "user:ann", token: "" });
  const [error, setError] = useState<Error>();
  const submit = (): void => {
    if (Object.values(form).every(Boolean)) saveAccount(form).then(onDone, setError);
    else setError(new Error("Fill in all three fields."));
  };
  const field = (name: keyof Credentials, label: string): ReactElement => (
    <View>
      <Text style={styles.label}>{label}</Text>
      <TextInput
        aria-label={label} style={styles.input} value={form[name]} secureTextEntry={name === "token"}
        autoCapitalize="none" autoCorrect={false} onSubmitEditing={submit}
        onChangeText={(text) => setForm({ ...form, [name]: text.trim() })}
      />
    </View>
  );
  return (
    <ScrollView contentContainerStyle={styles.form} keyboardShouldPersistTaps="handled">
      <Text role="heading" style={styles.title}>Tidemark</Text>
      <Text style={styles.label}>The command “tidemark token ann” prints a token for your local cluster.</Text>
      {field("gateway", "Gateway")}
      {field("user", "User")}
      {field("token", "Token")}
      <Pressable role="button" style={styles.button} onPress={submit}>
        <Text style={styles.action}>Sign in</Text>
      </Pressable>
      <Failure error={error} />
    </ScrollView>
  );
}

const styles = StyleSheet.create({
  form: { flexGrow: 1, justifyContent: "center", gap: 16, padding: 28 },
  title: { color: colors.accent, fontSize: 32, fontWeight: "700" },
  label: { color: colors.faint, fontSize: 14, lineHeight: 20, marginBottom: 6 },
  input: { color: colors.ink, backgroundColor: colors.ground, borderRadius: 12, fontSize: 16, padding: 14 },
  button: { backgroundColor: colors.accent, borderRadius: 12, marginTop: 8, padding: 15 },
  action: { color: colors.paper, fontSize: 16, fontWeight: "600", textAlign: "center" },
});
