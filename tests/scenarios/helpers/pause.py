# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Shell scripts that make a pause catch a starting `docker exec`, on a host whose only container mounts the volume app.

START_AN_EXEC wraps systemd-run, and SLOW_START wraps runc (see `data.wrapped`).
"""

from __future__ import annotations

DATA = "/var/lib/docker/volumes/app/_data"
#: The dead man's switch is armed just before the pause.
START_AN_EXEC = f"""
docker exec "$(docker ps --quiet)" touch /data/executed > /dev/null 2>&1 &
until [ -e {DATA}/starting ]; do sleep 0.1; done
"""
#: The start of the exec needs the container to run once more after the pause.
SLOW_START = f"""
for id; do :; done
case " $* " in
*" exec "*) $real "$1" "$2" exec "$id" sh -c 'touch /data/starting; until [ -e /data/paused ]; do sleep 0.1; done';;
*" pause "*) $real "$@"; touch {DATA}/paused; while [ -e /run/hold ]; do sleep 0.1; done; exit;;
esac
"""
TICKING = "while :; do echo >> /data/ticks; sleep 0.05; done"
