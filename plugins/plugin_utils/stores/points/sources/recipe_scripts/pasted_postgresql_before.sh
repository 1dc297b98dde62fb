# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Before a restore command that extracts a base backup into PGDATA, and expects that directory to exist.

[ -n "${PGDATA:-}" ] || exit 0
require_covered "$PGDATA" "The service's PGDATA" \
    "The dump cannot be restored where the service reads it. Correct the mount of the service, or its PGDATA."
if [ "$creates_pgdata" = false ] && [ ! -d "$PGDATA" ]; then
    (umask 022 && mkdir -p "$PGDATA")
    chmod 700 "$PGDATA"
    [ "$(id -u)" != 0 ] || chown postgres:postgres "$PGDATA" || true
fi
