---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

name: Test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      newest:
        description: Take the newest versions of all tools, not the locked ones
        type: boolean
        default: false

permissions:
  contents: read

env:
  # A missing lab, program or Python is a failure, not a reason to skip tests.
  QUORATE_STRICT: "1"

jobs:
  # "make test" and "make check" are one job, because the coverage floors need the tests of both.
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          # The oldest of a managed node, and that of the controller.
          python-version: |
            3.9
            3.15
      - if: inputs.newest
        run: make update
      - run: .ci/run

  # Every playbook with a process for each task, the slow unit tests on Python 3.9, and each Docker SDK.
  versions:
    strategy:
      fail-fast: false
      matrix:
        group: [core, python, sdk]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: |
            3.9
            3.15
      - if: inputs.newest
        run: make update
      - run: make matrix ARGS="${{ matrix.group }}"
