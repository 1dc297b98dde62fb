---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

name: Long

on:
  workflow_call:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard:
          - lab
          - backup
          - copies
          - integration
          - data-backup
          - data-restore
          - privacy
          - upgrade
          - images
          - data-size
          - data-move
          - profiles
          - ordinary
          - databases
          - restore
          - addresses
          - quorum
          - repair
          - history
          - keys
          - nodes
          - maintenance
          - health
          - applications
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # some tests read an earlier release
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      - name: Provide micromamba, which installs the servers of some tests
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix ~/mamba micromamba
          sudo install ~/mamba/bin/micromamba /usr/local/bin/
      - run: make long ARGS="${{ matrix.shard }}"

  thorough:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      - run: make thorough
        env:
          QUORATE_STRICT: "1"

  soak:
    strategy:
      fail-fast: false
      matrix:
        seeds:
          - 1-10
          - 11-20
          - 21-30
          - 31-41
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version-file: .python-version
      - run: make soak ARGS="--seeds ${{ matrix.seeds }} --length 4"
