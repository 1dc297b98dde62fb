# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lab itself, on real hosts: it makes what it promises, and leaves nothing behind whatever happens to it."""

from __future__ import annotations

import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from quorate_lab import Host, Lab, LabError, engine_under_test, image, sources
from quorate_lab.slots import borrowed_lab
from quorate_lab.state import home

pytestmark = pytest.mark.alone

COMMAND = str(Path(__file__).resolve().with_name("lab"))
DEMONSTRATION = str(Path(__file__).resolve().parents[2] / "tools/demo")
ENGINE = engine_under_test()


@pytest.fixture(scope="module")
def lab() -> Iterator[Lab]:
    """A lab of three autolocked managers and a worker; every test leaves it healthy."""
    with borrowed_lab(ENGINE) as lab:
        lab.up(managers=3, workers=1, autolock=True)
        yield lab


def command(lab: Lab, *args: str) -> str:
    """Run the lab command for *lab* and return what it printed."""
    action, *rest = args
    argv = [COMMAND, action, "--prefix", lab.prefix, *rest]
    result = subprocess.run(argv, check=True, text=True, stdout=subprocess.PIPE, timeout=120)
    return result.stdout


def nodes(manager: Host) -> dict[str, str]:
    """Return host name -> reachability of the managers, or state of the workers, as *manager* sees them."""
    status, answer = manager.api("GET", "/nodes")
    assert status == 200, answer
    return {
        node["Description"]["Hostname"]: node.get("ManagerStatus", {}).get("Reachability") or node["Status"]["State"]
        for node in answer
    }


def wait_for(manager: Host, name: str, state: str) -> None:
    """Wait until *manager* sees the node *name* in *state*."""
    end = time.monotonic() + 30
    while nodes(manager).get(name) != state:
        assert time.monotonic() < end, nodes(manager)
        time.sleep(0.1)


def unlock(lab: Lab, name: str) -> None:
    """Unlock the manager *name* and wait until it is back."""
    status, answer = lab.hosts[name].api("POST", "/swarm/unlock", {"UnlockKey": lab.unlock_key}, timeout=60)
    assert status == 200, answer
    wait_for(lab.hosts["m1"], name, "reachable")


def left_on_machine(prefix: str) -> list[str]:
    """Look for everything that a lab consists of, by other means than the lab's own."""
    found = []
    for path in Path("/proc").glob("[0-9]*"):
        try:
            words = (path / "cmdline").read_bytes().decode(errors="replace")
            if (
                f"/{prefix}-" in (path / "cgroup").read_text()
                and (path / "stat").read_text().rpartition(")")[2][1] != "Z"
            ):
                found.append(f"process {path.name} in a cgroup: {words}")
            if f"--machine={prefix}-" in words or f"/labs/{prefix}/" in words:
                found.append(f"process {path.name}: {words}")
        except OSError:
            continue
    found += [line for line in Path("/proc/self/mountinfo").read_text().splitlines() if f"/labs/{prefix}/" in line]
    links = subprocess.run(["ip", "-o", "link"], check=True, text=True, stdout=subprocess.PIPE).stdout
    namespaces = subprocess.run(["ip", "netns"], check=True, text=True, stdout=subprocess.PIPE).stdout
    found += [line for line in (links + namespaces).splitlines() if f"{prefix}-" in line]
    found += [str(path) for path in Path("/sys/fs/cgroup").glob(f"**/{prefix}-*")]
    found += [str(path) for path in Path("/run/systemd/nspawn").glob(f"**/{prefix}-*")]
    found += [str(path) for path in (home() / "labs").glob(f"{prefix}*")]
    return found


def test_up_forms_a_swarm(lab: Lab) -> None:
    assert nodes(lab.hosts["m1"]) == {"m1": "reachable", "m2": "reachable", "m3": "reachable", "w1": "ready"}
    status, cluster = lab.hosts["m2"].api("GET", "/swarm")
    assert status == 200
    assert cluster["Spec"]["EncryptionConfig"]["AutoLockManagers"] is True
    assert lab.hosts["m3"].api("GET", "/swarm/unlockkey")[1]["UnlockKey"] == lab.unlock_key
    assert {host.docker("version", "-f", "{{.Server.Version}}")[:5].rstrip(".") for host in lab.hosts.values()} == {
        ENGINE
    }


