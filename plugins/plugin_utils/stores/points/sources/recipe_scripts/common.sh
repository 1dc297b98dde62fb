# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# The start of every script of a recipe. The scripts run in dash, bash and busybox sh, with GNU or busybox tools.
# Lists have one path on each line, and are expanded without quotes: words end only at newlines, and are not patterns.

set -ef
newline='
'
IFS=$newline

# mariadb-backup opens every table, and does not raise its soft limit, which is 1024 since Engine 29.
# shellcheck disable=SC3045
ulimit -n "$(ulimit -Hn)" 2>/dev/null || true

fail() {
    printf '%s\n' "$1" >&2
    exit 1
}

# Tell the user what a check that passes has not covered.
limited() {
    printf 'quorate.swarm limited check: %s\n' "$1"
}

has() {
    command -v "$1" >/dev/null
}

require_programs() {
    for program; do
        has "$program" || fail "The image lacks the program $program, which the recipe needs."
    done
}

# is_within PATH DIRECTORY
is_within() {
    case $1/ in "$2"/*) return 0 ;; esac
    return 1
}

# Whether a path without symbolic links is on one of the mounts that this script stands for.
is_covered() {
    holder=
    for mount in $targets $other_mounts; do
        if is_within "$1" "$mount" && is_within "$mount" "$holder"; then
            holder=$mount
        fi
    done
    for mount in $targets; do
        [ "$mount" != "$holder" ] || return 0
    done
    return 1
}

# require_covered PATH DESCRIPTION REMEDY
require_covered() {
    is_covered "$(readlink -f "$1" || printf %s "$1")" ||
        fail "$2 ($1) is not on the mounts that are backed up ($(printf %s "$targets" | tr '\n' ' ')). $3"
}

# as_user USER COMMAND...: only root changes its user.
as_user() {
    if [ "$(id -u)" = 0 ]; then
        for program in gosu su-exec; do
            if has "$program"; then
                "$program" "$@"
                return
            fi
        done
    fi
    shift
    "$@"
}

targets=
for target in $QUORATE_SWARM_TARGETS; do
    [ -d "$target" ] || fail "The mount $target is not a directory. Leave it out with the setting dumped."
    targets=${targets:+$targets$newline}$(readlink -f "$target")
done
[ -n "$targets" ] || fail "The recipe was given no mount."

# What is mounted inside the targets belongs to other data. The mount table has octal escapes, as in \040.
mount_table=$(cut -d ' ' -f 5 /proc/self/mountinfo | sed 's/\\/\\0/g')
other_mounts=
for mount in $(printf '%b\n' "$mount_table"); do
    case $newline$targets$newline in *"$newline$mount$newline"*) continue ;; esac
    for target in $targets; do
        if is_within "$mount" "$target"; then
            other_mounts=$other_mounts$mount$newline
        fi
    done
done

# A container with a read-only root file system still has /dev/shm.
work=$(mktemp -d 2>/dev/null || mktemp -d -p /dev/shm)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT PIPE TERM
