# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Read the records of a dump. The shell's read and dd take no more from a pipe than they are asked for.

cut_off="The dump ends early. Choose another recovery point."

# Read a line into the variable of this name.
receive() {
    read -r "${1?}" || fail "$cut_off"
}

# receive_header RECIPE
receive_header() {
    receive header
    [ "$header" = "quorate.swarm $1 1" ] ||
        fail "The dump was not made by the recipe $1. Set restore in swarm_data_services."
}

# Copy this number of bytes.
receive_bytes() {
    if [ "$1" -ge 1048576 ]; then
        dd bs=1048576 count=$(($1 / 1048576)) iflag=fullblock status=none
    fi
    if [ $(($1 % 1048576)) != 0 ]; then
        dd bs=$(($1 % 1048576)) count=1 iflag=fullblock status=none
    fi
}

# extract DIRECTORY
extract() {
    tar -xpf - --numeric-owner -C "$1"
}

# Extract the records of send_files, and read the name of the next record into the variable record.
receive_files() {
    receive record
    while [ "$record" = files ]; do
        rm -f "$work/received"
        while :; do
            receive size
            if [ "$size" = 0 ]; then
                touch "$work/received"
                break
            fi
            receive_bytes "$size"
        done | { extract / && cat >/dev/null; } || fail "Could not extract the files beside the database."
        [ -e "$work/received" ] || fail "$cut_off"
        receive record
    done
}

require_record() {
    [ "$record" = "$1" ] || fail "The dump is damaged: it lacks the record $1. Choose another recovery point."
}

# move_into SOURCE DIRECTORY: move all entries, also into the subdirectories that exist, and remove SOURCE.
move_into() {
    entries=$(ls -A "$1")
    for entry in $entries; do
        if [ -d "$2/$entry" ]; then
            # shellcheck disable=SC2016
            find "$1/$entry" -mindepth 1 -maxdepth 1 -exec sh -c 'mv -f "$@" "$0"' "$2/$entry" {} +
            rmdir "$1/$entry"
        else
            mv -f "$1/$entry" "$2"
        fi
    done
    rmdir "$1"
}
