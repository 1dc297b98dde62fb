# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
from pathlib import Path
from typing import Callable

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed, Refused, TimedOut
from ansible_collections.quorate.swarm.plugins.module_utils.host.software import packages

POLICY = """docker-ce:
  Installed: 5:28.1.0-1~debian.12~bookworm
  Candidate: 5:28.5.2-1~debian.12~bookworm
  Version table:
     5:29.1.0-1~debian.12~bookworm 100 (phased 20%)
        100 https://download.docker.com/linux/debian bookworm/test amd64 Packages
     5:28.5.2-1~debian.12~bookworm 500
        500 https://download.docker.com/linux/debian bookworm/stable amd64 Packages
 *** 5:28.1.0-1~debian.12~bookworm 500
        500 https://download.docker.com/linux/debian bookworm/stable amd64 Packages
        100 /var/lib/dpkg/status
"""
# That of the client has no newer version yet.
POLICY += POLICY.replace("docker-ce:", "docker-ce-cli:").replace(
    "     5:29.1.0-1~debian.12~bookworm 100 (phased 20%)\n", ""
)
UPGRADE = """Reading package lists...
The following packages have been kept back:
  containerd.io
Inst docker-ce [5:28.1.0-1~debian.12~bookworm] (5:28.5.2-1~debian.12~bookworm Docker CE:bookworm [amd64]) []
Inst libc6 [2.36-9] (2.36-10 Debian:12.12/stable [amd64])
Conf libc6 (2.36-10 Debian:12.12/stable [amd64])
"""
APT = {
    "dpkg-query --search": "docker-ce: /usr/bin/dockerd\n",
    "dpkg-query --show": "containerd.io 1.7.27-1 hi \ndocker-ce 5:28.1.0-1~debian.12~bookworm ii \n"
    "docker-ce-cli 5:28.1.0-1~debian.12~bookworm ii \ndocker.io 20.10.24 rc \n",
    "apt-get --quiet update": "",
    "apt-cache policy docker-ce": POLICY,
    "apt-get --simulate": UPGRADE,
}
DNF = {
    "rpm --query --file": "docker-ce\n",
    "rpm --query --all": "docker-ce 28.1.0-1.el9\ndocker-ce-cli 28.1.0-1.el9\ncontainerd.io 1.7.27-3.1.el9\n",
    "dnf --quiet versionlock": "containerd.io-0:1.7.27-3.1.el9.*\n",
    "dnf --quiet --refresh makecache": "",
    "dnf --quiet repoquery": "\ndocker-ce 28.1.0-1.el9\n\ndocker-ce 28.10.1-1.el9\n\ndocker-ce 28.5.2-1.el9\n",
    "dnf --quiet check-update": "\ndocker-ce.x86_64  3:28.10.1-1.el9  docker\ncontainerd.io-not.noarch\n    2-1  docker\n",
}


def answering(answers: dict[str, str]) -> Callable[[list[str]], tuple[int, str, str]]:
    """A runner that knows commands by how they begin."""

    def run(argv: list[str]) -> tuple[int, str, str]:
        text = re.sub("^env .*?LC_ALL=C ", "", " ".join(argv))
        found = next((answer for start, answer in answers.items() if text.startswith(start)), None)
        return (0, found, "") if found is not None else (1, "", "unknown")

    return run


def test_apt() -> None:
    both = ["docker-ce", "docker-ce-cli"]
    assert packages.Apt(answering(APT)).facts() == {
        "manager": "apt",
        "names": ["docker-ce", "docker-ce-cli"],
        "installed": {
            "version": "28.1.0",
            "packages": [
                "docker-ce=5:28.1.0-1~debian.12~bookworm",
                "docker-ce-cli=5:28.1.0-1~debian.12~bookworm",
            ],
        },
        "available": [
            {
                "version": version,
                "packages": [f"{name}=5:{version}-1~debian.12~bookworm" for name in names],
            }
            for version, names in (("28.5.2", both), ("29.1.0", both[:1]), ("28.1.0", both))
        ],
        "held": ["containerd.io"],
        "upgrades": ["docker-ce", "libc6"],
    }


def test_dnf() -> None:
    facts = packages.Dnf(answering(DNF)).facts()
    assert (facts["manager"], facts["names"]) == ("dnf", ["docker-ce", "docker-ce-cli"])
    assert facts["installed"]["packages"] == ["docker-ce-28.1.0-1.el9", "docker-ce-cli-28.1.0-1.el9"]
    assert [release["version"] for release in facts["available"]] == ["28.10.1", "28.5.2", "28.1.0"]
    assert (facts["held"], facts["upgrades"]) == (["containerd.io"], ["containerd.io-not", "docker-ce"])


@pytest.mark.parametrize(
    ("manager", "answers", "programs"),
    [(packages.Apt, APT, "dpkg-query --search"), (packages.Dnf, DNF, "rpm --query --file")],
)
def test_an_engine_of_no_package(
    manager: type[packages.PackageManager], answers: dict[str, str], programs: str
) -> None:
    facts = manager(answering({start: answer for start, answer in answers.items() if start != programs})).facts()
    assert (facts["names"], facts["installed"], facts["available"]) == ([], None, [])


