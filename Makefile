# Outcry. `make` alone lists what there is. ARGS is passed on: make demo ARGS="--json out.json"

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules --no-print-directory

ARGS ?=
BUILDS := build-compile build-kernel build-generate build-page
# Processes that share the tests. Many tests wait, so two cores need more than two.
TEST_WORKERS ?= 4
PYTEST = .venv/bin/python -m pytest -n $(TEST_WORKERS) --dist loadgroup --no-loadscope-reorder
SLOW_TESTS := (cluster or process or long)
# Where this is set, each of the many processes that a target starts compiles all modules anew.
export PYTHONDONTWRITEBYTECODE :=

.PHONY: help setup setup-run $(BUILDS) compile tools demo devnet test test-slow fuzz protection rehearsal soak predecessor page-testing mutants contract-mutants setup-extras model lint reference docs bench profile lock clean distclean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' Makefile

setup: tools ## make .venv from the lock, compile hot modules and the kernel, build the page; at once when nothing changed
	@$(MAKE) -j $(BUILDS)

# Without the packages that only tests, checks and benchmarks need.
setup-run:
	@scripts/setup --run
	@$(MAKE) -j $(BUILDS)

$(BUILDS): build-%:
	@.venv/bin/python scripts/$*

build-page: build-generate

compile: setup  # `make setup` compiles; scripts may still ask for it by this name

# Enough for what looks at the sources alone.
tools:
	@scripts/setup

demo: setup-run ## five validators, a chain, two traders: deposit, trade, talk, withdraw
	@.venv/bin/outcry devnet demo $(ARGS)

# Other chains need the extra `solana`.
devnet: $(if $(filter --chains,$(ARGS)),setup,setup-run) ## a network on this machine, with bots and the trading page, until Ctrl-C
	@.venv/bin/outcry devnet up $(if $(filter --detach,$(ARGS)),,--live) $(ARGS)

# Each worker collects all tests, and the quick ones seldom wait.
test: TEST_WORKERS = 3
test: setup ## what runs quickly in one process, and one order from deposit to withdrawal on real validators
	@$(PYTEST) -m "not ($(SLOW_TESTS) or lint)" $(ARGS)

test-slow: page-testing predecessor ## all other tests: real validators, browsers, Kubo and anvil, searches and planted mistakes
	@$(PYTEST) -m "$(SLOW_TESTS)" $(ARGS)

fuzz: page-testing predecessor ## all tests with many more seeds, steps and examples; takes hours
	@OUTCRY_TEST_FULL=1 $(PYTEST) -m "not lint" $(ARGS)

protection: page-testing predecessor ## what the tests protect: branches and seeded mutants, and each test's time (FOLDER, --against FOLDER)
	@.venv/bin/python -m tests.protection $(ARGS)

rehearsal: setup ## found and run a network by the operators' manual, on hosts in network namespaces (--short)
	@.venv/bin/python -m tests.rehearsal $(ARGS)

soak: setup ## an hour of load and kills on a small disk: a plot, and checks that nothing grows or is lost (--short)
	@.venv/bin/python -m tests.soak $(ARGS)

# Tests of stored networks would otherwise build it within their time.
predecessor: tools
	@scripts/predecessor

page-testing: setup
	@.venv/bin/python scripts/page testing || echo "the tests of the page will try that again"

mutants: tools ## plant every known mistake; a table of what caught it (--json F, --only NAME, --list)
	@.venv/bin/python -m tests.mutants $(ARGS)

contract-mutants: tools ## plant mistakes in the vault and its pool; half an hour (--only NAME)
	@.venv/bin/python -m tests.settlement.planted $(ARGS)

setup-extras: ## bring anvil, etcd, EthereumJS, Kubo, PostgreSQL, Prometheus, trading bots and other exchanges' contracts into .extras, for tests and benchmarks; optional
	@scripts/setup-extras

model: ## check the model of the agreement in docs/model; brings quint by npm into .extras
	@scripts/model $(ARGS)

lint: tools ## ruff, mypy strict, the layers of imports, and the project's own rules
	@$(MAKE) build-generate
	@scripts/lint

reference: setup ## write the generated pages of the manual, in docs/reference
	@.venv/bin/python -m scripts.reference

docs: tools ## build the manual as a site with search, in build/docs
	@.venv/bin/python -m sphinx -qW -c docs/site -d build/doctrees . build/docs $(ARGS)
	@echo "Open file://$(CURDIR)/build/docs/index.html"

bench: setup ## the engine and the cluster beside others, a market of a million orders: one table, a plot
	@.venv/bin/python -m benchmarks $(ARGS)

profile: setup ## where a validator under load spends its time: a flame graph, a table (SCENARIO, --rate N)
	@.venv/bin/python -m benchmarks.profiling $(ARGS)

lock: ## write requirements.lock from pyproject.toml; ARGS=--upgrade for newer versions
	@scripts/lock $(ARGS)

clean: ## remove caches and build output; keeps .venv, .extras and networks' state
	@rm -rf build dist .pytest_cache .mypy_cache .ruff_cache .hypothesis .import_linter_cache \
	    .coverage .coverage.* .setup benchmarks/out
	@rm -rf outcry/__compiled__ outcry/primitives/bn254/__compiled__
	@find . -path ./.venv -prune -o -path ./.extras -prune -o -path ./.git -prune -o \
	    -type d -name __pycache__ -print0 | xargs -0 -r rm -rf

distclean: clean ## and .venv and .extras: as after a fresh clone
	@rm -rf .venv .extras
