# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=sh disable=SC2034,SC2086,SC2154
#
# Write the records of a dump. docs/reference/recovery_point_format.md describes the format.

# Print paths as patterns for tar that match only themselves.
literally() {
    printf '.%s\n' "$@" | sed 's/[][*?\\]/\\&/g; s/ $/[ ]/'
}

# Keep these paths out of all later archives.
leave_out() {
    [ $# = 0 ] || literally "$@" >>"$work/excluded"
}

# leave_out_of DIRECTORY PATTERN...
leave_out_of() {
    prefix=$(literally "$1")
    shift
    for pattern; do
        printf '%s/%s\n' "$prefix" "$pattern"
    done >>"$work/excluded"
}

# Print a tar archive of absolute paths.
archive() {
    for member; do
        [ -e "$member" ] || [ -L "$member" ] || { echo "Cannot access $member." >&2 && return 1; }
    done
    members=$(printf '.%s\n' "$@")
    if tar --version 2>/dev/null | grep GNU >/dev/null; then
        # Status 1 says that a file changed or vanished while it was read.
        tar -cf - --numeric-owner --no-wildcards-match-slash -X "$work/excluded" -C / $members || [ $? = 1 ]
    elif ! tar -cf - --numeric-owner -X "$work/excluded" -C / $members 2>"$work/errors"; then
        # busybox has one status for all errors. Its last message says that it has finished the archive.
        grep 'error exit delayed' "$work/errors" >/dev/null || { cat "$work/errors" >&2 && return 1; }
        ! grep -v -e 'No such file or directory$' -e 'socket ignored$' -e 'error exit delayed' "$work/errors" >&2
    fi
}

# A record with an archive of these paths. It is cut into chunks, so that another record can follow.
send_files() {
    [ $# != 0 ] || return 0
    rm -f "$work/archived"
    echo files
    { if archive "$@"; then touch "$work/archived"; fi; } | while :; do
        dd of="$work/chunk" bs=1048576 count=8 iflag=fullblock status=none
        size=$(stat -c %s "$work/chunk")
        echo "$size"
        [ "$size" != 0 ] || break
        cat "$work/chunk"
    done
    [ -e "$work/archived" ] || fail "$unreadable"
}

# Print the first of these variables that is set. An entrypoint reads NAME_FILE, but docker exec does not see the result.
setting() {
    for name; do
        eval "value=\${$name:-} file=\${${name}_FILE:-}"
        if [ -n "$value" ]; then
            printf '%s\n' "$value"
            return
        elif [ -n "$file" ]; then
            cat "$file"
            return
        fi
    done
}

use_pause="Set the label quorate.swarm.backup.method to pause."
other_images="Other images, such as Bitnami's or linuxserver's, are not supported: remove the recipe to copy the files in a pause."
unreadable="Could not archive the files beside the database. Make them readable for the service's user. Or: $use_pause"
require_programs tar dd find
# Debian builds busybox without that option; Alpine has it.
{ tar --help 2>&1 || true; } | grep -e -X >/dev/null || fail "The image's tar lacks the option -X. Add GNU tar. Or: $use_pause"
leave_out "$work" $other_mounts

# The targets that are not archived as part of another.
outer_targets=
for target in $targets; do
    if ! is_covered "${target%/*}"; then
        outer_targets=$outer_targets$target$newline
    fi
    for mount in $other_mounts; do
        ! is_within "$target" "$mount" || fail "The mount $target is inside $mount, which is not dumped. $use_pause"
    done
    # It is the file system's, and only root can read it.
    [ -r "$target/lost+found" ] || leave_out "$target/lost+found"
done
