// The parts for React Native. The app passes in its native modules, so this package depends on none of them.

export { expoCryptography, type ExpoCrypto } from "./cryptography.js";
export { followAppState, type AppLife, type AppLifeOptions, type AppStateModule } from "./appstate.js";
export { followNetwork, type NetworkState, type NetworkSubscribe } from "./network.js";
export { openSQLite, type SQLiteModule, type SQLiteStore } from "./sqlite.js";
export type { SQLiteDatabase } from "./records.js";
