# The gates compare the tree with the releases that testbed/repo/compat/releases.go names. They need the history of the
# clone, and npm. They keep what they build of a release below TIDEMARK_CACHE, by default ~/.cache/tidemark.

# GATES selects gates by the names of their tests, as in make gates GATES=GoAPI.
GATES ?= .

.PHONY: gates test-upgrade fix-fixtures

# The pattern ./... of verify-vet leaves out the program in testdata. The gates start thousands of short commands, and
# GOGC spares each the collections of garbage while it starts.
gates: build sdk/typescript/node_modules ## fail if the tree breaks a program of the latest release, or the data of any
	go vet ./testbed/repo/compat/testdata/device
	GOGC=400 TEST_BUF='$(BUF)' TIDEMARK_BINARY=$(abspath $(BIN)) \
		$(TEST) -tags gates -count=1 -timeout 40m -parallel 4 $(TESTFLAGS) -run '$(GATES)' ./testbed/repo/compat

test-upgrade: build ## upgrade the latest release under load, and stopped nodes of 0.3; TESTFLAGS='-run Rolling' selects the first
	TIDEMARK_BINARY=$(abspath $(BIN)) $(TEST) -tags gates,long -count=1 -v -timeout 45m -run Upgrade $(TESTFLAGS) ./testbed/repo/compat

fix-fixtures: sdk/typescript/node_modules ## have the latest release write the fixtures of the gates that are missing or stale
	TEST_BUF='$(BUF)' $(TEST) -tags gates,fixtures -count=1 -timeout 40m -run TestWriteFixtures ./testbed/repo/compat
