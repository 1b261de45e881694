# The Node.js SDK. sdk/sdk.mk includes this file, and defines the SDK_ variables. It needs Node.js 26 or later.

NODE_SDK := $(CURDIR)/sdk/node
NODE_TOOLS := sdk/node/node_modules/.installed
NODE_BUILT := sdk/node/dist/index.js

.PHONY: test-node sdk-node-lint sdk-node-check sdk-node-gate sdk-node-package sdk-node-driver sdk-node-bug

test-node: build sdk-node-check sdk-node-gate ## check the Node.js SDK, and run its package against a cluster; needs Node
	$(SDK_BINARY) go run ./testbed/e2e/sdk/withcluster $(MAKE) sdk-node-package

$(NODE_TOOLS): sdk/node/package-lock.json
	cd sdk/node && npm ci --no-audit --no-fund --ignore-scripts --loglevel error
	touch $@

# This generates the protocol's code, which is not committed, and checks the types.
$(NODE_BUILT): $(NODE_TOOLS) $(wildcard sdk/node/src/*.ts) sdk/node/tsconfig.json sdk/node/buf.gen.yaml \
		sdk/node/scripts/build.sh $(wildcard sdk/node/scripts/generate* rpc/tidemarkv1/*.proto)
	rm -rf sdk/node/dist
	cd sdk/node && npm run --silent build

sdk-node-lint: $(NODE_BUILT)
	cd sdk/node && npm run --silent lint

sdk-node-check: sdk-node-lint
	cd sdk/node && npm run --silent test

# The release generates its code by its own options. Its dist is that of the tree, for its tests to import.
$(SDK_RELEASED)/node.api: $(NODE_TOOLS) sdk/node/scripts/list-api.js | $(SDK_RELEASED)/sdk
	ln -sf $(NODE_SDK)/node_modules $(NODE_SDK)/dist $(SDK_RELEASED)/sdk/node
	cd $(SDK_RELEASED)/sdk/node && npm run --silent generate
	node sdk/node/scripts/list-api.js $(SDK_RELEASED)/sdk/node >$@.new
	mv $@.new $@

sdk-node-gate: $(NODE_BUILT) $(SDK_RELEASED)/node.api
	node sdk/node/scripts/list-api.js $(NODE_SDK) >$(SDK_BUILD)/node.api
	sdk/compare-api $(SDK_RELEASED)/node.api $(SDK_BUILD)/node.api

# The tests of the release against a cluster are a program that must keep working.
sdk-node-package: $(NODE_BUILT) $(SDK_RELEASED)/node.api
	cd sdk/node && scripts/check-package.sh
	cd sdk/node && node --test --test-timeout=300000 scenarios/*.test.js
	node --test $(SDK_RELEASED)/sdk/node/scenarios/cluster.test.js

# node-driver writes the driver into the directory $1, for the SDK in $2.
define node-driver
	mkdir -p $1
	printf '#!/bin/sh\nexec node "%s"\n' '$2/scenarios/driver.js' >$1/node
	chmod +x $1/node
endef

sdk-node-driver: $(NODE_BUILT)
	$(call node-driver,$(SDK_BUILD)/drivers,$(NODE_SDK))

sdk-node-bug: $(NODE_BUILT)
	rm -rf $(SDK_BUILD)/node-bug && mkdir -p $(SDK_BUILD)/node-bug
	cd sdk/node && cp -R dist scenarios package.json $(SDK_BUILD)/node-bug
	ln -s $(NODE_SDK)/node_modules $(SDK_BUILD)/node-bug/node_modules
	patch --batch --forward -p1 -d $(SDK_BUILD)/node-bug <sdk/node/scenarios/new-id.patch
	$(call node-driver,$(SDK_BUILD)/bugs,$(SDK_BUILD)/node-bug)
