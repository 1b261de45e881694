# The gates compare the tree with the releases that internal/repo/compat/releases.go names. They need the history of the
# clone, and npm. They keep what they build of a release below TIDEMARK_CACHE, by default ~/.cache/tidemark.

# GATES selects gates by the names of their tests, as in make gates GATES=GoAPI.
GATES ?= .

.PHONY: gates test-upgrade fix-fixtures

gates: build sdk/typescript/node_modules ## fail if the tree breaks a program or the data of a release
	go vet -tags gates,fixtures ./internal/repo/compat ./internal/repo/compat/testdata/device
	TIDEMARK_BINARY=$(abspath $(BIN)) go test -tags gates -count=1 -timeout 40m -parallel 4 $(TESTFLAGS) -run '$(GATES)' ./internal/repo/compat

test-upgrade: build ## upgrade a messenger of 418f1f6 during rush hour, and kill the leader while it makes dialogs
	TIDEMARK_BINARY=$(abspath $(BIN)) $(TEST) -tags gates,long -count=1 -v -timeout 30m -run TestRollingUpgrade ./internal/repo/compat

fix-fixtures: sdk/typescript/node_modules ## have each release that has no fixtures for the gates write them
	go test -tags gates,fixtures -count=1 -timeout 40m -run TestWriteFixtures ./internal/repo/compat
