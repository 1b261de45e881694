import { need, type Cryptography } from "../platform.js";

/** ExpoCrypto is what this package needs of expo-crypto. */
export interface ExpoCrypto {
  getRandomValues(bytes: Uint8Array): Uint8Array;
  digest(algorithm: string, bytes: Uint8Array<ArrayBuffer>): Promise<ArrayBuffer>;
}

/** Returns the functions of expo-crypto in the form that `setCryptography` takes. */
export function expoCryptography(crypto: ExpoCrypto): Cryptography {
  for (const name of ["getRandomValues", "digest"] as const) need(crypto?.[name], name, "pass the module expo-crypto");
  return {
    // The module's getRandomBytes falls back to Math.random under a remote debugger.
    randomBytes: (count) => crypto.getRandomValues(new Uint8Array(count)),
    sha256: (bytes) => crypto.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>),
  };
}
