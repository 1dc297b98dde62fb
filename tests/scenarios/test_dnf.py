# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Our calls of dnf 4 and dnf 5, with Debian's builds of both in a chroot, against a local repository."""

from __future__ import annotations

import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
from helpers.runner import collections_path

from quorate_lab import image, mounts, state

sys.path.extend(collections_path().split(":"))

from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed
from ansible_collections.quorate.swarm.plugins.module_utils.host.software import packages

TREES = {
    "dnf4": ("bookworm", ("dnf", "dnf-plugins-core", "rpm", "createrepo-c")),
    "dnf5": ("forky", ("dnf5", "rpm", "createrepo-c")),
}
#: Name, version, file, and further tags.
RPMS = [
    ("docker-ce", "28.1.0", "dockerd", "Epoch: 3\nRequires: containerd.io"),
    ("docker-ce", "28.5.2", "dockerd", "Epoch: 3\nRequires: containerd.io"),
    ("docker-ce", "29.7.2", "dockerd", "Epoch: 3\nRequires: containerd.io >= 2"),
    ("containerd.io", "1.7", "containerd", ""),
    ("containerd.io", "2.1", "containerd", ""),
    ("restic", "0.18", "restic", "Recommends: age"),
    ("age", "1.2", "age", ""),
    ("needs-new-engine", "1", "needy", "Requires: docker-ce >= 3:29"),
]
SPEC = """Name: {0}
Version: {1}
Release: 1.el9
Summary: Test package
License: MIT
BuildArch: noarch
AutoReqProv: no
{3}
%global __os_install_post %nil
%description
%install
mkdir -p %buildroot/usr/bin
echo {1} > %buildroot/usr/bin/{2}
%files
/usr/bin/{2}
"""
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin", "HOME": "/root"}


class System:
    """A root file system with Docker Engine 28.1.0 in its rpm database, and without a network."""

    def __init__(self, root, kind):
        self.root, self.kind = root, kind

    @property
    def manager(self):
        return self.kind(self.run)

    def run(self, argv):
        inside = [word.replace(str(self.root), "") for word in argv]
        jail = ["unshare", "--net", "--pid", "--fork", "--mount-proc", f"--root={self.root}"]
        done = subprocess.run([*jail, *inside], capture_output=True, text=True, env=ENVIRONMENT, check=False)
        return done.returncode, done.stdout, done.stderr

    def shell(self, script):
        status, output, errors = self.run(["sh", "-ec", script])
        assert status == 0, output + errors

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def engine(self):
        return (self.root / "usr/bin/dockerd").read_text().strip()


@pytest.fixture(scope="module", params=TREES)
def system(request):
    tree = image.plain_tree(state.home(), request.param, *TREES[request.param])
    scratch = Path(tempfile.mkdtemp(prefix=request.param, dir=state.home()))
    parts = {name: scratch / name for name in ("upper", "work", "target")}
    try:
        for part in parts.values():
            part.mkdir()
        mounts.mount_overlay(name=request.param, lower=tree, **parts)
        system = System(parts["target"], packages.Dnf5 if request.param == "dnf5" else packages.Dnf)
        for number, rpm in enumerate(RPMS):
            system.write(f"srv/{number}.spec", SPEC.format(*rpm))
        system.write("etc/yum.repos.d/local.repo", "[local]\nname=local\nbaseurl=file:///srv/rpms\ngpgcheck=0\n")
        system.write("etc/dnf/plugins/local.conf", "[main]\nenabled=0\n")  # only Debian installs this plugin by default
        system.write("etc/dnf/vars/releasever", "9\n")
        system.write("etc/rpm/macros.unsigned", "%_pkgverify_level digest\n")
        system.shell("rpmbuild --quiet -bb --define '_rpmdir /srv/rpms' /srv/*.spec; createrepo_c /srv/rpms")
        system.shell(f"{system.kind.name} -y install docker-ce-28.1.0 containerd.io-1.7")
        yield system
    finally:
        mounts.remove_tree(scratch)


def test_facts(system):
    facts = system.manager.facts()
    assert facts["installed"] == {"version": "28.1.0", "packages": ["docker-ce-28.1.0-1.el9"]}
    assert [release["version"] for release in facts["available"]] == ["29.7.2", "28.5.2", "28.1.0"]
    assert (facts["held"], facts["upgrades"]) == ([], ["containerd.io", "docker-ce"])


def test_a_locked_engine_is_no_upgrade(system):
    system.shell(f"{system.kind.name} versionlock add docker-ce")
    try:
        facts = system.manager.facts()
    finally:
        system.shell(f"{system.kind.name} versionlock clear")
    assert (facts["held"], facts["upgrades"]) == (["docker-ce"], ["containerd.io"])


def test_a_lock_on_a_major_version_decides_the_candidate(system):
    if system.kind is packages.Dnf:
        system.shell("dnf versionlock add --raw 'docker-ce-3:28.*'")
    else:
        condition = '[[packages.conditions]]\nkey = "evr"\ncomparator = "<"\nvalue = "3:29"\n'
        system.write("etc/dnf/versionlock.toml", f'version = "1.0"\n[[packages]]\nname = "docker-ce"\n{condition}')
    try:
        facts = system.manager.facts()
    finally:
        system.shell(f"{system.kind.name} versionlock clear")
    assert facts["available"][0]["version"] == "28.5.2"
    assert "docker-ce" in facts["upgrades"]


def test_a_new_engine_is_fetched_and_unpacked_with_its_dependencies(system):
    for wanted in (["*"], ["docker-ce-29.7.2-1.el9"]):
        system.shell(shlex.join(packages.download_command(system.kind.name, wanted)))
    folder = system.root / "srv/unpacked"
    folder.mkdir()
    system.manager.unpack(["docker-ce-29.7.2-1.el9"], folder)
    assert {path.name: path.read_text() for path in folder.glob("usr/bin/*")} == {
        "dockerd": "29.7.2\n",
        "containerd": "2.1\n",
    }
    assert system.engine() == "28.1.0"


def test_installing_never_changes_the_engine(system):
    manager = system.manager
    assert not manager.can_install(["needs-new-engine"])
    assert not manager.can_install(["restic", "python3-docker"])
    assert manager.can_install(["restic"])
    manager.install(["restic"])
    assert not manager.can_install(["restic"])
    assert manager.installed() == {"docker-ce": "28.1.0-1.el9", "containerd.io": "1.7-1.el9", "restic": "0.18-1.el9"}


def test_a_missing_plugin_does_not_mean_no_reboot(system):
    assert system.manager.wants_reboot() is False
    system.shell("find /usr/lib -name 'needs_restarting*' -type f -delete")
    with pytest.raises(DaemonFailed, match=r"command\(needs-restarting\)"):
        system.manager.wants_reboot()