@pytest.mark.parametrize(
    ("manager", "commands"),
    [
        (
            packages.Apt,
            [
                "apt-get --simulate install docker-ce=5:28.5.2-1~debian.12~bookworm",
                "apt-get --quiet download docker-ce=5:28.5.2-1~debian.12~bookworm libc6=2.36-10",
                "dpkg-deb --extract {folder}/new.deb {folder}",
            ],
        ),
        (
            packages.Dnf,
            [
                "dnf --quiet --assumeyes install --downloadonly --destdir={folder} docker-ce=5:28.5.2-1~debian.12~bookworm",
                'sh -c rpm2archive - < "$1" | tar -xzf - sh {folder}/new.rpm',
            ],
        ),
    ],
)
def test_packages_are_unpacked(manager: type[packages.PackageManager], commands: list[str], tmp_path: Path) -> None:
    """With those that come along, as an upgrade would bring them."""
    ran = []

    def run(argv: list[str]) -> tuple[int, str, str]:
        ran.append(" ".join(argv).partition("LC_ALL=C ")[2])
        return 0, UPGRADE, ""

    for name in ("new.deb", "new.rpm"):
        (tmp_path / name).touch()
    manager(run).unpack(["docker-ce=5:28.5.2-1~debian.12~bookworm"], tmp_path)
    assert ran == [command.format(folder=tmp_path) for command in commands]


def test_what_apt_has_fetched_before_is_used(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    kept, folder = tmp_path / "archives", tmp_path / "folder"
    kept.mkdir()
    folder.mkdir()
    for version in ("28.1.0-1", "28.5.2-1"):
        (kept / f"docker-ce_5%3a{version}~debian.12~bookworm_amd64.deb").touch()
    monkeypatch.setattr(packages, "FETCHED", kept)
    packages.Apt(lambda dummy: (0, UPGRADE, "")).unpack(["docker-ce=5:28.5.2-1~debian.12~bookworm"], folder)
    assert [path.name for path in folder.iterdir()] == ["docker-ce_5%3a28.5.2-1~debian.12~bookworm_amd64.deb"]


def test_nothing_is_fetched_that_is_installed(tmp_path: Path) -> None:
    packages.Apt(answering({"apt-get --simulate": "docker-ce is already the newest version."})).unpack(
        ["docker-ce"], tmp_path
    )
    assert not list(tmp_path.iterdir())


def test_packages_are_fetched_before() -> None:
    assert packages.download_command("apt", ["a=1"])[-2:] == ["install", "a=1"]
    assert packages.download_command("apt", ["*"])[-2:] == ["--with-new-pkgs", "upgrade"]
    assert packages.download_command("dnf", ["*"]) == ["dnf", "--assumeyes", "upgrade", "--downloadonly"]


def test_reboots(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(packages, "REBOOT_REQUIRED", tmp_path / "reboot-required")
    assert packages.Apt(answering({})).wants_reboot() is False
    packages.REBOOT_REQUIRED.touch()
    assert packages.Apt(answering({})).wants_reboot() is True
    with pytest.raises(DaemonFailed, match="needs-restarting failed"):
        packages.Dnf(answering({})).wants_reboot()
    told = "Core libraries or services have been updated since boot-up:\n  * linux\n\nReboot is required to fully utilize these updates."
    assert packages.Dnf(answering({"dnf needs-restarting": told})).wants_reboot() is True


def test_the_package_manager_of_this_host(monkeypatch: pytest.MonkeyPatch) -> None:
    there = {"dnf": "/usr/bin/dnf"}
    monkeypatch.setattr(packages.shutil, "which", there.get)
    assert isinstance(packages.package_manager(answering({})), packages.Dnf)
    there["dnf"] = "/usr/bin/dnf5"
    assert packages.package_manager(answering({})).name == "dnf5"
    there.clear()
    with pytest.raises(Refused, match="neither apt nor dnf"):
        packages.package_manager(answering({}))


def test_a_source_that_does_not_answer() -> None:
    with pytest.raises(DaemonFailed, match="apt-get --quiet update exited with status 1"):
        packages.Apt(answering({**APT, "apt-get --quiet update": None})).facts()  # type: ignore[dict-item]


def test_apt_installs_nothing_that_would_upgrade_the_engine() -> None:
    assert not packages.Apt(answering({"apt-get --simulate": UPGRADE})).can_install(["libc6"])
    harmless = UPGRADE.replace("docker-ce", "python3-docker")
    assert packages.Apt(answering({"apt-get --simulate": harmless})).can_install(["python3-docker"])


def test_a_lasting_apt_lock_names_its_holder(clock) -> None:
    locked = "E: Could not get lock /var/lib/apt/lists/lock. It is held by process 712 (apt-get)"
    with pytest.raises(TimedOut, match="300 s.*process 712"):
        packages.Apt(lambda argv: (100, "", locked)).refresh()


def test_a_package_whose_installation_has_failed_is_still_an_upgrade() -> None:
    assert packages.Apt(answering({"apt-get --simulate": "Conf linux (6.2 stable [amd64])\n"})).upgrades() == ["linux"]


def test_a_mirror_that_apt_only_warns_of_is_noticed() -> None:
    apt = packages.Apt(answering({"apt-get --quiet update": "Err:1 http://mirror.example/debian stable InRelease\n"}))
    apt.refresh()
    assert apt.unreached == ["mirror.example"]
