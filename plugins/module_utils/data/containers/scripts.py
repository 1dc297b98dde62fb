# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shell code around the users' scripts in containers, and the reports that it gives.

It needs only a POSIX shell, writes no file, and works for any user. It uses cat, dd, sleep, tee and wc where they exist.
"""

from __future__ import annotations

import re
import secrets
import typing as t

#: Seconds that the wrapper of a dump needs at most to end its processes.
ENDING_TIME = 10

#: Defines `run`, which runs the script so that a failure inside a pipeline counts. See _without_pipelines().
_RUN = r"""
options='set -e; set -o pipefail'
if (set -o pipefail) 2>/dev/null; then
    shell=sh
elif [ -z "$QUORATE_SWARM_PROBE" ]; then
    shell=sh options='set -e'
elif command -v bash >/dev/null 2>&1; then
    shell=bash options="shopt -s xpg_echo inherit_errexit 2>/dev/null; $options" # both as in dash
elif busybox sh -c "$options" 2>/dev/null; then
    shell='busybox sh'
elif printf '%s\n' "$QUORATE_SWARM_PROBE" | sh -n 2>/dev/null; then
    shell=sh options='set -e'
else
    printf '%s\n' "$QUORATE_SWARM_SCRIPT" | sh -n || exit
    echo 'the command has a pipeline, in which a failure would go unnoticed: sh has no pipefail, and there is no bash.' \
        'Add bash to the image, or use a temporary file instead of the pipeline' >&2
    exit 2
fi
run() { $shell -c "$options"'; eval "$QUORATE_SWARM_SCRIPT"'; }
"""

#: Defines `end_script`, because the engine cannot end an exec. The script's processes are those in our session, those
#: with QUORATE_SWARM_DUMP, and their descendants. Children go first, so that their parents collect them: PostgreSQL as
#: process 1 takes a killed orphan for a crashed backend, and restarts.
_END = r"""
is_marked() {
    while IFS= read -r text || [ -n "$text" ]; do
        case $text in *"QUORATE_SWARM_DUMP=$QUORATE_SWARM_RUN"*) return 0 ;; esac
    done <"/proc/$1/environ"
    return 1
}
find_members() {
    known=$members members=' ' parents=' '
    for entry in /proc/[0-9]*; do
        pid=${entry#/proc/}
        case $pid in "$$" | "$watcher") continue ;; esac
        read -r text <"$entry/stat" || continue
        set -f; set -- ${text##*) }; set +f # state, parent, group, session
        [ "$1" != Z ] || continue
        case "$known$members" in
            *" $pid "* | *" $2 "*) ;;
            *) [ "$4" = $$ ] || is_marked "$pid" || continue ;;
        esac
        members="$members$pid " parents="$parents$2 "
    done
}
end_script() {
    read -r watcher text </proc/self/stat
    members=' '
    for round in TERM TERM TERM KILL KILL KILL ALL ALL; do
        find_members
        [ "$members" != ' ' ] || break
        for pid in $members; do
            case "$round$parents" in
                ALL*) kill -s KILL "$pid" ;;
                *" $pid "*) ;;
                *) kill -s "$round" "$pid" ;;
            esac
        done
        sleep 0.5 || sleep 1
    done
}
"""

#: The fastest way to copy a stream and count it. The dd of some builds of BusyBox reports only records.
_COUNT = r"""
has() { command -v "$1" >/dev/null 2>&1; }
dd_counts() {
    case $(LC_ALL=C dd bs=65536 </dev/null 2>&1) in *'0 bytes'*) return 0 ;; esac
    return 1
}
counting_copy() { LC_ALL=C dd bs=65536 2>&4; }
"""

#: Two seconds after an exec has ended, the engine drops its unread output and reports success (moby daemon/monitor.go).
#: So the output ends with a trailer, and a watcher keeps the exec alive until the reader has confirmed that with a line.
#: An input that ends without the line means that the reader has given up, or was killed.
#: The copy waits for background processes of the script that still write.
_DUMP = r"""
exec 3>&1 4<&0 </dev/null
{ read -r text || end_script; } <&4 >/dev/null 2>&1 3>&- 4<&- &
exec 4<&-
export QUORATE_SWARM_DUMP="$QUORATE_SWARM_RUN"
if dd_counts; then copy=counting_copy; elif has cat; then copy=cat; else copy=; fi
if [ -n "$copy" ]; then
    report=$({ { run 3>&- 4>&-; echo "status $?" >&4; } | $copy >&3 || echo 'status 1' >&4; } 4>&1)
else
    run 3>&-
    report="status $?"
