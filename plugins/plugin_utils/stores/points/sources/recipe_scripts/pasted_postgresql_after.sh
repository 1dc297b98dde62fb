# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# After a restore command that extracts a base backup.

[ -z "${PGDATA:-}" ] || [ -s "$PGDATA/global/pg_control" ] ||
    fail "The restore command left no database in the service's PGDATA ($PGDATA), so the service would start a new one."