def test_secret_is_kept_from_others(lab: Lab) -> None:
    state = home() / "labs" / lab.prefix / "lab.json"
    assert str(lab.unlock_key) in state.read_text()
    assert state.stat().st_mode & 0o777 == 0o600


def test_status_by_the_command(lab: Lab) -> None:
    rows = {row["name"]: row for row in json.loads(command(lab, "status", "--json"))}
    assert [row["swarm"] for row in rows.values()] == ["manager", "manager", "manager", "worker"]
    assert {row["power"] for row in rows.values()} == {"running"}
    assert rows["m1"]["address"] == lab.hosts["m1"].address


def test_ssh_and_systemd(lab: Lab) -> None:
    for host in lab.hosts.values():
        assert host.ssh(["hostname"]).stdout.strip() == host.name
        assert host.run("systemctl is-system-running --wait").stdout.strip() == "running"
    assert command(lab, "ssh", "w1", "cat", "/etc/hostname", "||", "echo", "none").strip() == "none"


def test_run_takes_input_and_status(lab: Lab) -> None:
    host = lab.hosts["w1"]
    assert host.run("cat", input="text").stdout == "text"
    assert host.run("exit 3", check=False).returncode == 3
    with pytest.raises(LabError, match="exit status 3: reason"):
        host.run("echo reason >&2; exit 3")


def test_service_from_the_local_image(lab: Lab) -> None:
    manager = lab.hosts["m1"]
    manager.docker(
        "service", "create", "-q", "--name", "probe", "--mode", "global", "--no-resolve-image", "busybox", "top"
    )
    assert len(manager.docker("service", "ps", "-q", "--filter", "desired-state=running", "probe").split()) == 4
    manager.docker("service", "rm", "probe")


def test_kill_and_start(lab: Lab) -> None:
    lab.hosts["m3"].kill()
    assert lab.hosts["m3"].power() == "stopped"
    assert lab.hosts["m1"].run(["ping", "-c1", "-W1", lab.hosts["m3"].address], check=False).returncode != 0
    wait_for(lab.hosts["m1"], "m3", "unreachable")
    lab.hosts["m3"].start()
    assert lab.hosts["m3"].api("GET", "/info")[1]["Swarm"]["LocalNodeState"] == "locked"
    unlock(lab, "m3")


def test_power_cut_that_loses_what_was_not_synced(lab: Lab) -> None:
    with pytest.raises(LabError, match="it has no disk of its own"):
        lab.hosts["w1"].kill(lose_unsynced=True)
    with borrowed_lab(ENGINE, disks=True) as other:
        other.up(managers=1, workers=0)
        host = other.hosts["m1"]
        host.run("cd /var/lib/docker && echo yes > synced && sync synced && echo yes > unsynced")
        host.kill(lose_unsynced=True)
        host.start()
        assert host.run("cd /var/lib/docker && ls *synced").stdout.split() == ["synced"]
        wait_for(host, "m1", "reachable")


def test_power_cut_while_an_image_is_built(tmp_path: Path) -> None:
    """The build's mount namespace begins with a copy of every mount, and must not keep the host's disk."""
    gate = tmp_path / "gate"
    os.mkfifo(gate)
    source = f"deb [trusted=yes] file:{tmp_path} ./"
    arguments = [f"--setup-hook=cat {gate}; false", "trixie", str(tmp_path / "tree"), source]
    with borrowed_lab(ENGINE, disks=True) as other, ThreadPoolExecutor(1) as pool:
        other.up(managers=1, workers=0, form_swarm=False)
        host = other.hosts["m1"]
        build = pool.submit(image._mmdebstrap, arguments)
        with gate.open("w"):
            host.kill(lose_unsynced=True)
            host.start()
            assert host.power() == "running" and build.running()


