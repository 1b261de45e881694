# The manual as a site. The Makefile includes this file, and defines CACHE. It needs Python 3.15 or later.

PYTHON ?= python3
# The name follows from the pinned versions, so all clones with these versions share one installation.
SITE_TOOLS := $(abspath $(CACHE))/site-$(firstword $(shell cksum tools/site/requirements.txt))
SITE_PYTHON := $(SITE_TOOLS)/bin/python -B
SITE_ADDRESS ?= 127.0.0.1:8000

.PHONY: site site-serve verify-site

##@ The manual

site: verify-site ## build the manual into build/site, and fail on a dead link or anchor; needs Python
	$(SITE_PYTHON) -m mkdocs build --strict --config-file tools/site/mkdocs.yml

site-serve: $(SITE_TOOLS)/installed ## serve the manual at SITE_ADDRESS (127.0.0.1:8000), and rebuild it after each edit
	$(SITE_PYTHON) -m mkdocs serve --livereload --config-file tools/site/mkdocs.yml --dev-addr $(SITE_ADDRESS)

verify-site: $(SITE_TOOLS)/installed ## lint and test the hooks of the site
	cd tools/site && $(SITE_TOOLS)/bin/ruff check --no-cache && $(SITE_TOOLS)/bin/ruff format --no-cache --check
	cd tools/site && $(SITE_PYTHON) -m mypy --cache-dir $(SITE_TOOLS)/mypy-cache . && $(SITE_PYTHON) -m unittest

$(SITE_TOOLS)/installed:
	$(PYTHON) -m venv $(SITE_TOOLS)
	$(SITE_TOOLS)/bin/pip install --quiet --disable-pip-version-check --no-compile -r tools/site/requirements.txt
	touch $@
