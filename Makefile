# Tidemark. `make` prints the targets of every day; `make demo` and `make test` need nothing but Go.

# Everything is compiled as testbed/recipe compiles the binary. So tests run the code that is shipped, and all
# builds share one cache, in any directory.
export CGO_ENABLED := 0
# -toolexec changes no result. It spares the compiler, the linker and vet most collections of garbage, and nothing else.
AS_RECIPE := -trimpath -gcflags=all=-dwarf=false '-toolexec=env GOGC=off GOMEMLIMIT=2GiB'
export GOFLAGS := $(filter-out $(AS_RECIPE),$(shell go env GOFLAGS)) $(AS_RECIPE)
# What takes long to fetch or build is kept outside the clone. It may be deleted at any time.
CACHE ?= $(or $(TIDEMARK_CACHE),$(or $(XDG_CACHE_HOME),$(HOME)/.cache)/tidemark)

# Tools live in a module of their own, so that the product does not depend on them. `go tool` would ignore the flags
# above, and compile the libraries once more.
TOOL := go run -modfile=tools/go.mod
BUF ?= $(TOOL) github.com/bufbuild/buf/cmd/buf
# These two bring the libraries of Kubernetes, in versions of their own. More than half of promtool's source discovers
# targets in clouds, and the tags leave that out. It never calls Kubernetes here, so those libraries are not optimized.
PROMTOOL ?= go run -modfile=tools/promtool/go.mod -tags remove_all_sd,enable_dns_sd \
	-gcflags='k8s.io/...=-N -l -dwarf=false' github.com/prometheus/prometheus/cmd/promtool
HELM ?= go run -modfile=tools/helm/go.mod helm.sh/helm/v4/cmd/helm
BIN := bin/tidemark
CONSOLE := cmd/tidemark/internal/console
DRILL ?= 2048
TIMELINES ?= 1000000
TESTFLAGS ?=
PACKAGES ?= ./...
BINDIR ?= $(or $(shell go env GOBIN),$(shell go env GOPATH | cut -d : -f 1)/bin)
PLATFORMS ?=
VULNDB ?= https://vuln.go.dev
CHAT ?= $(CURDIR)/testdata/irc-sample.jsonl.gz

.DEFAULT_GOAL := help
.PHONY: help help-all build install demo run test test-deep test-race test-e2e check fix-format fix-generated \
	clean test-sizes test-harnesses race-binary verify-race-tests test-race-rush test-web test-deploy \
	test-kubernetes test-install test-long coverage fuzz test-chat test-postgres test-archive test-search \
	test-packages test-console-scale test-snapshot-1gib test-restart-5m restore-drill release dist lint \
	verify-format verify-tidy fix-tidy verify-vet \
	verify-repository verify-staticcheck verify-eslint verify-bundles verify-web verify-phones \
	verify-vulnerabilities verify-generated verify-bench verify-deploy fix-references fix-console fix-chat fix-chart

# list-targets prints the first $(1) groups of targets with their comments.
list-targets = awk -F ':.*\#\# ' '/^\#\#@ / {if (++groups > $(1)) exit; printf "\n%s\n", substr($$0, 5)} \
	/^[a-z0-9%-]+:.*\#\# / {printf "  %-22s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

help:
	@$(call list-targets,1)
	@printf '\nmake help-all lists the other targets.\n'

help-all:
	@$(call list-targets,100)

##@ Every day

build: ## build bin/tidemark
	go run ./testbed/recipe/build -o $(BIN)

install: build ## build the binary as it is shipped, and copy it to BINDIR (default: where go install puts programs)
	mkdir -p "$(BINDIR:~/%=$(HOME)/%)"
	install -m 755 $(BIN) "$(BINDIR:~/%=$(HOME)/%)/tidemark"

demo: build ## import real chat into three nodes, kill the leader in the middle, and compare: nothing is lost
	go run -C bench ./cmd/demo --binary $(abspath $(BIN))

run: build ## run a local cluster of three nodes until Ctrl-C
	$(BIN) dev --nodes 3 --data-dir build/dev --base-port 7400

# `make check` runs all of vet. The part that go test would run costs a minute with a cold cache.
TEST := go test -vet=off

# testbed/depth says what a depth is.
DEEP := TEST_TIDEMARK_DEPTH=deep

