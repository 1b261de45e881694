# The benchmarks. The Makefile includes this file.

SUBSCRIPTIONS ?= 100000
AGE ?=

.PHONY: bench bench-all bench-peers bench-growth bench-age bench-tail bench-fanout bench-participants bench-tags \
	bench-hooks bench-import bench-archive bench-console bench-device bench-devices bench-rush bench-selftest

##@ Benchmarks

bench: ## run the Go benchmarks of all packages
	go test -run '^$$' -bench . -benchmem ./...

SUITE := go run -C bench ./cmd/suite
DRAW_DEVICE := go run -C bench ./cmd/device --svg ../docs/reference/benchmarks/device.svg
# The sizes of the page. The defaults of the single experiments would take five hours on two cores, and nobody would
# measure again. The comparison keeps NATS, PostgreSQL and Redis, each also in its fastest form.
PAGE_SIZES := --aged=10000000 --duration=20s --warmup=15s --plain=2m --participations=1000000 --drill=1024 \
	--search-messages=500000 --archive-rounds=3 --failover-flags=--trials=5 \
	--rush-flags='--users 5000 --online 1250 --duration 30s --first-rate 200 --large' \
	--systems=tidemark,nats,nats-default,redis,postgres,postgres-sync
bench-all: ## write every table of docs/reference/benchmarks.md; it continues where it stopped; BENCHFLAGS=flags
	$(SUITE) all --resume --page ../docs/reference/benchmarks.md $(PAGE_SIZES) $(BENCHFLAGS)
	$(DRAW_DEVICE)

bench-peers: ## compare with other systems in all workloads, and write the page's tables of four; BENCHFLAGS=--resume
	$(SUITE) peers --page ../docs/reference/benchmarks.md $(BENCHFLAGS)

bench-growth: ## measure what larger payloads and more tails cost, and write their tables; BENCHFLAGS=growth-messages adds that experiment
	$(SUITE) growth-payloads growth-tails --page ../docs/reference/benchmarks.md $(BENCHFLAGS)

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
	$(E2E) -run '^$$' -bench MovingIn -benchtime 1x ./testbed/e2e

bench-selftest: build ## compare the memory of tidemark selftest after 10 million appends with that after 1 million
	$(E2E) -timeout 60m -run '^$$' -bench SelftestMemory -benchtime 1x ./testbed/e2e

bench-archive: ## measure what the archive saves in disk and joins, and costs in latency and requests; BENCHFLAGS=-messages=10000000
	$(SUITE) archive $(BENCHFLAGS)

bench-console: build $(CONSOLE)/node_modules ## measure the latency of appends without a console, and with ten open ones
	node $(CONSOLE)/test/cost.js

bench-device: ## measure the device layer, and draw docs/reference/benchmarks/device.svg
	$(DRAW_DEVICE)
	$(SUITE) device $(BENCHFLAGS)

bench-devices: ## measure a gateway with 18,000 devices, without and with TLS, and write its table and docs/reference/benchmarks/gateway.svg
	$(SUITE) gateway --page ../docs/reference/benchmarks.md $(BENCHFLAGS)

bench-rush: build ## find the rate that a messenger sustains from device to device; RUSH=flags, such as RUSH="--against FILE"
	mkdir -p build/rush
	$(BIN) bench rush --local 3 --plot build/rush/latency.svg $(RUSH)
