---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

namespace: quorate
name: swarm
version: 2.0.0
readme: README.md
authors:
  - the quorate.swarm contributors
description: Keeps Docker Swarm managers healthy, backed up and recoverable.
license:
  - GPL-3.0-or-later
tags:
  - infrastructure
  - cloud
  - docker
  - swarm
  - cluster
  - quorum
  - backup
  - restore
dependencies: {}
# The collection is installed from a checkout or a tarball. To publish it on Galaxy, add the key repository.

# Everything that only serves the development of the collection. The build takes untracked files too, so what tools
# leave behind is named as well. tests/config.yml, tests/unit and tests/sanity stay in: ansible-test reads them when it
# is run on an installed copy.
build_ignore:
  - .ansible
  - .ci
  - .git
  - .git-blame-ignore-revs
  - .gitattributes
  - .gitignore
  - .github
  - .hypothesis
  - .mypy_cache
  - .pytest_cache
  - .python-version
  - .ruff_cache
  - .venv
  - .yamllint
  - Makefile
  - benchmarks/*.cfg
  - benchmarks/*.py
  - benchmarks/results
  - build
  - changelogs/.plugin-cache.yaml
  - changelogs/fragments
  - collections
  - conftest.py
  - docs/site
  - extensions
  - inventory
  - pyproject.toml
  - tests/accidents
  - tests/faults
  - tests/interface
  - tests/kernel
  - tests/lab
  - tests/output
  - tests/plans
  - tests/playbooks
  - tests/scenarios
  - tests/results
  - tests/soak
  - tests/tooling
  - tools