def test_stop_and_reboot(lab: Lab) -> None:
    first = lab.hosts["m2"].pid
    command(lab, "reboot", "m2")
    assert lab.hosts["m2"].pid not in (None, first)
    command(lab, "stop", "m2")
    assert lab.hosts["m2"].power() == "stopped"
    command(lab, "up", "--engine", lab.engine, "--subnet", lab.subnet)  # starts it, and unlocks it
    wait_for(lab.hosts["m1"], "m2", "reachable")


def test_cut_and_heal(lab: Lab) -> None:
    lab.hosts["m2"].cut()
    wait_for(lab.hosts["m1"], "m2", "unreachable")
    lab.hosts["m2"].heal()
    wait_for(lab.hosts["m1"], "m2", "reachable")


def test_partition_and_pause(lab: Lab) -> None:
    lab.partition(["m3", "w1"])
    reach = {
        (one.name, other.name): one.run(["ping", "-c1", "-W1", other.address], check=False).returncode == 0
        for one, other in [(lab.hosts[a], lab.hosts[b]) for a, b in ("m3 w1".split(), "m3 m1".split(), "m2 w1".split())]
    }
    assert reach == {("m3", "w1"): True, ("m3", "m1"): False, ("m2", "w1"): False}
    assert lab.hosts["m3"].ssh("true").returncode == 0
    wait_for(lab.hosts["m1"], "m3", "unreachable")
    lab.heal()
    wait_for(lab.hosts["m1"], "m3", "reachable")
    lab.hosts["m3"].pause()
    wait_for(lab.hosts["m1"], "m3", "unreachable")
    lab.hosts["m3"].resume()
    wait_for(lab.hosts["m1"], "m3", "reachable")


def test_fresh_host_with_the_address_of_a_lost_one(lab: Lab) -> None:
    address, before = lab.hosts["w1"].address, lab.hosts["w1"].run("cat /etc/machine-id").stdout
    lab.hosts["w1"].ssh("true")
    lab.rm("w1")
    fresh = lab.add("w1", address=address)
    assert fresh.ssh("cat /etc/machine-id").stdout != before
    assert fresh.api("GET", "/info")[1]["Swarm"]["LocalNodeState"] == "inactive"
    with pytest.raises(LabError, match="another host has the address"):
        lab.add("w2", address=address)


def test_inventory(lab: Lab) -> None:
    lines = lab.inventory().splitlines()
    assert lines[lines.index("[swarm_managers]") + 1 :][:3] == ["m1", "m2", "m3"]
    assert f"m1 ansible_host={lab.hosts['m1'].address} swarm_advertise_address={lab.hosts['m1'].address}" in lines[0]
    assert "[mine]\nw1\n" in lab.inventory({"mine": ["w1"]})


def test_two_labs_and_a_taken_subnet(lab: Lab) -> None:
    with borrowed_lab(ENGINE) as other:
        other.up(managers=1, workers=0, form_swarm=False)
        assert other.hosts["m1"].address != lab.hosts["m1"].address
        assert other.hosts["m1"].run(["ping", "-c1", "-W1", lab.hosts["m1"].address], check=False).returncode != 0
        clash = Lab("tclash", subnet=lab.subnet, engine=ENGINE)
        with pytest.raises(LabError, match=f"lab {lab.prefix} has the subnet"):
            clash.up(managers=1)
        assert left_on_machine("tclash") == []


def test_engine_by_the_path_of_its_program(tmp_path: Path) -> None:
    """A directory as in Docker's static builds, here with the programs of an engine whose image there is."""
    tree = image.build(home(), "28.5")
    for name in image.PROGRAMS:
        (tmp_path / name).symlink_to(next(tree.glob(f"usr/*bin/{name}")))
    with borrowed_lab(str(tmp_path / "dockerd")) as lab:
        lab.up(managers=1, workers=0)
        mounted = lab.hosts["m1"].run("cat /proc/self/mountinfo").stdout
        assert all(f" /usr/{name} " in mounted for name in ("bin/containerd", "bin/docker", "sbin/dockerd"))
        assert nodes(lab.hosts["m1"]) == {"m1": "reachable"}
    with pytest.raises(LabError, match="the absolute path of a dockerd"):
        image.version(str(tmp_path / "missing"))


