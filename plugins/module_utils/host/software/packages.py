# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Use this host's package manager, apt or dnf: query the engine's packages, and install other packages."""

from __future__ import annotations

import fnmatch
import functools
import os
import re
import shutil
import typing as t
from pathlib import Path

from ... import say
from ...errors import DaemonFailed, Refused
from ...wait import wait_for
from ..daemon import run_checked
from ..runner import Runner

#: Debian's packages leave this file when they want a reboot.
REBOOT_REQUIRED = Path("/run/reboot-required")
#: Where apt keeps the packages that it has fetched.
FETCHED = Path("/var/cache/apt/archives")
#: Seconds to wait for another apt process, such as apt-daily.
LOCK_TIMEOUT = 300
#: Changing one of these packages could restart the engine or its containers.
ENGINE_PACKAGES = ("docker", "docker.io", "docker-ce*", "docker-ee*", "moby-*", "containerd*", "runc")


class PackageManager:
    """Common interface to apt and dnf."""

    #: What is between the name and the version of a package, in its own words.
    between = ""

    def __init__(self, run: Runner) -> None:
        self._run = run
        self.unreached: list[str] = []  #: the servers whose lists refresh() could not download

    @property
    def name(self) -> str:
        """The name of the package manager, which is also the name of its Ansible module."""
        raise NotImplementedError

    def run_command(self, *argv: str, folder: str = "/") -> str:
        """Run a command in a folder, and return its untranslated output."""
        words = ["env", f"--chdir={folder}", "LC_ALL=C", *argv]
        return run_checked(self._run, words, attempted="run the package manager of this host")

    def _try(self, *argv: str) -> tuple[int, str, str]:
        """Run a command that may fail, and return its exit status and its untranslated output."""
        return self._run(["env", "LC_ALL=C", *argv])

    def facts(self) -> dict[str, t.Any]:
        """Collect the facts that swarm_info returns as `packages`. The lists of the package manager are refreshed first."""
        name = self.name_of_engine()
        versions = self.installed()
        installed = versions.get(name, "")
        names = sorted(other for other, version in versions.items() if version == installed)
        self.refresh()
        available = self.available(names) if names else {}

        def release(version: str) -> dict[str, t.Any]:
            with_version = [package for package in names if version == installed or version in available[package]]
            return {
                "version": engine_version(version),
                "packages": [f"{package}{self.between}{version}" for package in with_version],
            }

        return {
            "manager": self.name,
            "names": names,
            "installed": release(installed) if installed else None,
            "available": [release(version) for version in available.get(name, ())],
            "held": self.held(),
            "upgrades": self.upgrades(),
        }

    def refresh(self) -> None:
        """Download the package lists."""
        raise NotImplementedError

    def can_install(self, names: t.Sequence[str]) -> bool:
        """Whether install() would add something, and can provide all these packages without changing ENGINE_PACKAGES."""
        raise NotImplementedError

    def install(self, names: t.Sequence[str]) -> None:
        """Install packages that can_install() has accepted, without their recommendations."""
        raise NotImplementedError

    def name_of_engine(self) -> str:
        """Return the package that dockerd belongs to; empty when there is none."""
        raise NotImplementedError

    def installed(self) -> dict[str, str]:
        """Return the version of each installed package. The epoch is omitted if the package manager does not need it."""
        raise NotImplementedError

    def available(self, names: t.Sequence[str]) -> dict[str, list[str]]:
        """Return the installable versions of packages, starting with the package manager's candidate."""
        raise NotImplementedError

    def held(self) -> list[str]:
        """Return the packages that an administrator keeps from being upgraded."""
        raise NotImplementedError

    def upgrades(self) -> list[str]:
        """Return the packages that a full upgrade would change."""
        raise NotImplementedError

    def wants_reboot(self) -> bool:
        """Whether an installed update takes effect only after a reboot."""
        raise NotImplementedError

    def unpack(self, packages: t.Sequence[str], folder: Path) -> None:
        """Download packages that are not installed, with their missing dependencies, and extract them into a folder."""
        raise NotImplementedError


