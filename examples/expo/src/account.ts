import { CryptoDigestAlgorithm, digestStringAsync, randomUUID } from "expo-crypto";
import { readSecret, writeSecret } from "./secrets";

/** Credentials are what a real app gets from its backend. */
export interface Credentials {
  gateway: string;
  user: string;
  token: string;
}

export interface Account extends Credentials {
  /** Is new at each sign-in. It is in no backup, so a copy of the store on another phone becomes a new device. */
  device: string;
  file: string;
}

export async function savedAccount(): Promise<Account | null> {
  return JSON.parse((await readSecret("account")) ?? "null");
}

export async function saveAccount(credentials: Credentials): Promise<Account> {
  const hash = await digestStringAsync(CryptoDigestAlgorithm.SHA256, `${credentials.gateway} ${credentials.user}`);
  const account = { ...credentials, device: randomUUID(), file: `tidemark-${hash.slice(0, 16)}.db` };
  await writeSecret("account", JSON.stringify(account));
  return account;
}

export const forgetAccount = (): Promise<void> => writeSecret("account", "null");
