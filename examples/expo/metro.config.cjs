/* global __dirname */
const { join } = require("node:path");
const { getDefaultConfig } = require("expo/metro-config");

const config = getDefaultConfig(__dirname);

// The web build of expo-sqlite is WebAssembly.
config.resolver.assetExts.push("wasm");

// Only this example needs the rest. It links to the package in the checkout, which has a second React for its tests.
config.watchFolders = [join(__dirname, "../../sdk/typescript")];
config.resolver.blockList = [config.resolver.blockList, /sdk.typescript.(node_modules|hermes|build)\b/].flat();
config.resolver.nodeModulesPaths = [join(__dirname, "node_modules")];

module.exports = config;
