##@ React Native

.PHONY: test-hermes test-expo bench-first-screen compile-device compile-hermes

HERMES := sdk/typescript/hermes
DEVICE_TSC := sdk/typescript/node_modules/.bin/tsc
EXPO_NPM := CI=1 EXPO_OFFLINE=1 EXPO_NO_TELEMETRY=1 npm --prefix examples/expo run --silent

compile-device: sdk/typescript/node_modules
	$(DEVICE_TSC) -p sdk/typescript
	$(DEVICE_TSC) -p sdk/typescript/test

compile-hermes: compile-device $(HERMES)/node_modules
	$(DEVICE_TSC) -p $(HERMES)

test-hermes: build compile-hermes ## run the conformance scripts on Hermes with the SQLite store, and test its files; needs Node, Python and amd64
	TIDEMARK_BINARY=$(abspath $(BIN)) node --test --test-reporter=spec $(HERMES)/build/*.test.js

test-expo: build compile-device examples/expo/node_modules examples/chat/node_modules ## export the Expo example for Android, iOS and the web, and run the last in a browser; needs Node and Chromium
	$(EXPO_NPM) check
	$(EXPO_NPM) export
	TIDEMARK_BINARY=$(abspath $(BIN)) $(EXPO_NPM) test

bench-first-screen: compile-hermes ## time the first screen on each store, with 1,000 and 100,000 messages; needs Node, Python and Chromium
	node $(HERMES)/build/bench.js
	go test -run '^$$' -bench FirstScreen -benchtime 200x ./device