# The tests of these packages test a harness, an example or the repository, and not the product. The simulation is the
# one harness whose tests run the product, and e2e runs the README's commands.
HARNESSES = $(filter-out tidemark/jepsen/sim tidemark/testbed/e2e%,$(shell go list ./jepsen/... ./examples/... \
	./testbed/... ./housekeeping/archive/bucket/buckettest ./cmd/tidemark/manuals ./cmd/tidemark/internal/bench/...))
# go test would compile a package without tests too.
PRODUCT = $(filter-out $(HARNESSES),$(shell go list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...))
# Most tests have a small heap, which Go would collect hundreds of times a second.
FEW_COLLECTIONS := GOGC=800 GOMEMLIMIT=1GiB

# TESTFLAGS=-count=1 turns the cache of test results off.
test: ## run each kind of test of the product at the quick depth; needs only Go
	@$(FEW_COLLECTIONS) $(TEST) -timeout 30m $(TESTFLAGS) $(PRODUCT)

test-deep: ## run the tests with all their seeds, crash points and sizes; PACKAGES="./fsm ./rpc/..." (default: all)
	$(DEEP) $(TEST) -timeout 60m $(TESTFLAGS) $(PACKAGES)

# Unless PACKAGES names them, the detector leaves these out: it cannot see into the processes that some start, and the
# others run in one goroutine, or in clusters whose parts it sees elsewhere.
NOT_RACED := jepsen|examples|docs|testbed/(e2e|repo|recipe)|internal/planted|cmd/tidemark/(manuals|internal/(cli|bench|model))
# Of the store and the state machine it sees the tests with several goroutines. Their models and crash searches have
# one, and are ten times slower with the detector. A test that starts a goroutine itself is found. Name any other here.
STARTS_GOROUTINE := /^func / {split($$2, name, "[()]")} name[1] ~ /^Test/ && /^\t+go |\.Go.func/ {printf "|^%s$$", name[1]}
RACED_IN_STORE = Beside|Concurrency|SharedHead|Pin|Wait|InstallReplaces|Outlives|ClosedStore$(shell \
	awk '$(STARTS_GOROUTINE)' pebblestore/*_test.go fsm/*_test.go)
RACE_TEST = $(FEW_COLLECTIONS) CGO_ENABLED=1 $(TEST) -race -tags pebblegozstd -timeout 30m $(TESTFLAGS)
RACED = $(shell go list $(PACKAGES) $(if $(filter ./...,$(PACKAGES)),| grep -vE '^tidemark/($(NOT_RACED))(/|$$)'))
STORE := tidemark/pebblestore tidemark/fsm
test-race: ## run the quick tests with the race detector; PACKAGES="./raftnode/..." (default: all); needs a C compiler
	@go list $(PACKAGES) >/dev/null
	$(if $(filter-out $(STORE),$(RACED)),$(RACE_TEST) $(filter-out $(STORE),$(RACED)))
	$(if $(filter $(STORE),$(RACED)),$(RACE_TEST) -run '$(RACED_IN_STORE)' $(filter $(STORE),$(RACED)))

# Clusters of processes have real timeouts, so their packages run one after the other.
E2E := TEST_TIDEMARK_BINARY=$(abspath $(BIN)) $(TEST) -count=1 -tags e2e
LONG := $(E2E),long
tagged = $(sort $(dir $(shell grep -rlE --include='*_test.go' '^//go:build.*\b$(1)\b' . --exclude-dir=build --exclude-dir=node_modules)))
E2E_PACKAGES = $(call tagged,e2e)
test-e2e: build ## run the tests on real processes; as root, also those with namespaces and failing disks
	$(E2E) -timeout 40m -p 1 $(TESTFLAGS) $(E2E_PACKAGES)

check: lint verify-bundles test-harnesses verify-bench verify-deploy gates ## run the linters, the tests of the harnesses, and the gates that keep programs and data of releases working

fix-format: ## format all files
	git ls-files '*.go' | xargs gofmt -w

fix-generated: ## generate code, OpenAPI and TypeScript from the .proto files, and the references from the code
	$(BUF) generate
	$(BUF) build --as-file-descriptor-set -o - | go run ./testbed/repo/gen/openapi docs/openapi.json
	$(BUF) build --as-file-descriptor-set -o - | go run ./testbed/repo/gen/apidoc docs/reference/api.md
	$(BUF) build --as-file-descriptor-set -o - | go run ./testbed/repo/gen/typescript sdk/typescript/src/wire.ts
	$(BUF) build --as-file-descriptor-set -o - | go run ./testbed/repo/gen/typescript -calls $(CONSOLE)/src/api.ts
	@$(MAKE) --no-print-directory fix-references

clean: ## remove build results, and the data of make run
	rm -rf bin build bench/build

##@ More tests

SIZE_FILES = $(shell git grep -l --untracked 'depth\.Only(t)' -- '*_test.go' ':!bench' ':!testbed/repo')
CALLS_ONLY := /^func / {split($$2, name, "[()]")} /depth\.Only\(t\)/ {printf "|^%s$$", name[1]}
test-sizes: ## run only the tests of sizes, which the quick depth skips
	$(DEEP) $(TEST) -timeout 30m $(TESTFLAGS) -run '^$$$(shell awk '$(CALLS_ONLY)' $(SIZE_FILES))' \
		$(addprefix ./,$(sort $(dir $(SIZE_FILES))))

test-harnesses: ## run the tests of the harnesses, the examples, the manual and the repository
	@$(FEW_COLLECTIONS) $(TEST) -timeout 30m $(TESTFLAGS) $(HARNESSES)

# The binary has the planted bugs, so that the second test can show that this run finds a race.
RACE_BIN := build/race/tidemark
race-binary:
	CGO_ENABLED=1 go build -race -tags pebblegozstd,plantedbugs -buildvcs=false -ldflags='-s -w' -o $(RACE_BIN) ./cmd/tidemark

# Many test files of these packages are left out with the detector. The tags are those of the binary, to share its cache.
verify-race-tests: ## fail if the tests of the store and the state machine do not compile with the race detector
	CGO_ENABLED=1 $(TEST) -race -tags pebblegozstd,plantedbugs -run '^$$' $(STORE)

test-race-rush: race-binary ## run a messenger with the race detector through a rush hour and changes of the leader; needs a C compiler
	TEST_TIDEMARK_BINARY=$(abspath $(RACE_BIN)) $(TEST) -count=1 -v -tags e2e,raced -timeout 20m $(TESTFLAGS) \
		-run TestRaced ./testbed/e2e

CHAT_NPM := npm --prefix examples/chat run --silent
BUNDLE_CONSOLE := $(TOOL) github.com/evanw/esbuild/cmd/esbuild $(CONSOLE)/src/main.tsx \
	--bundle --minify --line-limit=120 --format=esm --target=es2022 \
	--tsconfig=$(CONSOLE)/tsconfig.json --log-level=warning --banner:js='/* Built by make fix-console. Contains Preact (MIT). */'
test-web: build verify-bundles verify-web ## test the TypeScript device layer, and the chat, Web Push and the console in a browser; needs Node and Chromium
	npm --prefix sdk/typescript test
	sdk/test-device-readme $(abspath $(BIN))
	TIDEMARK_REPLAY='npm --prefix ../sdk/typescript run --silent replay' $(DEEP) $(TEST) -count=1 ./device -run TestModel
	$(CHAT_NPM) test
	npm --prefix examples/push run --silent test
	npm --prefix $(CONSOLE) run --silent test

# Scripts that were written for a release may still name the halves of these two tiers.
test-e2e-gateway test-e2e-others: test-e2e
test-web-gateway test-web-others: test-web

CHART := deploy/helm/tidemark
CHART_CASES := $(basename $(basename $(wildcard deploy/helm/testdata/*.values.yaml)))
RENDER = $(HELM) template chat $(CHART) --namespace im --kube-version 1.33.0 --values $$case.values.yaml
# Versions of Helm differ in the blank lines between objects.
test-deploy: ## test the alerts with promtool; lint the chart, and compare what it renders with the golden files
	$(PROMTOOL) check config deploy/prometheus/compose.yaml
	$(PROMTOOL) test rules deploy/prometheus/rules_test.yaml
	@for case in $(CHART_CASES); do \
		$(HELM) lint --strict --quiet $(CHART) --kube-version 1.33.0 --values $$case.values.yaml || exit 1; \
		$(RENDER) | diff -u --ignore-blank-lines $$case.golden.yaml - || { echo "run make fix-chart"; exit 1; }; \
	done
	@while read -r value word; do \
		$(HELM) template chat $(CHART) --values deploy/helm/testdata/new.values.yaml --set-json "$$value" 2>&1 >/dev/null | \
			grep -q "$$word" || { echo "the chart does not refuse $$value"; exit 1; }; \
	done < deploy/helm/testdata/refused.txt

KUBERNETES := $(CACHE)/kubernetes-1.34.3
test-kubernetes: build $(KUBERNETES)/bin/helm ## install, upgrade, back up and restore the chart against a real API server; needs Linux and micromamba
	TEST_KUBERNETES_PROGRAMS=$(KUBERNETES)/bin TEST_TIDEMARK_BINARY=$(abspath $(BIN)) \
		go test -C deploy -vet=off -count=1 -v -timeout 60m $(TESTFLAGS) ./kubetest

$(KUBERNETES)/bin/helm:
	@command -v micromamba >/dev/null || { echo "install micromamba"; exit 1; }
	micromamba create --yes --quiet --prefix $(KUBERNETES) --override-channels --channel conda-forge \
		kubernetes-server=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=4.2.0 etcd=3.4.16

test-install: ## install the binary and use the SDK from a local git host, outside the checkout; check a package's documents
	go test -C deploy -vet=off -count=1 -timeout 30m -run 'TestInstall|TestPackageHas' ./cmd/release ./cmd/dist

# The first line has what CI leaves out, and the tiers that it runs only after a change to their own inputs.
# test-systemd installs what test-packages needs.
test-long: build ## before a release: the race detector, all slow tiers, planted bugs, many seeds, fuzzing, packages, soak; takes hours
	$(MAKE) test-race test-sizes test-web test-archive test-sdks test-c test-install test-deploy verify-bench verify-deploy
	$(LONG) -timeout 60m -p 1 $(call tagged,long)
	$(DEEP) go test -C bench -count=1 -timeout 30m -p 1 ./cmd/suite ./internal/peers
	$(DEEP) $(MAKE) gates
	$(MAKE) test-deep model sim sim-disks sim-bugs store-bugs view-bugs read-bugs device-model device-bugs sdk-bugs jepsen-bugs selftest-bugs fuzz test-systemd test-packages test-postgres test-kubernetes test-upgrade jepsen-soak
	$(MAKE) test-react test-hermes test-expo test-native

coverage: ## print the statement coverage of each package by all quick tests together
	mkdir -p build
	go test -timeout 30m -coverpkg=./... -coverprofile=build/coverage.out ./... > build/coverage.log
	@awk 'NR > 1 { size[$$1] = $$2; hit[$$1] += $$3 } END { \
		for (block in size) { dir = block; sub("/[^/]*$$", "", dir); all[dir] += size[block]; if (hit[block]) ran[dir] += size[block] } \
		for (dir in all) printf "%-50s %5.1f %%\n", dir, 100 * ran[dir] / all[dir] }' build/coverage.out | sort

fuzz: ## run each fuzz test for 20 seconds
	@for package in $$(go list ./...); do \
		for fuzz in $$(go test -list '^Fuzz' $$package | grep '^Fuzz'); do \
			go test -run '^$$' -fuzz "^$$fuzz$$" -fuzztime 20s -fuzzminimizetime 1s $$package || exit 1; \
		done; \
	done

test-chat: build ## import CHAT=file.jsonl.gz twice into three nodes, export it, and compare
	TIDEMARK_CHAT=$(abspath $(CHAT)) $(E2E) -v -timeout 15m -run 'TestChat$$' ./testbed/e2e

POSTGRES ?= $(lastword $(wildcard /usr/lib/postgresql/*/bin))
test-postgres: build ## import chat from a real PostgreSQL; POSTGRES=its programs, TIDEMARK_CHAT=a larger chat
	test -x "$(POSTGRES)/initdb"
	TIDEMARK_POSTGRES=$(POSTGRES) $(E2E) -v -run 'TestMovingInFromPostgres$$' ./testbed/e2e

WEED ?= $(or $(shell command -v weed),$(CACHE)/seaweedfs/bin/weed)
WITH_S3 = go run ./testbed/withs3 -weed $(abspath $(WEED))
test-archive: build $(WEED) ## test the archive and backups against a real SeaweedFS; needs micromamba, or WEED=its program
	$(WITH_S3) sh -ec '$(TEST) -count=1 -timeout 20m $(TESTFLAGS) ./housekeeping/archive/...; \
		$(E2E) -timeout 20m $(TESTFLAGS) -run "Archive|Bucket" ./testbed/e2e'

$(CACHE)/seaweedfs/bin/weed:
	@command -v micromamba >/dev/null || { echo "install micromamba, or install SeaweedFS and set WEED=/path/to/weed"; exit 1; }
	micromamba create --yes --quiet --prefix $(CACHE)/seaweedfs --override-channels --channel conda-forge seaweedfs=4.18

test-search: build ## index DATA=file.jsonl.gz (default: the sample) while the leader and the search server are killed, and check the index
	TIDEMARK_CHAT=$(if $(DATA),$(abspath $(DATA))) $(E2E) -v -timeout 20m -run TestSearchFailover ./testbed/e2e

test-packages: ## build twice and compare; as root with debootstrap, also run the image, and install, upgrade and remove the deb
	go test -C deploy -count=1 -v -timeout 30m ./...

test-console-scale: build $(CONSOLE)/node_modules ## use the console on TIMELINES (1,000,000) timelines over a slow link; print calls, bytes and times
	TIMELINES=$(TIMELINES) node --test --test-reporter=spec $(CONSOLE)/test/scale.test.js

test-snapshot-1gib: build ## have a follower catch up by a snapshot of more than 1 GiB during appends
	$(LONG) -v -timeout 30m -run TestSnapshotStream ./testbed/e2e

test-restart-5m: build ## restart a node with 5 million messages, check that it has them, and print the times
	$(LONG) -v -timeout 30m -run 'TestRestart$$' ./testbed/e2e

restore-drill: build ## back up DRILL (2048) MiB under load, wipe all nodes, restore elsewhere, and compare; print sizes and times
	TIDEMARK_DRILL_MIB=$(DRILL) $(E2E) -v -timeout 60m -run 'TestRestoreDrill$$' ./testbed/e2e

%/node_modules: %/package-lock.json
	npm --prefix $* ci --ignore-scripts --no-audit --no-fund
	@touch $@

##@ Releases

release: verify-vulnerabilities ## tag a commit on which go get and go install work: make release MODULE=host/owner/tidemark
	go run -C deploy ./cmd/release -module '$(MODULE)' -tag '$(TAG)'

dist: ## build binaries, archives, packages, images and their checksums into build/dist; PLATFORMS=linux/amd64
	rm -rf build/dist
	go run -C deploy ./cmd/dist $(if $(PLATFORMS),-platforms $(PLATFORMS))

##@ Single checks, and their repairs

lint: verify-format verify-tidy verify-generated verify-vet verify-staticcheck ## run the linters, and compare the generated files

verify-format: ## fail if gofmt would change a file
	@unformatted=$$(git ls-files '*.go' | xargs gofmt -l); \
	if [ -n "$$unformatted" ]; then echo "run make fix-format; gofmt would change:"; echo "$$unformatted"; exit 1; fi

# Each directory with a go.mod but bench/servers and those below tools, which are built from as they are.
MODULES := . bench deploy tools
verify-tidy: ## fail if go mod tidy would change a module
	@for module in $(MODULES); do go mod tidy -C $$module -diff || { echo "run make fix-tidy"; exit 1; }; done

fix-tidy: ## run go mod tidy in all modules
	@for module in $(MODULES); do go mod tidy -C $$module || exit 1; done

TAGS := e2e,long,raced,sdk,gates,fixtures
verify-vet: ## run go vet on all modules, and on the build with planted bugs
	go vet -tags $(TAGS) ./...
	go vet -tags plantedbugs ./internal/planted
	go vet -C bench ./...
	go vet -C deploy ./...

verify-repository: ## check the imports, the sizes of files and functions, and the links and names in the manual
	@$(FEW_COLLECTIONS) $(TEST) -timeout 30m $(TESTFLAGS) ./testbed/repo/lint

STATICCHECK := $(abspath $(CACHE))/staticcheck
FEW_COLLECTIONS_IN_LINT := GOGC=800 GOMEMLIMIT=4GiB
verify-staticcheck: ## run staticcheck
	go build -modfile=tools/go.mod -o $(STATICCHECK) honnef.co/go/tools/cmd/staticcheck
	$(FEW_COLLECTIONS_IN_LINT) $(STATICCHECK) -tags $(TAGS) ./...
	for module in bench deploy; do (cd $$module && $(FEW_COLLECTIONS_IN_LINT) $(STATICCHECK) ./...) || exit 1; done

verify-eslint: testbed/repo/eslint/node_modules ## run ESLint on the TypeScript device layer, the console, the chat and the gates; needs Node
	npm --prefix testbed/repo/eslint run --silent lint

verify-bundles: examples/chat/node_modules $(CONSOLE)/node_modules ## fail if the bundle of the chat or of the console differs from its sources; needs Node
	@$(CHAT_NPM) bundle | cmp -s - examples/chat/page/chat.js || { echo "the chat's bundle is stale; run make fix-chat"; exit 1; }
	@$(BUNDLE_CONSOLE) | cmp -s - $(CONSOLE)/page/console.js || { echo "the console's bundle is stale; run make fix-console"; exit 1; }

verify-web: verify-eslint compile-device examples/chat/node_modules examples/push/node_modules $(CONSOLE)/node_modules ## lint the TypeScript device layer, the chat, Web Push and the console, and check their types; needs Node
	$(CHAT_NPM) check
	npm --prefix examples/push run --silent check
	npm --prefix $(CONSOLE) run --silent check

verify-phones: compile-hermes examples/expo/node_modules ## check the types of the Hermes tests and the Expo example, and lint the C library and Kotlin; needs Node, Maven and a C compiler
	$(EXPO_NPM) check
	CGO_ENABLED=1 go vet -tags 'tidemark_nogrpc netgo' ./sdk/c
	$(MAVEN) --quiet -f sdk/kotlin/pom.xml -Dtidemark.target=$(KOTLIN_BUILD) ktlint:check

verify-vulnerabilities: ## run govulncheck, if its database can be reached
	@if curl --silent --fail --max-time 10 --output /dev/null $(VULNDB)/index/db.json; then \
		go run golang.org/x/vuln/cmd/govulncheck@latest -db $(VULNDB) ./cmd/tidemark ./client; \
	else echo "NOT CHECKED for vulnerabilities: $(VULNDB) cannot be reached"; fi

verify-generated: ## fail if a generated file differs from its source
	$(BUF) lint
	@$(MAKE) --no-print-directory fix-generated
	@stale=$$(git status --porcelain -- '*.pb.go' docs/openapi.json sdk/typescript/src/wire.ts $(CONSOLE)/src/api.ts docs/reference/api.md docs/reference/cli.md docs/reference/metrics.md $(CHART)/flags.yaml); \
	if [ -n "$$stale" ]; then echo "generated code is not up to date; commit:"; echo "$$stale"; exit 1; fi

# Go's cache of tests does not see the files outside a module, and these two modules use the product's.
verify-bench: ## vet the module bench, and run its quick tests
	go vet -C bench ./...
	go test -C bench -vet=off -count=1 -short -p 1 ./...

verify-deploy: ## vet the module deploy, and run its quick tests
	go vet -C deploy ./...
	go test -C deploy -vet=off -count=1 -short ./...

fix-references: ## write docs/reference/cli.md, docs/reference/metrics.md and the flags that the chart knows
	go run ./cmd/tidemark/manuals -markdown docs/reference/cli.md
	go run ./cmd/tidemark/manuals -chart $(CHART)/flags.yaml
	go run ./testbed/repo/gen/metrics docs/reference/metrics.md

fix-console: $(CONSOLE)/node_modules ## build the bundle of the console from its sources
	$(BUNDLE_CONSOLE) --outfile=$(CONSOLE)/page/console.js

fix-chat: examples/chat/node_modules ## build the bundle of the chat from its sources and those of the device layer
	$(CHAT_NPM) bundle -- --outfile=page/chat.js

fix-chart: ## write the golden files of the chart
	@for case in $(CHART_CASES); do $(RENDER) > $$case.golden.yaml || exit 1; done

include jepsen/faults.mk bench/bench.mk testbed/repo/compat/gates.mk $(wildcard sdk/*.mk) deploy/systemd/systemd.mk \
	$(wildcard tools/*/*.mk)
