# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Report how long mariadb-backup has blocked writes. It keeps its locks while it waits for the reader of its stream.

# The seconds since 1970 of a line such as "[00] 2026-01-31 02:03:04 All tables unlocked".
time_of() {
    date -d "$(printf '%s\n' "$1" | cut -d ' ' -f 2,3)" +%s
}

# Pass on the log. Its own times count, because a stalled stream also delays the reading of the log.
# Writes wait from the stage FLUSH (sql/backup.cc). Versions before 10.11.8 and 11.4.2 log no stages, and take all locks at once.
report_lock_time() {
    acquiring='' flushing='' unlocked=''
    while read -r line || [ -n "$line" ]; do
        printf '%s\n' "$line"
        case $line in
            *' Acquiring BACKUP LOCKS...') acquiring=$line ;;
            *' BACKUP STAGE FLUSH') flushing=${flushing:-$line} ;;
            *' All tables unlocked') unlocked=$line ;;
        esac
    done
    locked=${flushing:-$acquiring}
    if [ -n "$locked" ] && [ -n "$unlocked" ] && began=$(time_of "$locked") && ended=$(time_of "$unlocked"); then
        echo "quorate.swarm blocked writes: $((ended - began)) s. MariaDB blocks writes to all MyISAM and other \
non-transactional tables while it sends them. Convert the large ones with ALTER TABLE ... ENGINE=InnoDB. Or: $use_pause"
    fi
}

# with_lock_time COMMAND...
with_lock_time() {
    { { "$@" 2>&1 >&3 3>&- && touch "$work/streamed"; } | report_lock_time >&2; } 3>&1
    [ -e "$work/streamed" ] || exit 1
}
