# The simulation, the models and the fault harness. The Makefile includes this file.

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
SELFTEST_TIME ?= 90m
SELFTEST_RATE ?= 0
TRIALS ?= 20
PARTY ?= 10m
ARCHIVING ?= $(if $(filter command%,$(origin DURATION)),$(DURATION),10m)

.PHONY: sim sim-disks sim-bugs store-bugs view-bugs read-bugs model device-model device-bugs jepsen-smoke jepsen jepsen-scripts jepsen-failover \
	jepsen-spikes jepsen-soak jepsen-participants jepsen-hooks jepsen-archive jepsen-everything jepsen-bugs selftest-bugs \
	selftest-long

##@ Faults

sim: ## simulate the cluster in virtual time: planted bugs, traps of the library, and SEEDS minutes of random faults
	$(DEEP) go test -count=1 -v -timeout 60m ./jepsen/sim -sim.seeds=$(SEEDS) -sim.minutes=1 -sim.trials=100 -sim.installs=8 -sim.backlogs=8 -sim.bugs

sim-disks: ## simulate small disks with a slow standby, a slow backup and timers, TIMES times: no append is refused for space
	$(DEEP) go test -count=1 -v -timeout 60m ./jepsen/sim -run TestSmallDisks -sim.smalldisks=$(TIMES)

# The slowest come first, since two run at a time.
SIM_BUGS := hold-one-short settle-late early-ack no-read-index no-dedupe cursor-regress \
	leader-clock applied-outside-batch unread-by-device unread-redacted changes-skip fan-out-in-two \
	snapshot-without-cursors trim-one-too-far session-forgets tail-skip forms-alone rolled-back-unseen repeat-refused \
	crash-forgets-removal commit-of-other-term old-answer holds-never-yield read-trusts-raft cut-beyond-store
sim-bugs: ## simulate builds with planted bugs: the checks find each of them
	go test -c -tags plantedbugs -o build/sim-bugs.test ./jepsen/sim
	printf '%s\n' $(SIM_BUGS) | xargs -P 2 -I {} env TIDEMARK_PLANTED_BUG={} \
		build/sim-bugs.test -test.v -test.run TestPlantedBuild -test.timeout 30m

store-bugs: ## cut the power of a store whose saved filters lose a flush: the retries find it
	TIDEMARK_PLANTED_BUG=flush-hashes-lost go test -count=1 -v -tags plantedbugs ./pebblestore -run TestRetriesAfterPowerLoss

view-bugs: ## build nodes that ignore a frontend's reader or sender: the comparison with its users finds each
	for bug in reader-ignored sender-unjudged; do \
	  TIDEMARK_PLANTED_BUG=$$bug go test -count=1 -v -tags plantedbugs ./rpc -run TestAFrontendGetsTheView || exit 1; \
	done

read-bugs: ## build an SDK that confirms reads wrongly: tests with a deposed leader find each bug, and the harness the first
	for bug in earlier-question witness-twice bare-term error-unconfirmed; do \
	  TIDEMARK_PLANTED_BUG=$$bug go test -count=1 -v -tags plantedbugs ./client -run TestADeposedLeader || exit 1; \
	done
	TIDEMARK_PLANTED_BUG=earlier-question go run -tags plantedbugs ./jepsen/cmd/jepsen bugs

model: ## run MODEL_SEEDS (200) random histories of the whole product in virtual time, against one reference model
	$(DEEP) $(TEST) -count=1 -timeout 60m ./cmd/tidemark/internal/model -model.seeds $(MODEL_SEEDS)

device-model: ## run SCRIPTS random scripts on the device layer in Go and in TypeScript, against a model of the cluster
	npm --prefix sdk/typescript ci && npm --prefix sdk/typescript run build
	TIDEMARK_REPLAY='npm --prefix ../sdk/typescript run --silent replay' go test -count=1 -v -timeout 60m ./device -run TestModel -scripts $(SCRIPTS)

device-bugs: ## run the model on builds of the device layer with planted bugs: it finds each of them
	for bug in device-double-echo device-hole-forgotten device-ack-before-store device-unread-redacted \
	  device-state-late device-waits-for-list device-timer-off device-sent-dropped device-row-missing \
	  device-recall-hidden device-yields-to-all device-drops-silently device-leave-undone device-discard-ignored \
	  device-merge-loses; do \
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

selftest-bugs: ## run tidemark selftest on servers with planted bugs: it names each of them, and passes without one
	go run ./jepsen/cmd/jepsen bugs --selftest --out build/jepsen/selftest

selftest-long: ## as root: run tidemark selftest at full load for SELFTEST_TIME (90m) under faults, and replace a node twice
	go run ./jepsen/cmd/jepsen long --duration $(SELFTEST_TIME) --rate $(SELFTEST_RATE) --out build/jepsen/long

jepsen-%: ## run one nemesis or mix: make jepsen-power DURATION=2m
	go run ./jepsen/cmd/jepsen run --mix $* --duration $(DURATION) --out build/jepsen/$*
