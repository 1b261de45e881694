import { Device, setCryptography, webSocket } from "@tidemark/device";
import { expoCryptography, followAppState, followNetwork, openSQLite } from "@tidemark/device/native";
import * as Crypto from "expo-crypto";
import { addNetworkStateListener } from "expo-network";
import * as SQLite from "expo-sqlite";
import { AppState } from "react-native";
import type { Account } from "./account";

setCryptography(expoCryptography(Crypto));

export async function openDevice(account: Account, onClose: (cleanup: () => unknown) => void): Promise<Device> {
  const store = await openSQLite(SQLite, account.file);
  onClose(() => store.close());
  const device = await Device.open({
    user: account.user,
    device: account.device,
    store,
    dial: webSocket(account.gateway),
    token: () => account.token,
    adoptCopy: true,
    maxBehind: 1000,
    maxStoreBytes: 100_000_000,
  });
  const life = followAppState(device, AppState);
  onClose(life.stop);
  onClose(followNetwork(device, addNetworkStateListener));
  return device;
}
