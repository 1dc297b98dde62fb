# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Every target installs what it needs: Python packages into .venv, Debian packages through apt-get (as root or by sudo).
# Only the lab depends on apt and root.
# The demo has a smaller environment of its own. No target installs a server.

SHELL := /bin/bash
.DEFAULT_GOAL := help
.PHONY: help demo test check lint unit integration long thorough soak accidents kernel faults docs bench size matrix update generate lab lab-down build clean
.PHONY: checks-ready demo-ready lab-possible lab-ready scenarios-ready tests-ready

PYTHON := .venv/bin/python
# Without python3.15 on PATH, tools/environments.py says what to install.
BASE_PYTHON := $(shell command -v python3.15 || echo python3)
CHECKS := $(PYTHON) tools/run_checks.py
# The lab needs root. sudo forgets PATH, which names the tools of .venv.
ROOT := $(if $(filter-out 0,$(shell id -u)),sudo) env PATH="$(CURDIR)/.venv/bin:$$PATH" \
	ANSIBLE_COLLECTIONS_PATH="$(CURDIR)/build" QUORATE_DEBIAN_MIRROR="$$QUORATE_DEBIAN_MIRROR"

help: ## show the targets
	@sed -n 's/^\([a-z-]*\):.*## /  make \1\t/p' Makefile | expand -t 22

demo: demo-ready ## back up a swarm with a database, lose every host, bring both back
	@$(ROOT) build/demo-environment/bin/python tools/demo $(ARGS)

test: tests-ready ## run the quick unit tests and simulations, and backup, restore and key rotation on real hosts; WITH=check adds the steps of "make check"
	@$(CHECKS) test $(WITH)

check: tests-ready ## run the linters, the type checker, ansible-test sanity, the slow unit tests and simulations, and recoveries on real hosts
	@$(CHECKS) check

lint: checks-ready ## run the checks that only read the files
	@$(CHECKS) lint

unit: checks-ready ## run all unit tests, the slow ones too
	@$(CHECKS) units slow-units

integration: scenarios-ready ## run the essential tests on real hosts; ARGS="tests/scenarios -k backup" runs others
	@$(CHECKS) scenarios -- $(ARGS)

long: scenarios-ready ## run the other tests on real hosts, resumable; ARGS="backup keys" runs some shards
	@$(PYTHON) tools/long_tests.py $(ARGS)

thorough: tests-ready ## run the simulations that "make test" and "make check" leave out
	@$(CHECKS) thorough

soak: scenarios-ready ## test the promises with random histories on real hosts, resumable; ARGS="--seeds 1-30"
	@$(ROOT) $(PYTHON) tests/soak $(ARGS)

accidents: scenarios-ready ## stage bad deployments on real hosts, and paste the offered commands; ARGS="--seeds 1-40" or "--ordinary"
	@$(ROOT) $(PYTHON) tests/accidents $(ARGS)

kernel: scenarios-ready ## test the routing mesh, cgroup v2 and NFS on hosts with their own kernel; ARGS="-k restore"
	@$(ROOT) $(PYTHON) -m pytest -p no:cacheprovider tests/kernel $(ARGS)

faults: scenarios-ready ## inject faults at the steps of some operations, for hours, and write docs/development/fault_injection.md; ARGS="--list"
	@$(ROOT) $(PYTHON) tests/faults $(ARGS)

docs: checks-ready ## build the documentation site
	@$(CHECKS) docs

bench: scenarios-ready ## benchmark against shell scripts, for hours; ARGS="downtime fleet" measures some of it
	@$(ROOT) $(PYTHON) benchmarks $(ARGS)
	@$(PYTHON) benchmarks/page.py

size: checks-ready ## count lines, options, and the task files of each operation
	@$(PYTHON) benchmarks/size.py $(ARGS)

matrix: scenarios-ready ## test with every supported version, for hours; ARGS="sdk --only 5.0.3" runs some of it
	@$(PYTHON) tools/run_matrix.py $(ARGS)

generate: checks-ready ## regenerate role defaults, option classes and tables from argument_specs.yml
	@$(PYTHON) tools/generate.py

update: checks-ready ## take the newest versions of all tools that the ranges in tools/requirements allow
	@$(PYTHON) tools/environments.py update

lab: lab-ready ## bring up three managers and a worker to play with
	@$(ROOT) tests/lab/lab up --managers 3 --workers 1
	@$(ROOT) tests/lab/lab inventory > build/inventory
	@echo
	@echo 'The inventory of the lab is $(CURDIR)/build/inventory. Next, as root:'
	@echo '  tests/lab/lab status'
	@echo '  tests/lab/lab ssh m1 docker node ls'
	@echo '  ANSIBLE_COLLECTIONS_PATH=build .venv/bin/ansible-playbook -i build/inventory quorate.swarm.backup'
	@echo '  make lab-down'

lab-down: ## take the hosts of "make lab" down, leaving nothing behind
	@$(ROOT) tests/lab/lab down
	@rm -f build/inventory

build: checks-ready ## build the tarball of the collection
	@$(CHECKS) build

clean: ## remove everything that the other targets made in this directory
	rm -rf .venv build .ansible .mypy_cache .pytest_cache .ruff_cache

checks-ready:
	@tools/setup --optional tools/packages.txt
	@$(BASE_PYTHON) tools/environments.py

# Without a lab, the tests that need one are skipped. QUORATE_STRICT forbids that.
tests-ready: $(if $(QUORATE_STRICT),lab-possible)
	@if tests/lab/can-start 2>/dev/null; then target=scenarios-ready; else target=checks-ready; fi; \
		$(MAKE) --no-print-directory $$target

lab-possible:
	@tests/lab/can-start

lab-ready: lab-possible checks-ready
	@tools/setup tests/lab/packages.txt
	@$(PYTHON) tools/stage.py >/dev/null

scenarios-ready: lab-ready
	@tools/setup tests/scenarios/packages.txt
	@tools/unpack prometheus prometheus promtool

demo-ready: lab-possible
	@tools/setup tools/demo/packages.txt tests/lab/packages.txt
	@$(BASE_PYTHON) tools/environments.py demo
	@$(BASE_PYTHON) tools/stage.py >/dev/null
