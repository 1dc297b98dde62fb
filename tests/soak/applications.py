# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The shell scripts that tasks run. Their loops use built-in commands, because all hosts share a few processors."""

from __future__ import annotations

from soak.records import PORT, SUFFIX

#: How an application treats its files. One that deletes also appends, and keeps a spool with only its newest item.
APPENDS, OVERWRITES, DELETES, READS = "appends", "overwrites", "deletes", "reads"
#: Size of the page that SERVER serves: several full-size packets.
PAGE_SIZE = 20000
#: The content of the files that no recovery point may have.
EXCLUDED = "excluded-from-backups"
#: A writer crashes while a mount has this file.
CORRUPT = "corrupt"
#: A dump fails while its container has this file.
DUMP_LOCK = "/dev/shm/locked"

IDLE = "trap 'exit 0' TERM; sleep 1d & wait"
SERVER = f"head -c {PAGE_SIZE} /dev/zero > /tmp/page; httpd -h /tmp; {IDLE}"
CRASH = "exit 1"
FILL_EXCLUDED = f"mkdir -p /data/cache /data/a/b; echo {EXCLUDED} | tee /data/cache/page /data/a/b/upload.tmp\n"
RESTORE = """tr -d '\\000' | awk -F: '{print substr($0, length($1) + 2) > ("/data/" $1)}'"""

# Each write first reads what is new in the file: during a start-first update, two tasks take turns.
# If the new task has replaced a deleted file, the old one stops, because its numbers would leave a gap.
# The host name of a container is the beginning of its ID.
_APPEND = """
    [ -n "$number" ] || { number=0; : >> $file; exec 4< $file; }
    [ $file -ef /proc/self/fd/4 ] || return
    while read -r _ _ last _ <&4; do number=$last; done
    number=$((number + 1))
    echo "record $stream $number $HOSTNAME" >> $file"""
_OVERWRITE = """
    [ -e $file ] || printf '\\n%2000s' '' > $file
    read -r _ _ turns < $file
    number=$((${turns##*:} + 1))
    turns=${turns:+ $turns}
    echo "state $stream${turns% $HOSTNAME:$((number - 1))} $HOSTNAME:$number" 1<> $file"""
_SPOOL = """ &&
    : > $file.$((number / 4)) && { old=$file.$((number / 4 - 1)); [ ! -e $old ] || rm -f $old; }"""
_WRITES = {APPENDS: _APPEND, OVERWRITES: _OVERWRITE, DELETES: _APPEND + _SPOOL, READS: "\n    false"}


def _write(behaviour: str) -> str:
    """A task whose file was deleted writes no more, because it would repeat its records."""
    return f"""
write() {{
    file=$1/$SERVICE{SUFFIX} stream=$SERVICE.$SLOT:$1
    [ -z "$number" ] || [ -e $file ] || return{_WRITES[behaviour]} &&
    echo "record $stream $number $HOSTNAME"
}}"""


def writer(behaviour: str) -> str:
    """Writes a record a second to each mount. It renews its connection to the ledger, because addresses change."""
    return f"""{_write(behaviour)}
trap 'exit 0' TERM
trap 'exit 1' USR1
mkfifo /dev/shm/silent
for mount in $MOUNTS; do
    {{ until [ -e $mount/{CORRUPT} ]; do write $mount; read -t 1 <> /dev/shm/silent; done; kill -USR1 $$; }} &
done | while :; do timeout 30 nc $LEDGER {PORT}; sleep 1; done &
wait
"""


def job(behaviour: str) -> str:
    """Writes one record to each mount, reports its run, and ends when the ledger closes the connection."""
    return f"""{_write(behaviour)}
{{ for mount in $MOUNTS; do (write $mount); done; echo "run $SERVICE $SLOT $HOSTNAME"; }} | nc $LEDGER {PORT}
exit 0
"""


def dump(size: str) -> str:
    """A dump of *size* bytes and the records, which come last so that a short dump loses them."""
    return f"[ ! -e {DUMP_LOCK} ]; head -c {size} /dev/zero; cd /data; grep -H . *{SUFFIX}"