class Apt(PackageManager):
    """apt: Debian, Ubuntu and others."""

    name = "apt"
    between = "="
    _INSTALL = ("install", "--no-install-recommends", "--no-upgrade", "--no-remove")

    def _run_when_unlocked(self, *argv: str) -> str:
        """Run an apt command, retrying while another process has a lock. DPkg::Lock::Timeout covers neither lists nor downloads."""
        outputs = []

        def lock_error() -> str:
            try:
                outputs.append(self.run_command(*argv))
            except DaemonFailed as error:
                if "Could not get lock" not in error.cause:
                    raise
                return error.cause
            return ""

        wait_for(
            lock_error,
            lambda error: not error,
            attempted="get the apt lock",
            timeout=LOCK_TIMEOUT,
            sleep=2,
            remedy="Run again when the other apt process has ended",
        )
        return outputs[-1]

    def refresh(self) -> None:
        shown = self._run_when_unlocked("apt-get", "--quiet", "update")  # it succeeds despite network errors
        self.unreached = sorted(set(re.findall(r"^Err:\d+ \S+?://(?:\S*@)?([^/\s]+)", shown, re.MULTILINE)))

    def can_install(self, names: t.Sequence[str]) -> bool:
        status, shown, dummy = self._try("apt-get", "--simulate", *self._INSTALL, *names)
        changed = re.findall(r"^(?:Inst|Conf) ([^\s:]+)", shown, re.MULTILINE)
        changes_engine = any(fnmatch.filter(changed, pattern) for pattern in ENGINE_PACKAGES)
        return status == 0 and bool(changed) and not changes_engine

    def install(self, names: t.Sequence[str]) -> None:
        # needrestart's apt hook would restart services that use outdated libraries.
        variables = ("DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1")
        options = ("--quiet", "--yes", "--option=Dpkg::Options::=--force-confold")
        self._run_when_unlocked(*variables, "apt-get", *options, *self._INSTALL, *names)

    def name_of_engine(self) -> str:
        return self._run(["dpkg-query", "--search", "*bin/dockerd"])[1].partition(":")[0]

    def _states(self) -> list[list[str]]:
        """Return the name, version and state of each package, such as `ii`, or `hi` for one on hold."""
        shown = self.run_command("dpkg-query", "--show", "--showformat=${Package} ${Version} ${db:Status-Abbrev}\n")
        return [line.split() for line in shown.splitlines() if len(line.split()) == 3]

    def installed(self) -> dict[str, str]:
        return {name: version for name, version, state in self._states() if state[1] == "i"}

    def held(self) -> list[str]:
        return [name for name, dummy, state in self._states() if state[0] == "h"]

    def available(self, names: t.Sequence[str]) -> dict[str, list[str]]:
        found = {}
        for block in re.split(r"^(?=\S)", self.run_command("apt-cache", "policy", *names), flags=re.MULTILINE)[1:]:
            preferred = re.findall(r"^  Candidate: (\S+)", block, re.MULTILINE)
            versions = re.findall(r"^ (?:   |\*\*\*) (\S+) \d+(?: \(phased .*)?$", block, re.MULTILINE)
            found[block.partition(":")[0]] = list(dict.fromkeys([*preferred, *versions]))
        return found

    def upgrades(self) -> list[str]:
        shown = self.run_command("apt-get", "--simulate", "--with-new-pkgs", "upgrade")
        # A package whose installation has failed only needs to be configured.
        return list(dict.fromkeys(re.findall(r"^(?:Inst|Conf) (\S+)", shown, re.MULTILINE)))

    def wants_reboot(self) -> bool:
        return REBOOT_REQUIRED.exists()

    def unpack(self, packages: t.Sequence[str], folder: Path) -> None:
        shown = self.run_command("apt-get", "--simulate", "install", *packages)
        needed = re.findall(r"^Inst (\S+) (?:\[\S+\] )?\((\S+)", shown, re.MULTILINE)
        for name, version in needed:
            for fetched in FETCHED.glob(f"{name}_{version.replace(':', '%3a')}_*.deb"):
                (folder / fetched.name).symlink_to(fetched)  # apt sees that it is complete
        if needed:  # none where this host has them already
            self.run_command("apt-get", "--quiet", "download", *map("=".join, needed), folder=str(folder))
        for package in folder.glob("*.deb"):
            self.run_command("dpkg-deb", "--extract", str(package), str(folder))