fi
trap '' PIPE
set -f
echo "<end of $QUORATE_SWARM_RUN>" $report
wait
"""
#: Bytes of a trailer at most.
_LONGEST_TRAILER = 1024

#: Counts the bytes that arrive in the container, and those that the script leaves unread.
_RESTORE = r"""
if dd_counts; then
    rest() { counting_copy 4>&1 >/dev/null; }
elif has tee && has wc && [ -e /dev/fd/0 ]; then
    counting_copy() { { tee /dev/fd/3 | echo "$(wc -c) bytes" >&4; } 3>&1; }
    rest() { echo "$(wc -c) bytes"; }
else
    run || exit
    echo "<input of $QUORATE_SWARM_RUN>"
    exit
fi
exec 5>&1
report=$({ counting_copy | { run >&5 4>&- 5>&- || exit; echo "unread $(rest)"; }; } 4>&1) || exit
set -f
echo "<input of $QUORATE_SWARM_RUN>" $report
"""


class Script:
    """One run of a user's script. The `_arguments` are those of sh.

    Attributes:
        variables: What the wrappers need. The script is among them, so that it is in the arguments of no process.
    """

    dump_arguments = ("-c", _RUN + _COUNT + _END + _DUMP)
    restore_arguments = ("-c", _RUN + _COUNT + _RESTORE)
    check_arguments = ("-c", _RUN + "run")

    def __init__(self, text: str) -> None:
        self._run = secrets.token_hex(16)
        probe = _without_pipelines(text)
        self.variables = {
            "QUORATE_SWARM_SCRIPT": text,
            "QUORATE_SWARM_PROBE": probe if probe != text else "",
            "QUORATE_SWARM_RUN": self._run,
        }
        #: The exit status in the trailer of a dump; None until that has been read.
        self.status: int | None = None
        #: Why the output of a dump is not whole; empty once it has proved to be.
        self.loss = "its output broke off before the end"

    def dumped(self, chunks: t.Iterable[bytes], confirm: t.Callable[[bool], None]) -> t.Iterator[bytes]:
        """Yield the output of a dump without its trailer. Calls `confirm` at the trailer, with whether it succeeded."""
        marker = f"<end of {self._run}>".encode()
        held = b""
        size = 0
        chunks = iter(chunks)
        for chunk in chunks:
            held += chunk
            position = held.find(marker)
            if position >= 0 and b"\n" in held[position:]:
                report, dummy, surplus = held[position:].decode(errors="replace").partition("\n")
                statuses = [int(status) for status in re.findall(r"status (\d+)", report)] or [1]
                self.status = next(filter(None, statuses), 0)
                confirm(self.status == 0)
                self.loss = _loss(_bytes_in(report), size + position, len(surplus) + sum(map(len, chunks)))
                if position:
                    yield held[:position]
                return
            if len(held) > _LONGEST_TRAILER:
                ready = held[:-_LONGEST_TRAILER]
                held = held[-_LONGEST_TRAILER:]
                size += len(ready)
                yield ready

    def input_problem(self, messages: str, *, size: int, padding: int) -> str:
        """Say why a restore script cannot have read `size` bytes; empty if it has. It may skip `padding` bytes at the end."""
        report = re.search(rf"<input of {self._run}>(.*)", messages)
        if not report:
            return "its container did not report that it has finished"
        if not report[1]:  # the image has no tools to count with
            return ""
        before, dummy, after = report[1].partition("unread")
        received = _bytes_in(before)
        unread = _bytes_in(after)
        if received != size or unread is None:
            return f"its container received {received or 0} of {size} bytes"
        if unread > padding or 0 < unread == size:
            return f"it did not read all of its input, only {size - unread} of {size} bytes"
        return ""


def _bytes_in(report: str) -> int | None:
    count = re.search(r"(\d+) byte", report)
    return int(count[1]) if count else None


def _loss(counted: int | None, received: int, surplus: int) -> str:
    """Describe any loss of bytes in a dump. If the container reports no byte count, the trailer's position is used."""
    if counted not in (None, received):
        return f"it wrote {counted} bytes, but {received} arrived"
    return "a background process wrote after the command had ended" if surplus else ""


def _without_pipelines(script: str) -> str:
    """Turn each pipeline of a script into a syntax error, so that the shell's own parser finds them.

    `|fi|` is as valid as `|` in quotes, comments, here-documents, expansions and the patterns of `case`.
    """
    return re.sub(r"(?s)\\.|\|\||>\||(\|)", lambda match: "|fi|" if match[1] else match[0], script)
