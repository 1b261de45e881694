// A browser has no keychain.

export const readSecret = async (key: string): Promise<string | null> => localStorage.getItem(key);
export const writeSecret = async (key: string, value: string): Promise<void> => localStorage.setItem(key, value);
