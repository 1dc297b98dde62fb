---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

name: Weekly

on:
  schedule:
    - cron: "23 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  locked:
    uses: $/.github/workflows/test.yml

  newest:
    uses: $/.github/workflows/test.yml
    with:
      newest: true

  long:
    uses: $/.github/workflows/long.yml

  tell:
    needs: [locked, newest, long]
    if: failure()
    runs-on: ubuntu-24.04
    permissions:
      issues: write
    steps:
      - name: Open an issue, unless there is one
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          TITLE: The weekly tests fail
          BODY: >-
            See ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}.
            Jobs of "newest" take the newest versions of all tools, as "make update" does.
        run: |
          gh issue list --search "in:title \"$TITLE\"" --json url --jq '.[].url' | grep . ||
            gh issue create --title "$TITLE" --body "$BODY"