class Dnf(PackageManager):
    """dnf 4: Enterprise Linux 8 to 10, Amazon Linux 2023 and others."""

    name = "dnf"
    between = "-"
    _INSTALL = ("--setopt=install_weak_deps=False", f"--exclude={','.join(ENGINE_PACKAGES)}", "install")
    #: The package name in a line of `versionlock list`.
    _LOCK = r"^([^\s!#]+?)-(?:\d+:\S+|\d[^\s-]*(?:-[^\s-]+)?)$"

    def refresh(self) -> None:
        self.run_command(self.name, "--quiet", "--refresh", "makecache")

    def can_install(self, names: t.Sequence[str]) -> bool:
        dummy, shown, errors = self._try(self.name, "--assumeno", *self._INSTALL, *names)
        return "Operation aborted" in shown + errors  # dnf has resolved a transaction, and was answered with no

    def install(self, names: t.Sequence[str]) -> None:
        self.run_command(self.name, "--quiet", "--assumeyes", *self._INSTALL, *names)

    def name_of_engine(self) -> str:
        status, shown, dummy = self._run(["rpm", "--query", "--file", "/usr/bin/dockerd", "--queryformat=%{NAME}\n"])
        return "" if status else shown.split()[0]

    def installed(self) -> dict[str, str]:
        shown = self.run_command("rpm", "--query", "--all", "--queryformat=%{NAME} %{VERSION}-%{RELEASE}\n")
        return dict(line.split(" ", 1) for line in shown.splitlines())

    def held(self) -> list[str]:
        locks = self._try(self.name, "--quiet", "versionlock", "list")[1]  # fails where the plugin is not installed
        patterns = re.findall(self._LOCK, locks, re.MULTILINE)
        locked = []
        for name in self.installed():
            if any(fnmatch.fnmatch(name, pattern) for pattern in patterns):
                locked.append(name)
        return sorted(locked)

    def available(self, names: t.Sequence[str]) -> dict[str, list[str]]:
        query = ("repoquery", "--available", "--queryformat=%{name} %{version}-%{release}\n")
        shown = set(re.findall(r"^(\S+) (\S+)$", self.run_command(self.name, "--quiet", *query, *names), re.MULTILINE))
        preferred = self._upgrades.items()
        versions = sorted(shown, key=lambda found: (found in preferred, _numbers(found[1])), reverse=True)
        available = {}
        for name in names:
            available[name] = [version for package, version in versions if package == name]
        return available

    @functools.cached_property
    def _upgrades(self) -> dict[str, str]:
        """The version that an upgrade would install, by package. Unlike repoquery, check-update obeys version locks."""
        status, shown, errors = self._try(self.name, "--quiet", "check-update")
        if status not in (0, 100):  # 100: there are upgrades
            cause = f"{self.name} check-update exited with status {status}: " + say.quoted(errors.strip())
            raise DaemonFailed("list the upgrades", cause)
        upgrades = shown.partition("Obsoleting")[0]
        return dict(re.findall(r"^(\S+)\.\w+\s+(?:\d+:)?(\S+-\S+)\s", upgrades, re.MULTILINE))

    def upgrades(self) -> list[str]:
        return sorted(self._upgrades)

    def wants_reboot(self) -> bool:
        dummy, shown, errors = self._try(self.name, "needs-restarting", "--reboothint")
        if "Reboot is required" not in shown and "Reboot should not be necessary" not in shown:
            raise DaemonFailed(
                "find out whether this host needs a reboot",
                f"{self.name} needs-restarting failed: " + say.quoted((errors or shown).strip()),
                "Run: " + say.command("{} install {}", self.name, f"{self.name}-command(needs-restarting)"),
            )
        return "Reboot is required" in shown

    def _download(self, packages: t.Sequence[str], folder: Path) -> None:
        self.run_command(
            self.name, "--quiet", "--assumeyes", "install", "--downloadonly", f"--destdir={folder}", *packages
        )

    def unpack(self, packages: t.Sequence[str], folder: Path) -> None:
        self._download(packages, folder)
        for package in folder.glob("*.rpm"):
            self.run_command("sh", "-c", 'rpm2archive - < "$1" | tar -xzf -', "sh", str(package), folder=str(folder))


class Dnf5(Dnf):
    """dnf 5: Fedora 41 and newer."""

    name = "dnf5"
    _LOCK = r"^Package name: (\S+)"

    def _download(self, packages: t.Sequence[str], folder: Path) -> None:
        self.run_command(self.name, "--quiet", "download", "--resolve", f"--destdir={folder}", *packages)


def package_manager(run: Runner) -> PackageManager:
    """Return the package manager of this host. Raises Refused when it is neither apt nor dnf."""
    if shutil.which("apt-get"):
        return Apt(run)
    dnf = shutil.which("dnf") or shutil.which("dnf5")
    if dnf:
        return Dnf5(run) if os.path.realpath(dnf).endswith("dnf5") else Dnf(run)
    raise Refused("run the package manager of this host", "it is neither apt nor dnf", "Upgrade it with maintain_tasks")


def download_command(manager: str, packages: t.Sequence[str]) -> list[str]:
    """Return the command that downloads packages without installing them; `*` stands for a full upgrade."""
    if manager == "apt":
        what = ["--with-new-pkgs", "upgrade"] if list(packages) == ["*"] else ["install", *packages]
        return ["apt-get", "--yes", "--download-only", "--option=DPkg::Lock::Timeout=60", *what]
    what = ["upgrade"] if list(packages) == ["*"] else ["install", *packages]
    return [manager, "--assumeyes", *what, "--downloadonly"]


def engine_version(version: str) -> str:
    """Extract the engine version from a package version: 28.5.2 in `5:28.5.2-1~debian.12~bookworm`."""
    return re.sub(r"^\d+:|(?<=\d)[^\d.].*", "", version)


def _numbers(version: str) -> list[int]:
    """Return a sort key for a package version: the numbers of the upstream version, then those of the release."""
    return [int(number) for number in re.findall(r"\d+", version)]