def test_image_store_of_each_host() -> None:
    with borrowed_lab("26.1+containerd") as lab:
        lab.up(managers=1, workers=0)
        hosts = [lab.host("m1"), lab.add("same"), lab.add("classic", engine="26.1")]
        assert [host.docker("info", "-f", "{{.Driver}}") for host in hosts] == ["overlayfs", "overlayfs", "overlay2"]
        assert hosts[0].docker("run", "--rm", "--network=none", "busybox:latest", "echo", "runs") == "runs"


def test_upgrade_by_packages_without_a_network() -> None:
    with borrowed_lab("26.1") as lab:
        lab.up(managers=1, workers=0)
        host = lab.hosts["m1"]
        host.run("apt-get update && apt-get --yes install docker.io docker-cli && systemctl restart docker")
        assert host.docker("version", "-f", "{{.Server.Version}}").startswith("28.5.")
        wait_for(host, "m1", "reachable")


def test_down_leaves_nothing(lab: Lab) -> None:
    assert len(left_on_machine(lab.prefix)) > 20
    lab.hosts["m1"].pause()
    command(lab, "down")
    assert left_on_machine(lab.prefix) == []
    command(lab, "down")


@pytest.mark.parametrize("seconds", [0.15, 0.3, 0.6, 1.0, 1.8])
def test_down_after_kill(seconds: float) -> None:
    with borrowed_lab(ENGINE) as lab:
        _kill_up(lab, seconds)
        command(lab, "down")
        assert left_on_machine(lab.prefix) == []


def test_up_repairs_after_kill() -> None:
    with borrowed_lab(ENGINE) as lab:
        _kill_up(lab, 1.0)
        lab.up(managers=2, workers=0)
        assert nodes(lab.hosts["m1"]) == {"m1": "reachable", "m2": "reachable"}
    assert left_on_machine(lab.prefix) == []


def _kill_up(lab: Lab, seconds: float) -> None:
    """Start `up` by the command and kill it after *seconds*."""
    argv = [COMMAND, "up", "--prefix", lab.prefix, "--subnet", lab.subnet, "--engine", lab.engine, "--managers", "2"]
    with subprocess.Popen(argv) as process:
        time.sleep(seconds)
        process.send_signal(signal.SIGKILL)


BORROWER = """
import time
from quorate_lab.slots import borrowed_lab
with borrowed_lab("ENGINE") as lab:
    lab.up(managers=1, workers=0)
    print("lab", lab.prefix, flush=True)
    time.sleep(600)
"""


@pytest.mark.parametrize("way", [signal.SIGHUP, signal.SIGTERM, signal.SIGKILL])
def test_borrower_that_is_ended_from_outside_leaves_nothing(way: signal.Signals) -> None:
    _end_from_outside([sys.executable, "-c", BORROWER.replace("ENGINE", ENGINE)], "lab", way)


def test_demonstration_that_is_ended_from_outside_leaves_nothing() -> None:
    _end_from_outside([sys.executable, DEMONSTRATION, "--engine", ENGINE], "Opened the repository", signal.SIGTERM)


def _end_from_outside(argv: list[str], mark: str, way: signal.Signals) -> None:
    """Start a program that names its lab, send it a signal when it prints *mark*, and see that nothing is left."""
    path = {**os.environ, "PYTHONPATH": str(Path(COMMAND).parent)}
    argv = ["env", "--default-signal", *argv]  # under nohup it would ignore SIGHUP, and this test would hang
    with subprocess.Popen(argv, stdout=subprocess.PIPE, text=True, env=path, start_new_session=True) as program:
        assert program.stdout
        printed = ""
        while mark not in printed:
            line = program.stdout.readline()
            assert line, printed
            printed += line
        (prefix,) = re.findall(r"lab (\w+)", printed)
        assert len(left_on_machine(prefix)) > 10
        program.send_signal(way)
        program.stdout.read()  # it ends when nothing is left that could print
    assert left_on_machine(prefix) == []


