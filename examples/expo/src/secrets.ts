import * as SecureStore from "expo-secure-store";

// A push can read these on a locked phone, and they never move to another one.
const options = { keychainAccessible: SecureStore.AFTER_FIRST_UNLOCK_THIS_DEVICE_ONLY };

export const readSecret = (key: string): Promise<string | null> => SecureStore.getItemAsync(key, options);
export const writeSecret = (key: string, value: string): Promise<void> => SecureStore.setItemAsync(key, value, options);
