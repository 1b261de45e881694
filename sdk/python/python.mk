# The Python SDK. sdk/sdk.mk includes this file, and defines the SDK_ variables. It needs Python 3.15 or later.

PYTHON ?= python3
PYTHON_SDK := $(CURDIR)/sdk/python
PYTHON_TOOLS := sdk/python/.venv/installed

.PHONY: test-python fix-python sdk-python-lint sdk-python-check sdk-python-gate sdk-python-package \
	sdk-python-driver sdk-python-bug

test-python: build sdk-python-check sdk-python-gate ## check the Python SDK, and run its package against a cluster; needs Python
	$(SDK_BINARY) go run ./testbed/e2e/sdk/withcluster $(MAKE) sdk-python-package

fix-python: $(PYTHON_TOOLS) ## format the Python SDK, and generate its code from the .proto files
	cd sdk/python && scripts/generate.sh src && .venv/bin/ruff format --quiet

$(PYTHON_TOOLS): sdk/python/requirements-dev.txt
	$(PYTHON) -m venv --clear sdk/python/.venv
	sdk/python/.venv/bin/pip install --quiet --disable-pip-version-check --no-compile -r $<
	touch $@

sdk-python-lint: $(PYTHON_TOOLS)
	cd sdk/python && rm -rf build/generated && mkdir -p build/generated && scripts/generate.sh build/generated
	@diff -r -q -x __init__.py -x __pycache__ sdk/python/build/generated/tidemark/v1 sdk/python/src/tidemark/v1 || \
		{ echo "the generated Python code is stale; run make fix-python"; exit 1; }
	cd sdk/python && .venv/bin/ruff check && .venv/bin/ruff format --check && .venv/bin/mypy

sdk-python-check: sdk-python-lint
	cd sdk/python && .venv/bin/pytest -q

sdk-python-gate: $(PYTHON_TOOLS) | $(SDK_RELEASED)/sdk
	cd sdk/python && PYTHONPATH=$(SDK_RELEASED)/sdk/python/src .venv/bin/python scripts/list_api.py >$(SDK_RELEASED)/python.api
	cd sdk/python && PYTHONPATH=src .venv/bin/python scripts/list_api.py >$(SDK_BUILD)/python.api
	sdk/compare-api $(SDK_RELEASED)/python.api $(SDK_BUILD)/python.api

# The tests of the release against a cluster are a program that must keep working.
sdk-python-package: $(PYTHON_TOOLS) | $(SDK_RELEASED)/sdk
	cd sdk/python && scripts/check-package.sh && .venv/bin/pytest -q scenarios/test_*.py
	cd sdk/python && .venv/bin/pytest -q -c pyproject.toml $(SDK_RELEASED)/sdk/python/scenarios/test_cluster.py

# python-drivers writes the two drivers into the directory $1, for the SDK whose source is in $2.
define python-drivers
	mkdir -p $1
	printf '#!/bin/sh\nPYTHONPATH="%s" exec "%s" "%s" "$$@"\n' \
		'$2' '$(PYTHON_SDK)/.venv/bin/python' '$(PYTHON_SDK)/scenarios/driver.py' >$1/python
	printf '#!/bin/sh\nexec "%s" async\n' '$1/python' >$1/python-async
	chmod +x $1/python $1/python-async
endef

sdk-python-driver: $(PYTHON_TOOLS)
	$(call python-drivers,$(SDK_BUILD)/drivers,$(PYTHON_SDK)/src)

sdk-python-bug: $(PYTHON_TOOLS)
	rm -rf $(SDK_BUILD)/python-bug && mkdir -p $(SDK_BUILD)/python-bug && cp -R sdk/python/src $(SDK_BUILD)/python-bug
	patch --batch --forward -p1 -d $(SDK_BUILD)/python-bug <sdk/python/scenarios/new-id.patch
	$(call python-drivers,$(SDK_BUILD)/bugs,$(SDK_BUILD)/python-bug/src)
