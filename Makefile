# Tidemark. `make` prints the targets; `make demo` and `make test` need nothing but Go.

# Everything is compiled as internal/recipe compiles the binary. So tests run the code that is shipped, and all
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
DURATION ?= 5m
SEEDS ?= 100
MODEL_SEEDS ?= 200
SCRIPTS ?= 10000
PARALLEL ?= 3
SMOKE_MIXES ?= kill+partition,power,members
SECURE ?= false
TIMES ?= 20
SPIKES ?= $(if $(filter command%,$(origin DURATION)),$(DURATION),20m)
SOAK ?= 45m
DRILL ?= 2048
TRIALS ?= 20
TIMELINES ?= 1000000
SUBSCRIPTIONS ?= 100000
PARTY ?= 10m
ARCHIVING ?= $(if $(filter command%,$(origin DURATION)),$(DURATION),10m)
TESTFLAGS ?=
PACKAGES ?= ./...
BINDIR ?= $(or $(shell go env GOBIN),$(shell go env GOPATH | cut -d : -f 1)/bin)
PLATFORMS ?=
PEERS ?=
GROWTH ?= --dimensions payloads,tails
AGE ?=
VULNDB ?= https://vuln.go.dev
CHAT ?= $(CURDIR)/testdata/irc-sample.jsonl.gz
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)

.DEFAULT_GOAL := help
.PHONY: help build demo run test test-race test-e2e lint check fix-format fix-generated clean test-web test-deploy \
	test-install test-long coverage fuzz test-chat test-search test-packages test-console-scale \
	test-snapshot-1gib test-restart-5m restore-drill sim sim-bugs store-bugs device-model device-bugs jepsen-smoke jepsen \
	jepsen-scripts jepsen-failover jepsen-spikes jepsen-soak jepsen-bugs bench bench-all bench-peers bench-growth bench-tail \
	bench-age bench-fanout bench-console bench-device bench-devices bench-rush release dist verify-format verify-tidy fix-tidy \
	verify-vet verify-staticcheck verify-eslint verify-vulnerabilities verify-generated verify-bench verify-deploy fix-references fix-console fix-chat \
	fix-chart test-kubernetes jepsen-participants bench-participants jepsen-hooks bench-hooks test-postgres bench-import \
	bench-tags test-archive bench-archive jepsen-archive jepsen-everything model \
	install test-deep test-sizes test-harnesses compile-race

help:
	@awk -F ':.*## ' '/^##@ / {printf "\n%s\n", substr($$0, 5)} /^[a-z0-9%-]+:.*## / {printf "  %-22s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##@ Every day

build: ## build bin/tidemark
	go run ./internal/recipe/build -version $(VERSION) -o $(BIN)

install: build ## build the binary as it is shipped, and copy it to BINDIR (default: where go install puts programs)
	mkdir -p "$(BINDIR:~/%=$(HOME)/%)"
	install -m 755 $(BIN) "$(BINDIR:~/%=$(HOME)/%)/tidemark"

demo: build ## import real chat into three nodes, kill the leader in the middle, and compare: nothing is lost
	go run -C bench ./cmd/demo --binary $(abspath $(BIN))

run: build ## run a local cluster of three nodes until Ctrl-C
	$(BIN) dev --nodes 3 --data-dir build/dev --base-port 7400

# `make check` runs all of vet. The part that go test would run costs a minute with a cold cache.
TEST := go test -vet=off

# internal/testbed/depth says what a depth is.
DEEP := TEST_TIDEMARK_DEPTH=deep

# The tests of these packages test a harness, an example or the repository, and not the product. The simulation is the
# one harness whose tests run the product.
HARNESSES = $(filter-out tidemark/jepsen/sim,$(shell go list ./jepsen/... ./examples/... ./internal/repo/... \
	./internal/testbed/... ./internal/archive/bucket/buckettest ./rpc/rpctest ./cmd/tidemark/manuals \
	./cmd/tidemark/internal/bench/...))