LIST = """\
# deb http://commented.example/debian bookworm main
deb [arch=amd64] http://other.example/apt bookworm main
deb [arch=amd64 signed-by=/keys/debian.gpg] http://mirror.example/debian bookworm main contrib # trailing
deb-src http://mirror.example/debian bookworm main
deb http://mirror.example/debian bookworm-updates main
"""
DEB822 = """\
Types: deb deb-src
# a comment
URIs: http://mirror.example/debian/
Suites: bookworm bookworm-updates
Components: main
Signed-By:
 -----BEGIN PGP PUBLIC KEY BLOCK-----
 .
 abc
 -----END PGP PUBLIC KEY BLOCK-----

Types: deb
URIs: http://off.example/debian
Suites: bookworm
Components: main
Enabled: no
"""
TEMPLATE = """\
ChangelogURI: https://changes.example/%s

Suite: {series}
BaseURI: https://default.example/debian/

Suite: {series}-security
BaseURI: https://security.example/
"""


def test_mirror_from_a_list() -> None:
    mirror = sources.choose(list(sources.parse_list(LIST)), "bookworm")
    assert (
        mirror.line("trixie", Path("/unused"))
        == "deb [signed-by=/keys/debian.gpg] http://mirror.example/debian trixie main"
    )


def test_mirror_from_deb822_with_its_key() -> None:
    mirror = sources.choose(list(sources.parse_deb822(DEB822)), "bookworm")
    assert mirror.line("forky", Path("/key.asc")) == "deb [signed-by=/key.asc] http://mirror.example/debian/ forky main"
    assert mirror.inline_key() == "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nabc\n-----END PGP PUBLIC KEY BLOCK-----\n"


def test_no_mirror() -> None:
    with pytest.raises(LabError, match="no apt source has the suite trixie"):
        sources.choose(list(sources.parse_deb822(DEB822)), "trixie")


@pytest.mark.essential
@pytest.mark.hostless
@pytest.mark.parametrize(
    ("system", "codename", "override", "expected"),
    [
        ("debian", "bookworm", "", "http://own.example/debian"),
        ("ubuntu", "noble", "", "https://default.example/debian/"),
        ("debian", "bookworm", "http://other.example/debian", "http://other.example/debian"),
        ("ubuntu", "noble", "http://other.example/debian", "http://other.example/debian"),
    ],
)
def test_only_debian_uses_its_own_mirror(tmp_path, monkeypatch, system, codename, override, expected) -> None:
    monkeypatch.setenv("QUORATE_DEBIAN_MIRROR", override)
    (tmp_path / "os-release").write_text(f"ID={system}\nVERSION_CODENAME={codename}\n")
    (tmp_path / "apt").mkdir()
    (tmp_path / "apt/sources.list").write_text(f"deb http://own.example/{system} {codename} main\n")
    (tmp_path / "Debian.info").write_text(TEMPLATE)
    assert sources.debian_mirror(tmp_path, tmp_path / "Debian.info").uri == expected


def test_the_default_mirror_is_also_that_of_mmdebstrap() -> None:
    manual = Path(shutil.which("mmdebstrap")).read_text()
    (documented,) = re.findall(r"If no I<MIRROR> option is provided, L<(\S+)>", manual)
    found = urlsplit(sources.default_mirror())
    assert found.netloc + found.path.rstrip("/") == documented.partition("://")[2]


def test_a_missing_template_names_its_package(tmp_path) -> None:
    with pytest.raises(LabError, match="Install python-apt-common, or set QUORATE_DEBIAN_MIRROR"):
        sources.default_mirror(tmp_path / "Debian.info")


@pytest.mark.parametrize(
    ("engine", "message"),
    [
        ("26.1+apparmor", "Add [+]kernel"),
        ("26.1+selinux", "Add [+]kernel"),
        ("26.1+kernel+apparmor+selinux", "either AppArmor or SELinux"),
    ],
)
def test_a_security_module_needs_a_kernel_to_itself(engine, message) -> None:
    with pytest.raises(LabError, match=message):
        image.version(engine)
