# The programs on stock gRPC libraries, for testbed/e2e/sdk. sdk/sdk.mk includes this file. They take their libraries
# from the builds of the SDKs, and none of the SDKs' own code. Each gets an executable in STOCK.

STOCK := $(SDK_BUILD)/stock
GRPC_JAVA := $(shell sed -n 's|.*<grpc.version>\(.*\)</grpc.version>|\1|p' sdk/java/pom.xml)
GRPC_SERVICES := $(CACHE)/m2/io/grpc/grpc-services/$(GRPC_JAVA)/grpc-services-$(GRPC_JAVA).jar

.PHONY: stock-files stock-go stock-java stock-python stock-python-lint stock-node

# stock-script writes the script $1, which runs the command $2.
stock-script = printf '\#!/bin/sh\nexec %s "$$@"\n' "$2" >$(STOCK)/$1 && chmod +x $(STOCK)/$1

stock-files:
	mkdir -p $(STOCK)
	cp rpc/tidemarkv1/timeline.proto examples/frontend/*.py examples/frontend/tidemark.json examples/channels/append.* $(STOCK)

stock-go: stock-files
	go build -o $(STOCK)/go ./examples/channels

$(GRPC_SERVICES):
	$(MAVEN) --quiet -f sdk/java/pom.xml dependency:get -Dartifact=io.grpc:grpc-services:$(GRPC_JAVA) -Dtransitive=false

# The test writes the file hosts into the directory in which it runs the program.
stock_classpath = $(STOCK):$(JAVA_BUILD)/classes:$(GRPC_SERVICES):$$(cat $(JAVA_BUILD)/classpath)
stock-java: stock-files $(JAVA_BUILD)/classpath $(GRPC_SERVICES)
	$(QUICK_JVM) javac -Xlint:all,-path -Werror -d $(STOCK) -cp "$(stock_classpath)" examples/channels/Append.java
	$(call stock-script,java,java -Djdk.net.hosts.file=hosts -cp $(stock_classpath) Append)

stock-python: stock-files $(PYTHON_TOOLS)
	cd $(STOCK) && $(PYTHON_SDK)/.venv/bin/python -m grpc_tools.protoc -I. --python_out=. --pyi_out=. --grpc_python_out=. timeline.proto
	$(call stock-script,python,$(PYTHON_SDK)/.venv/bin/python $(STOCK)/append.py)

STOCK_PYTHON := examples/frontend/frontend.py examples/frontend/channel.py examples/channels/append.py
stock-python-lint: stock-python
	for check in check 'format --check'; do \
		sdk/python/.venv/bin/ruff $$check --no-cache --config examples/frontend/pyproject.toml $(STOCK_PYTHON) || exit 1; done
	cd $(STOCK) && $(PYTHON_SDK)/.venv/bin/mypy --config-file $(CURDIR)/examples/frontend/pyproject.toml $(notdir $(STOCK_PYTHON))

sdk-python-lint: stock-python-lint

stock-node: stock-files $(NODE_TOOLS)
	ln -sfn $(NODE_SDK)/node_modules $(STOCK)/node_modules
	$(call stock-script,node,node $(STOCK)/append.mjs)