# go test would compile a package without tests too.
PRODUCT = $(filter-out $(HARNESSES),$(shell go list -e -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' ./...))
# Most tests have a small heap, which Go would collect hundreds of times a second.
FEW_COLLECTIONS := GOGC=800 GOMEMLIMIT=1GiB

# TESTFLAGS=-count=1 turns the cache of test results off.
test: ## run each kind of test of the product at the quick depth; needs only Go
	@$(FEW_COLLECTIONS) $(TEST) -timeout 30m $(TESTFLAGS) $(PRODUCT)

test-deep: ## run the tests with all their seeds, crash points and sizes; PACKAGES="./fsm ./rpc/..." (default: all)
	$(DEEP) $(TEST) -timeout 60m $(TESTFLAGS) $(PACKAGES)

SIZE_FILES = $(shell git grep -l --untracked 'depth\.Only(t)' -- '*_test.go' ':!bench' ':!internal/repo')
CALLS_ONLY := /^func / {split($$2, name, "[()]")} /depth\.Only\(t\)/ {printf "|^%s$$", name[1]}
test-sizes: ## run only the tests of sizes, which the quick depth skips
	$(DEEP) $(TEST) -timeout 30m $(TESTFLAGS) -run '^$$$(shell awk '$(CALLS_ONLY)' $(SIZE_FILES))' \
		$(addprefix ./,$(sort $(dir $(SIZE_FILES))))

test-harnesses: ## run the tests of the harnesses, the examples, the manual and the repository
	@$(FEW_COLLECTIONS) $(TEST) -timeout 30m $(TESTFLAGS) $(HARNESSES)

# The detector sees all packages but these: it cannot see into the processes that some start, and the others run in one
# goroutine, or in clusters whose parts it sees elsewhere.
NOT_RACED := (pebblestore|fsm)$$|jepsen|examples|docs|internal/(e2e|repo|planted|recipe)|cmd/tidemark/(manuals|internal/(cli|bench|model))
# Of the store and the state machine it sees the tests with several goroutines. Their models and crash searches have
# one, and are ten times slower with the detector. A test that starts a goroutine itself is found. Name any other here.
STARTS_GOROUTINE := /^func / {split($$2, name, "[()]")} name[1] ~ /^Test/ && /^\t+go |\.Go.func/ {printf "|^%s$$", name[1]}
RACED_IN_STORE = Beside|Concurrency|SharedHead|Pin|Wait|InstallReplaces|Outlives|ClosedStore$(shell \
	awk '$(STARTS_GOROUTINE)' pebblestore/*_test.go fsm/*_test.go)
# In Go 1.26 the timers of a bubble share one context of the detector, which crashes when two fire at once.
RACE_GO = $(if $(filter go1.26%,$(shell go env GOVERSION)),GOTOOLCHAIN=go1.27.3)
RACE = CGO_ENABLED=1 $(RACE_GO) go $(1) -race -tags pebblegozstd
RACE_TEST = $(FEW_COLLECTIONS) $(call RACE,test) -vet=off -timeout 30m $(TESTFLAGS)
RACED = $$(go list ./... | grep -vE '^tidemark/($(NOT_RACED))(/|$$)')
test-race: ## run the quick tests with the race detector; needs a C compiler
	$(RACE_TEST) $(RACED)
	$(RACE_TEST) -run '$(RACED_IN_STORE)' ./pebblestore ./fsm

# CI fills Go's build cache with this while other tests wait for timeouts. It links and runs nothing.
compile-race:
	$(call RACE,list) -test -export $(RACED) ./pebblestore ./fsm >/dev/null

# Clusters of processes have real timeouts, so their packages run one after the other.
E2E := TEST_TIDEMARK_BINARY=$(abspath $(BIN)) $(TEST) -count=1 -tags e2e
LONG := $(E2E),long
tagged = $(sort $(dir $(shell grep -rlE --include='*_test.go' '^//go:build.*\b$(1)\b' . --exclude-dir=build --exclude-dir=node_modules)))
E2E_PACKAGES = $(call tagged,e2e)
test-e2e: build ## run the tests on real processes; as root, also those with namespaces and failing disks
	$(E2E) -timeout 40m -p 1 $(TESTFLAGS) $(E2E_PACKAGES)

lint: verify-format verify-tidy verify-generated verify-vet verify-staticcheck ## run the linters, and compare the generated files

check: lint test-harnesses verify-bench verify-deploy gates ## run the linters, the tests of the harnesses, and the gates that keep programs and data of releases working

.PHONY: verify-phones
verify-phones: compile-hermes examples/expo/node_modules ## check the types of the Hermes tests and the Expo example, and lint the C library and Kotlin; needs Node, Maven and a C compiler
	$(EXPO_NPM) check
	CGO_ENABLED=1 go vet -tags 'tidemark_nogrpc netgo' ./sdk/c
	$(MAVEN) --quiet -f sdk/kotlin/pom.xml -Dtidemark.target=$(KOTLIN_BUILD) ktlint:check

fix-format: ## format all files
	git ls-files '*.go' | xargs gofmt -w

fix-generated: ## generate code, OpenAPI and TypeScript from the .proto files, and the references from the code
	$(BUF) generate
	$(BUF) build --as-file-descriptor-set -o - | go run ./internal/repo/gen/openapi docs/openapi.json
	$(BUF) build --as-file-descriptor-set -o - | go run ./internal/repo/gen/apidoc docs/reference/api.md
	$(BUF) build --as-file-descriptor-set -o - | go run ./internal/repo/gen/typescript sdk/typescript/src/wire.ts
	$(BUF) build --as-file-descriptor-set -o - | go run ./internal/repo/gen/typescript -calls console/src/api.ts
	@$(MAKE) --no-print-directory fix-references

clean: ## remove build results, and the data of make run
	rm -rf bin build bench/build

##@ More tests

CHAT_NPM := npm --prefix examples/chat run --silent
BUNDLE_CONSOLE := $(TOOL) github.com/evanw/esbuild/cmd/esbuild console/src/main.tsx \
	--bundle --minify --line-limit=120 --format=esm --target=es2022 \
	--tsconfig=console/tsconfig.json --log-level=warning --banner:js='/* Built by make fix-console. Contains Preact (MIT). */'
test-web: build verify-eslint sdk/typescript/node_modules examples/chat/node_modules examples/push/node_modules console/node_modules ## test the TypeScript device layer, and the chat, Web Push and the console in a browser; needs Node and Chromium
	npm --prefix sdk/typescript test
	sdk/test-device-readme $(abspath $(BIN))
	TIDEMARK_REPLAY='npm --prefix ../sdk/typescript run --silent replay' $(DEEP) $(TEST) -count=1 ./device -run TestModel
	$(CHAT_NPM) check
	@$(CHAT_NPM) bundle | cmp -s - examples/chat/page/chat.js || { echo "the chat's bundle is stale; run make fix-chat"; exit 1; }
	$(CHAT_NPM) test
	npm --prefix examples/push run --silent check
	npm --prefix examples/push run --silent test
	npm --prefix console run --silent check
	@$(BUNDLE_CONSOLE) | cmp -s - console/page/console.js || { echo "the console's bundle is stale; run make fix-console"; exit 1; }
	npm --prefix console run --silent test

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
	go test -C deploy -vet=off -count=1 -timeout 30m -run 'TestInstall|TestPackageHasItsDocuments' ./cmd/release ./cmd/dist

test-long: build ## before a release: planted bugs, many seeds, fuzzing, packages, soak; takes hours
	$(LONG) -timeout 60m -p 1 $(call tagged,long)
	$(DEEP) go test -C bench -count=1 -timeout 30m -p 1 ./cmd/internal/suitecmd ./cmd/peers
	$(MAKE) test-deep gates-deep model sim sim-bugs store-bugs device-model device-bugs sdk-bugs jepsen-bugs fuzz test-packages test-systemd test-postgres test-kubernetes test-upgrade jepsen-soak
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
	TIDEMARK_CHAT=$(abspath $(CHAT)) $(E2E) -v -timeout 15m -run 'TestChat$$' ./internal/e2e

POSTGRES ?= $(lastword $(wildcard /usr/lib/postgresql/*/bin))
test-postgres: build ## import chat from a real PostgreSQL; POSTGRES=its programs, TIDEMARK_CHAT=a larger chat
	test -x "$(POSTGRES)/initdb"
	TIDEMARK_POSTGRES=$(POSTGRES) $(E2E) -v -run 'TestMovingInFromPostgres$$' ./internal/e2e

WEED ?= $(or $(shell command -v weed),$(CACHE)/seaweedfs/bin/weed)
WITH_S3 = go run ./internal/testbed/withs3 -weed $(abspath $(WEED))
test-archive: build $(WEED) ## test the archive and backups against a real SeaweedFS; needs micromamba, or WEED=its program
	$(WITH_S3) sh -ec '$(TEST) -count=1 -timeout 20m $(TESTFLAGS) ./internal/archive/...; \
		$(E2E) -timeout 20m $(TESTFLAGS) -run "Archive|Bucket" ./internal/e2e'

$(CACHE)/seaweedfs/bin/weed:
	@command -v micromamba >/dev/null || { echo "install micromamba, or install SeaweedFS and set WEED=/path/to/weed"; exit 1; }
	micromamba create --yes --quiet --prefix $(CACHE)/seaweedfs --override-channels --channel conda-forge seaweedfs=4.18

test-search: build ## index DATA=file.jsonl.gz (default: the sample) while the leader and the search server are killed, and check the index
	TIDEMARK_CHAT=$(if $(DATA),$(abspath $(DATA))) $(E2E) -v -timeout 20m -run TestSearchFailover ./internal/e2e

test-packages: ## build twice and compare; as root with debootstrap, also run the image, and install, upgrade and remove the deb
	go test -C deploy -count=1 -v -timeout 30m ./...

test-console-scale: build console/node_modules ## use the console on TIMELINES (1,000,000) timelines over a slow link; print calls, bytes and times
	TIMELINES=$(TIMELINES) node --test --test-reporter=spec console/test/scale.test.js

test-snapshot-1gib: build ## have a follower catch up by a snapshot of more than 1 GiB during appends
	$(LONG) -v -timeout 30m -run TestSnapshotStream ./internal/e2e

test-restart-5m: build ## restart a node with 5 million messages, check that it has them, and print the times
	$(LONG) -v -timeout 30m -run 'TestRestart$$' ./internal/e2e

restore-drill: build ## back up DRILL (2048) MiB under load, wipe all nodes, restore elsewhere, and compare; print sizes and times
	TIDEMARK_DRILL_MIB=$(DRILL) $(E2E) -v -timeout 60m -run 'TestRestoreDrill$$' ./internal/e2e

%/node_modules: %/package-lock.json
	npm --prefix $* ci --ignore-scripts --no-audit --no-fund
	@touch $@

##@ Faults

sim: ## simulate the cluster in virtual time: planted bugs, traps of the library, and SEEDS minutes of random faults
	$(DEEP) go test -count=1 -v -timeout 60m ./jepsen/sim -sim.seeds=$(SEEDS) -sim.minutes=1 -sim.trials=100 -sim.installs=8 -sim.bugs

# The slowest come first, since two run at a time.
SIM_BUGS := snapshot-behind-install hold-one-short settle-late early-ack no-read-index no-dedupe cursor-regress \
	leader-clock applied-outside-batch unread-by-device unread-redacted changes-skip fan-out-in-two \
	snapshot-without-cursors trim-one-too-far session-forgets tail-skip forms-alone rolled-back-unseen repeat-refused \
	crash-forgets-removal
sim-bugs: ## simulate builds with planted bugs: the checks find each of them
	go test -c -tags plantedbugs -o build/sim-bugs.test ./jepsen/sim
	printf '%s\n' $(SIM_BUGS) | xargs -P 2 -I {} env TIDEMARK_PLANTED_BUG={} \
		build/sim-bugs.test -test.v -test.run TestPlantedBuild -test.timeout 30m

store-bugs: ## cut the power of a store whose saved filters lose a flush: the retries find it
	TIDEMARK_PLANTED_BUG=flush-hashes-lost go test -count=1 -v -tags plantedbugs ./pebblestore -run TestRetriesAfterPowerLoss

model: ## run MODEL_SEEDS (200) random histories of the whole product in virtual time, against one reference model
	$(DEEP) $(TEST) -count=1 -timeout 60m ./cmd/tidemark/internal/model -model.seeds $(MODEL_SEEDS)

device-model: ## run SCRIPTS random scripts on the device layer in Go and in TypeScript, against a model of the cluster
	npm --prefix sdk/typescript ci && npm --prefix sdk/typescript run build
	TIDEMARK_REPLAY='npm --prefix ../sdk/typescript run --silent replay' go test -count=1 -v -timeout 60m ./device -run TestModel -scripts $(SCRIPTS)

device-bugs: ## run the model on builds of the device layer with planted bugs: it finds each of them
	for bug in device-double-echo device-hole-forgotten device-ack-before-store device-unread-redacted; do \
	  TIDEMARK_PLANTED_BUG=$$bug go test -count=1 -v -tags plantedbugs ./device -run TestPlantedBuild || exit 1; \
	done

jepsen-smoke: ## inject faults into real processes for less than three minutes; SECURE=true with TLS and keys
	rm -rf build/jepsen/smoke
	go run ./jepsen/cmd/jepsen suite --mixes $(SMOKE_MIXES) --duration 20s --porcupine 5s --secure=$(SECURE) --out build/jepsen/smoke

jepsen: ## run each mix of faults for DURATION on three and on five nodes, PARALLEL runs at a time; continue where it stopped
	go run ./jepsen/cmd/jepsen suite --nodes 3,5 --parallel $(PARALLEL) --duration $(DURATION) --out build/jepsen/suite

jepsen-scripts: ## run part-kill and pause-kill TIMES times each, in new clusters
	go run ./jepsen/cmd/jepsen run --mix part-kill --rounds 1 --repeat $(TIMES) --duration 1m --porcupine 5s --out build/jepsen/part-kill
	go run ./jepsen/cmd/jepsen run --mix pause-kill --rounds 1 --repeat $(TIMES) --duration 1m --porcupine 5s --out build/jepsen/pause-kill

jepsen-failover: ## lose the leader in each way TRIALS times, and write the time without appends into docs/reference/benchmarks.md
	go run ./jepsen/cmd/jepsen failover --trials $(TRIALS) --out build/jepsen/failover --publish docs/reference/benchmarks.md

jepsen-spikes: ## delay single fsyncs by 2 seconds for DURATION (20m) at full load: the leader must not change
	go run ./jepsen/cmd/jepsen spikes --duration $(SPIKES) --out build/jepsen/spikes

jepsen-soak: ## do an operator's chores for SOAK (45m) at half load: memory and goroutines must not grow
	go run ./jepsen/cmd/jepsen soak --duration $(SOAK) --out build/jepsen/soak

jepsen-participants: ## let users join and leave while they chat through gateways, under faults, for PARTY (10m)
	go run ./jepsen/cmd/jepsen run --secure --gateways 3 --participants 12 --workload stream --rate 20 \
		--mix kill,pause,partition,transfer --calm 6s --hold 3s --duration $(PARTY) --out build/jepsen/participants

jepsen-hooks: ## post events to a failing receiver, under faults of nodes and hook servers, for DURATION
	go run ./jepsen/cmd/jepsen run --secure --hooks 2 --workload stream --rate 10 \
		--mix kill,pause,partition,transfer --calm 6s --hold 3s --duration $(DURATION) --out build/jepsen/hooks

jepsen-archive: ## archive to a bucket that fails, hangs and loses answers, under faults of nodes, for DURATION (10m)
	go run ./jepsen/cmd/jepsen run --archive --rate 100 --cold 20 \
		--mix kill,pause,partition,transfer --calm 6s --hold 3s --duration $(ARCHIVING) --out build/jepsen/archive

jepsen-everything: ## run participants, gateways, hooks and the archive together, under faults, for PARTY (10m)
	go run ./jepsen/cmd/jepsen run --secure --gateways 3 --participants 12 --hooks 2 --archive --workload stream,read \
		--rate 60 --cold 20 --mix kill,pause,partition,transfer --calm 6s --hold 3s --duration $(PARTY) --out build/jepsen/everything

jepsen-bugs: ## run servers with planted bugs: the checkers find each of them
	go run ./jepsen/cmd/jepsen bugs --out build/jepsen/bugs

jepsen-%: ## run one nemesis or mix: make jepsen-power DURATION=2m
	go run ./jepsen/cmd/jepsen run --mix $* --duration $(DURATION) --out build/jepsen/$*

##@ Benchmarks

bench: ## run the Go benchmarks of all packages
	go test -run '^$$' -bench . -benchmem ./...

SUITE := go run -C bench ./cmd/suite
DRAW_DEVICE := go run -C bench ./cmd/device stress --svg ../docs/reference/benchmarks/device.svg
# The sizes of the page. The defaults of the single experiments would take five hours on two cores, and nobody would
# measure again. The comparison keeps NATS, PostgreSQL and Redis, each also in its fastest form.
PAGE_SIZES := --aged=10000000 --duration=20s --warmup=15s --plain=2m --participations=1000000 --drill=1024 \
	--search-messages=500000 --archive-backlog=400000 --archive-rounds=3 --failover-flags=--trials=5 \
	--rush-flags='--users 5000 --online 1250 --duration 30s --first-rate 200 --large' \
	--peers-flags='--works append-1,append-256,fanout,read --systems tidemark,nats,nats-default,redis,postgres,postgres-sync'
bench-all: ## write every table of docs/reference/benchmarks.md, in about two hours; it continues where it stopped; BENCHFLAGS=flags
	$(SUITE) all --resume --page ../docs/reference/benchmarks.md $(PAGE_SIZES) $(BENCHFLAGS)
	$(DRAW_DEVICE)

bench-peers: ## compare with other systems, and write docs/reference/benchmarks.md; PEERS=flags, such as PEERS=--resume
	go run -C bench ./cmd/peers $(PEERS)

bench-growth: ## measure what growth costs, and write docs/reference/benchmarks.md; GROWTH=flags, such as GROWTH="--dimensions tails"
	go run -C bench ./cmd/growth --markdown ../docs/reference/benchmarks.md $(GROWTH)

bench-age: ## measure what a store's age costs, in about an hour; AGE=flags, such as AGE="--baseline FILE"
	$(SUITE) age $(AGE)

bench-tail: build ## measure tails of three nodes: memory of a subscription, latency of delivery, speed of catching up
	$(BIN) bench tail --local 3 --subscriptions $(SUBSCRIPTIONS) --duration 30s --backlog 1000000

bench-fanout: build ## measure fan-outs of three nodes to 10 to 5,000 inboxes: entries per second, bytes of the Raft log
	$(BIN) bench fanout --local 3 --sets 10,100,500,5000

bench-participants: ## measure participants among 10 million participations; BENCHFLAGS=-participations=100000
	$(SUITE) participants $(BENCHFLAGS)

bench-tags: ## measure appends with tags and pages of threads, and write their tables; BENCHFLAGS="--baseline FILE"
	$(SUITE) tags --page ../docs/reference/benchmarks.md $(BENCHFLAGS)

bench-hooks: ## measure what a hook costs, whether it keeps up, and its memory; BENCHFLAGS=-prefix=conv/
	$(SUITE) hooks $(BENCHFLAGS)

bench-import: build ## import a table, and one ten times as large; TIDEMARK_ROWS=100000
	$(E2E) -run '^$$' -bench MovingIn -benchtime 1x ./internal/e2e

bench-archive: ## measure what the archive saves in disk and joins, and costs in latency and requests; BENCHFLAGS=-messages=10000000
	$(SUITE) archive $(BENCHFLAGS)

bench-console: build console/node_modules ## measure the latency of appends without a console, and with ten open ones
	node console/test/cost.js

bench-device: ## measure the device layer, and draw docs/reference/benchmarks/device.svg
	$(DRAW_DEVICE)
	$(SUITE) device $(BENCHFLAGS)

bench-devices: ## measure a gateway with 18,000 devices, without and with TLS, and write its table and docs/reference/benchmarks/gateway.svg
	$(SUITE) gateway --page ../docs/reference/benchmarks.md $(BENCHFLAGS)

bench-rush: build ## find the rate that a messenger sustains from device to device; RUSH=flags, such as RUSH="--against FILE"
	mkdir -p build/rush
	$(BIN) bench rush --local 3 --plot build/rush/latency.svg $(RUSH)

##@ Releases

release: verify-vulnerabilities ## tag a commit on which go get and go install work: make release MODULE=host/owner/tidemark TAG=v0.5.0
	go run -C deploy ./cmd/release -module '$(MODULE)' -tag '$(TAG)'

dist: ## build binaries, packages, images and their checksums into build/dist; PLATFORMS=linux/amd64
	rm -rf build/dist
	go run -C deploy ./cmd/dist $(if $(PLATFORMS),-platforms $(PLATFORMS))

##@ Single checks, and their repairs

verify-format: ## fail if gofmt would change a file
	@unformatted=$$(git ls-files '*.go' | xargs gofmt -l); \
	if [ -n "$$unformatted" ]; then echo "run make fix-format; gofmt would change:"; echo "$$unformatted"; exit 1; fi

# Each directory with a go.mod but bench/servers and those below tools, which are built from as they are.
MODULES := . bench deploy tools
verify-tidy: ## fail if go mod tidy would change a module
	@for module in $(MODULES); do go mod tidy -C $$module -diff || { echo "run make fix-tidy"; exit 1; }; done

fix-tidy: ## run go mod tidy in all modules
	@for module in $(MODULES); do go mod tidy -C $$module || exit 1; done

TAGS := e2e,long,sdk,gates,fixtures
verify-vet: ## run go vet, also on the build with planted bugs
	go vet -tags $(TAGS) ./...
	go vet -tags plantedbugs ./internal/planted

STATICCHECK := $(abspath $(CACHE))/staticcheck
FEW_COLLECTIONS_IN_LINT := GOGC=800 GOMEMLIMIT=4GiB
verify-staticcheck: ## run staticcheck
	go build -modfile=tools/go.mod -o $(STATICCHECK) honnef.co/go/tools/cmd/staticcheck
	$(FEW_COLLECTIONS_IN_LINT) $(STATICCHECK) -tags $(TAGS) ./...
	for module in bench deploy; do (cd $$module && $(FEW_COLLECTIONS_IN_LINT) $(STATICCHECK) ./...) || exit 1; done

verify-eslint: internal/repo/eslint/node_modules ## run ESLint on the TypeScript device layer, the console, the chat and the gates; needs Node
	npm --prefix internal/repo/eslint run --silent lint

verify-vulnerabilities: ## run govulncheck, if its database can be reached
	@if curl --silent --fail --max-time 10 --output /dev/null $(VULNDB)/index/db.json; then \
		go run golang.org/x/vuln/cmd/govulncheck@latest -db $(VULNDB) ./cmd/tidemark ./client; \
	else echo "NOT CHECKED for vulnerabilities: $(VULNDB) cannot be reached"; fi

verify-generated: ## fail if a generated file differs from its source
	$(BUF) lint
	@$(MAKE) --no-print-directory fix-generated
	@stale=$$(git status --porcelain -- '*.pb.go' docs/openapi.json sdk/typescript/src/wire.ts console/src/api.ts docs/reference/api.md docs/reference/cli.md docs/reference/metrics.md $(CHART)/flags.yaml); \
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
	go run ./internal/repo/gen/metrics docs/reference/metrics.md

fix-console: console/node_modules ## build the bundle of the console from its sources
	$(BUNDLE_CONSOLE) --outfile=console/page/console.js

fix-chat: examples/chat/node_modules ## build the bundle of the chat from its sources and those of the device layer
	$(CHAT_NPM) bundle -- --outfile=page/chat.js

fix-chart: ## write the golden files of the chart
	@for case in $(CHART_CASES); do $(RENDER) > $$case.golden.yaml || exit 1; done

include internal/repo/compat/gates.mk $(wildcard sdk/*.mk) deploy/systemd/systemd.mk tools/site/site.mk
