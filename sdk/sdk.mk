# The SDKs for Java, Python and Node, and the scenarios that they share with the Go SDK. These targets need JDK 25,
# Maven 3.10, Python 3.15 and Node.js 26. They install all else that they need. Maven keeps its downloads in CACHE, and
# pip and npm in their own caches.

SDK_BUILD := $(CURDIR)/build/sdk

# SDKS selects languages, as in make test-sdks SDKS=java.
SDKS ?= go java python node
PACKAGED_SDKS = $(filter-out go,$(SDKS))

# The gates compare each package with that of the latest release, whose files they take from the history of the clone.
SDK_RELEASE := $(lastword $(shell sed -n '/^var Releases/,/^}/s/.*"\(.*\)",$$/\1/p' testbed/repo/compat/releases.go))
SDK_RELEASED := $(SDK_BUILD)/released/$(SDK_RELEASE)

$(SDK_RELEASED)/sdk: sdk/upgrade-steps.patch
	rm -rf $(SDK_RELEASED)
	mkdir -p $(SDK_RELEASED)
	git archive --output $(SDK_RELEASED).tar $(SDK_RELEASE) sdk/java sdk/python sdk/node rpc/tidemarkv1 \
		examples/frontend docs/start/frontend.md
	tar -xf $(SDK_RELEASED).tar -C $(SDK_RELEASED)
	patch --directory $(SDK_RELEASED) --strip 1 --quiet <sdk/upgrade-steps.patch
	touch $@

include sdk/java/java.mk sdk/python/python.mk sdk/node/node.mk examples/channels/channels.mk

.PHONY: test-sdks verify-sdks sdk-gates sdk-scenarios sdk-bugs bench-sdks sdk-go-driver sdk-go-bug

# Python has a second driver, for asyncio.
sdk_drivers = TEST_SDK_DRIVERS='$(addprefix $(SDK_BUILD)/$(1)/,$(patsubst python,python python-async,$(SDKS)))'
SDK_BINARY = TEST_TIDEMARK_BINARY=$(abspath $(BIN))
SDK_TEST = $(SDK_BINARY) TEST_RELEASED_TREE=$(abspath $(SDK_RELEASED)) TEST_STOCK_PROGRAMS='$(SDKS:%=$(STOCK)/%)' $(TEST) -tags sdk -count=1 -v -timeout 20m ./testbed/e2e/sdk
# The JVM's optimizing compiler only slows down runs that are short. The benchmark needs it.
QUICK_JVM := JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1

##@ SDKs

test-sdks: build $(PACKAGED_SDKS:%=sdk-%-check) sdk-gates ## lint, test and install the SDKs, and run the scenarios on them; SDKS="go java python node"
	$(if $(PACKAGED_SDKS),$(SDK_BINARY) go run ./testbed/e2e/sdk/withcluster $(MAKE) $(PACKAGED_SDKS:%=sdk-%-package))
	@$(MAKE) --no-print-directory sdk-scenarios

verify-sdks: $(PACKAGED_SDKS:%=sdk-%-lint) ## only lint the SDKs, check their types, and compare their generated code

sdk-gates: $(PACKAGED_SDKS:%=sdk-%-gate) ## only compare the API of each package with that of the latest release

# A scenario mostly waits for timeouts, so more of them run at a time than there are cores.
sdk-scenarios: build $(SDK_RELEASED)/sdk $(SDKS:%=sdk-%-driver) $(SDKS:%=stock-%) ## only run the scenarios; TESTFLAGS="-run LeaderPaused"
	$(QUICK_JVM) $(call sdk_drivers,drivers) $(SDK_TEST) -parallel 3 $(TESTFLAGS)

sdk-bugs: build $(SDKS:%=sdk-%-bug) ## run the scenarios on copies of the SDKs whose retry makes a new id: they catch each
	$(QUICK_JVM) $(call sdk_drivers,bugs) $(SDK_TEST) -planted

bench-sdks: build $(SDKS:%=sdk-%-driver) ## compare the appends of each SDK with plain unary stubs, and Java with Go
	$(call sdk_drivers,drivers) $(SDK_TEST) -run '^$$' -bench Appends -benchtime 1x $(BENCHFLAGS)

sdk-go-driver:
	go build -o $(SDK_BUILD)/drivers/go ./testbed/e2e/sdk/godriver

# The name of the patched copy does not end in .go, or the go command would take its directory for a package.
sdk-go-bug:
	mkdir -p $(SDK_BUILD)/go-bug
	patch -o $(SDK_BUILD)/go-bug/stream.patched client/stream.go testbed/e2e/sdk/godriver/new-id.patch
	echo '{"Replace": {"client/stream.go": "$(SDK_BUILD)/go-bug/stream.patched"}}' > $(SDK_BUILD)/go-bug/overlay.json
	go build -overlay $(SDK_BUILD)/go-bug/overlay.json -o $(SDK_BUILD)/bugs/go ./testbed/e2e/sdk/godriver

include sdk/c/c.mk sdk/kotlin/kotlin.mk
