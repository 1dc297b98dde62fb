# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The libraries and programs that a host needs, and one error that names all that it lacks.

Import this file before any of the libraries: it activates the private environment that may contain them.
"""

from __future__ import annotations

import dataclasses
import os
import re
import shutil
import typing as t

from ... import say
from ...errors import MissingLibrary
from ...redaction import redacted
from . import private_environment
from .library_probe import MISSING, library_problems

private_environment.activate()


@dataclasses.dataclass(frozen=True)
class Requirement:
    """A library or program, with its package for each installer."""

    title: str
    apt: str
    dnf: str
    pip: str = ""

    @property
    def package(self) -> str:
        """The name of the requirement's package in this host's distribution."""
        return self.apt if shutil.which("apt-get") else self.dnf


LIBRARIES = {
    "docker": Requirement("the Docker SDK for Python", "python3-docker", "python3-docker", "docker>=7.1,<8"),
    "cryptography": Requirement("cryptography", "python3-cryptography", "python3-cryptography", "cryptography>=38,<51"),
    "nacl": Requirement("PyNaCl", "python3-nacl", "python3-pynacl", "pynacl>=1.5,<2"),
    "crc32c": Requirement("crc32c", "python3-crc32c", "python3-crc32c", "crc32c>=2.3,<3"),
}
#: Only the check of service names needs it, so its absence never fails a run.
DNSPYTHON = Requirement("dnspython", "python3-dnspython", "python3-dns", "dnspython>=2.1,<3")
PROGRAMS = {
    "flock": Requirement("flock", "util-linux", "util-linux"),
    "ionice": Requirement("ionice", "util-linux", "util-linux"),
    "ip": Requirement("ip", "iproute2", "iproute"),
    "mount": Requirement("mount", "mount", "util-linux"),
    "sed": Requirement("sed", "sed", "sed"),
    "timeout": Requirement("timeout", "coreutils", "coreutils"),
    "unshare": Requirement("unshare", "util-linux", "util-linux"),
}
OPTIONAL_PROGRAMS = {name: Requirement(name, name, name) for name in ("age", "restic", "rsync", "zstd")}
REQUIREMENTS = {**LIBRARIES, **PROGRAMS, **OPTIONAL_PROGRAMS}
#: The first restic that opens a repository of format 2. Debian 11 packages 0.11.
OLDEST_RESTIC = (0, 14)
RESTIC_REMEDY = (
    "Install restic 0.14 or newer from the distribution's backports, or put the official binary from https://restic.net/ "
    "in /usr/local/bin. On a node, quorate.swarm.prepare does that if you add "
    + say.options({"prepare_restic": "official"})
)
LOCAL_DIRECTORIES = ("/usr/local/sbin", "/usr/local/bin")
_SYSTEM_DIRECTORIES = ("/usr/sbin", "/usr/bin", "/sbin", "/bin")


def search_path() -> str:
    """Return PATH with the directories that sudo's secure_path may omit.

    Directories that non-root users can write are not added.
    """
    given = os.environ.get("PATH", os.defpath).split(os.pathsep)
    system = next((number for number, directory in enumerate(given) if directory in _SYSTEM_DIRECTORIES), len(given))
    local = [
        directory for directory in LOCAL_DIRECTORIES if directory not in given and _is_writable_only_by_root(directory)
    ]
    return os.pathsep.join(dict.fromkeys([*given[:system], *local, *given[system:], "/usr/sbin", "/sbin"]))


def _is_writable_only_by_root(directory: str) -> bool:
    try:
        statuses = [os.stat(directory), os.stat(os.path.dirname(directory))]
    except OSError:
        return False
    return all(status.st_uid == 0 and not status.st_mode & 0o022 for status in statuses)


def find_program(name: str) -> str | None:
    """Return the path of a program, also where PATH lacks the administrator's directories."""
    return shutil.which(name, path=search_path())


def program_problems(optional: t.Iterable[str] = ()) -> dict[str, str]:
    """Return the problem of each required or listed optional program that is missing or unsupported, by name."""
    problems = {}
    for name in (*PROGRAMS, *optional):
        path = find_program(name)
        if path is None:
            problems[name] = MISSING
        elif os.path.basename(os.path.realpath(path)) == "busybox":
            problems[name] = "is the BusyBox version, which is not supported"
    return problems


def restic_version(printed: str) -> tuple[int, ...]:
    """Return the version in what `restic version` has printed. Empty if there is none."""
    found = re.search(r"^restic (\d+)\.(\d+)\.(\d+)", printed, re.MULTILINE)
    return tuple(map(int, found.groups())) if found else ()


def restic_problem(printed: str) -> str:
    """Say why a restic is unusable, given the output of `restic version`; empty if it is usable."""
    version = restic_version(printed)
    if not version:
        return say.text("is broken (restic version printed: {})", say.quoted(redacted(printed)) or "nothing")
    if version < OLDEST_RESTIC:
        return f"is too old ({'.'.join(map(str, version))}; 0.14 or newer is required)"
    return ""


def described(problems: t.Mapping[str, str]) -> list[str]:
    """Describe each problem in one phrase, such as `PyNaCl is not installed`."""
    return [f"{REQUIREMENTS[name].title} " + problem for name, problem in problems.items()]


def missing_requirement(attempted: str, name: str, problem: str = MISSING) -> MissingLibrary:
    """Build the error for one of REQUIREMENTS that has just failed. It also names everything else that this host lacks."""
    problems = {name: problem, **library_problems(), **program_problems()}
    packages = ", ".join(dict.fromkeys(REQUIREMENTS[requirement].package for requirement in problems))
    verb = "Install" if set(problems.values()) == {MISSING} else "Install working versions of"
    remedy = f"{verb} {packages} by running the playbook quorate.swarm.prepare"
    return MissingLibrary(attempted, say.join("; ", described(problems)), remedy, requirements=list(problems))
