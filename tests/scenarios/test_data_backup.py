# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""backup_data on real hosts: its copies are sound and exact, and a failure never looks like a complete recovery point."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest
from conftest import LabFactory
from helpers import databases
from helpers.backup import archives, ask, create_service, repeated, traces, untouched
from helpers.data import (
    PASSWORD,
    Point,
    Repository,
    failure_of,
    local_repository,
    paused,
    point_of,
    programs_of,
    typed,
    volumes,
    wrapped,
)
from helpers.databases import Service, Writer, assert_sound_copy
from helpers.restore import entries
from helpers.runner import STATS, AnsibleRun, RunModule, RunPlaybook

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until

MIB = 1 << 20
#: Copies of a database that is being written to.
COPIES = 8


@dataclass(frozen=True)
class Site:
    """A swarm with the services files on m1 and remote on w1, each with a volume of its name, and a repository."""

    lab: Lab
    playbook: RunPlaybook
    repository: Repository

    def back_up(self, *selected: str, args: Sequence[str] = (), **variables: Any) -> AnsibleRun:
        """Run backup_data for service/files and *selected*, keeping one point."""
        site = {
            **self.repository.variables(keep_last=1),
            "swarm_data_select": ["service/files", *selected],
            "swarm_accepted_findings": ["recovery_gap:remote:remote"],
        }
        return self.playbook(self.lab, "backup_data", {**site, **variables}, args, check_rc=False, env=STATS)

    def good_point(self, *selected: str, **variables: Any) -> Point:
        run = self.back_up(*selected, **variables)
        assert run.rc == 0, run.readable()[-4000:]
        (point,) = self.repository.points()
        assert point.is_complete
        return point

    def assert_latest_has_the_newest_files(self) -> None:
        copies = (copy for point in self.repository.points() for copy in self.repository.manifest(point)["copies"])
        newest = [copy["snapshot"] for copy in copies if copy["source"] == "files"][-1]
        tasks = [
            {"quorate.swarm.swarm_recovery_point": {"step": "read"}, "register": "read"},
            {"ansible.builtin.assert": {"that": f"'{newest}' in read.point.copies | map(attribute='snapshot')"}},
        ]
        play = {"hosts": "m1", "gather_facts": False, "tasks": tasks}
        self.playbook(self.lab, [play], {**self.repository.variables(), "swarm_recovery_point": "latest"})

    def assert_incomplete(self, run: AnsibleRun, good: Point, *words: str) -> None:
        """The run failed with these words. Its point is incomplete, and has not displaced the good one."""
        said = failure_of(run)
        assert [word for word in ("INCOMPLETE", *words) if word not in said] == [], said
        kept, *earlier, new = self.repository.points()
        assert (kept, new.is_complete) == (good, False)
        # It displaces an earlier incomplete point only if it has the data of that one.
        assert earlier == [] or self.repository.manifest(new)["copies"] == []
        assert new.id in said
        self.assert_latest_has_the_newest_files()
        for host in self.lab.hosts.values():
            assert (paused(host), traces(host)) == ([], [])
            assert not [name for name in volumes(host) if name.startswith("quorate-swarm-")]


def files_of(host: Host, volume: str) -> Path:
    return host.docker_directory / "volumes" / volume / "_data"


@pytest.fixture(scope="module")
def lab(lab_factory: LabFactory) -> Lab:
    made = lab_factory(managers=1, workers=1)
    for name, node in (("files", "m1"), ("remote", "w1")):
        options = (f"--mount=source={name},target=/data", f"--constraint=node.hostname=={node}")
        create_service(made.host("m1"), name, *options)
        (files_of(made.host(node), name) / "content").write_bytes(os.urandom(MIB))
    return made


@pytest.fixture(scope="module")
def site(lab: Lab, playbook: RunPlaybook, tmp_path_factory: pytest.TempPathFactory) -> Site:
    return Site(lab, playbook, Repository(str(tmp_path_factory.mktemp("backup") / "data")))


@pytest.fixture
def good(site: Site) -> Point:
    """The complete point of the repository."""
    points = site.repository.points() if Path(site.repository.location).exists() else []
    return next((point for point in points if point.is_complete), None) or site.good_point()


@pytest.fixture
def postgresql(lab: Lab) -> Iterator[Service]:
    m1 = lab.host("m1")
    yield databases.deploy(m1, "postgresql", constraints=["node.hostname==m1"], hosts=[m1])
    m1.docker("service", "rm", "db")


def test_nothing_configured(lab: Lab, playbook: RunPlaybook) -> None:
    with untouched(*lab.hosts.values()):
        said = failure_of(playbook(lab, "backup_data", check_rc=False))
        assert "-e swarm_data_repository=" in said
        said = failure_of(playbook(lab, "backup_data", {"swarm_data_select": []}, check_rc=False))
        assert "no data is selected" in said
        assert "quorate.swarm.backup=true" in said


def test_check_mode_changes_nothing(site: Site, good: Point, tmp_path: Path) -> None:
    def look() -> list[Any]:
        return [
            entries(Path(site.repository.location)),
            *(volumes(host) for host in site.lab.hosts.values()),
            archives(site.lab.host("m1"), "/var/backups/quorate-swarm.recovery-point"),
        ]

    before, m1 = look(), site.lab.host("m1")
    since = m1.run(["date", "+%s.%N"]).stdout.strip()
    for repository in (site.repository, Repository(str(tmp_path / "new"))):
        run = site.back_up("service/remote", args=["--check"], **repository.variables(keep_last=1))
        assert run.rc == 0, run.readable()[-4000:]
        assert "w1: will back up volume remote" in run.stdout
    assert look() == before
    assert not (tmp_path / "new").exists()
    assert m1.docker("events", f"--since={since}", "--until=0s", "--filter=event=pause") == ""


@pytest.mark.parametrize(
    ("dump", "words"),
    [
        pytest.param("echo half; echo no such table >&2; exit 3", ["status 3", "no such table"], id="failed"),
        pytest.param("true", ["printed nothing"], id="empty"),
    ],
)
def test_a_bad_dump(site: Site, good: Point, dump: str, words: list[str]) -> None:
    run = site.back_up(swarm_data_services={"remote": {"dump": dump, "restore": "cat > /data/content"}})
    site.assert_incomplete(run, good, "w1", "volume remote", *words)


def test_an_unreachable_node(site: Site, good: Point) -> None:
    w1 = site.lab.host("w1")
    w1.forget_connections()
    w1.cut()
    try:
        run = site.back_up("service/remote")
    finally:
        w1.heal()
    site.assert_incomplete(run, good, "volume remote of node w1")
    wait_until(lambda: bool(w1.docker("ps", "--quiet", "--filter=name=remote.1")), timeout=120, what="remote")


def test_a_full_disk(site: Site, good: Point) -> None:
    m1 = site.lab.host("m1")
    m1.run("mkdir /srv/small && mount -t tmpfs -o size=16m small /srv/small && mkdir /srv/small/data")
    (m1.disk / "srv/small/data/content").write_bytes(os.urandom(12 * MIB))
    options = ("--mount=type=bind,source=/srv/small/data,target=/data", "--constraint=node.hostname==m1")
    create_service(m1, "crowded", *options)
    try:
        site.assert_incomplete(site.back_up("/srv/small/data"), good, "m1", "/srv/small/data", "Free space")
        assert os.listdir(m1.disk / "srv/small") == ["data"]
    finally:
        m1.docker("service", "rm", "crowded")


def test_the_pause_limit(site: Site, good: Point) -> None:
    with wrapped(programs_of(site.lab.host("m1")), "cp", '[ "$1" != --archive ] || exec sleep 600'):
        run = site.back_up(args=typed(backup_data_pause_limit="3"))
    site.assert_incomplete(run, good, "m1", "volume files", "pause limit of 3 s")
    assert run.stats["quorate_backup_data"]["swarms"][0]["paused"] >= 3


def test_retention_frees_the_data_of_removed_points(lab: Lab, playbook: RunPlaybook, tmp_path: Path) -> None:
    site = Site(lab, playbook, Repository(str(tmp_path / "data")))

    def stored_bytes() -> int:
        files = (path for path in Path(site.repository.location).rglob("*") if path.is_file())
        return sum(path.stat().st_size for path in files if path.name != "reserve")

    large = files_of(site.lab.host("m1"), "files") / "large"
    size = 70 * MIB  # after a smaller change, the prune would wait for a week
    large.write_bytes(os.urandom(size))
    no_images = {
        "swarm_data_services": {name: {"image": False} for name in ("files", "remote")},
        "swarm_accepted_findings": ["recovery_gap:image"],
    }
    old = site.good_point(**no_images)
    assert stored_bytes() > size
    large.write_bytes(os.urandom(size))
    new = site.good_point(**no_images)
    large.unlink()
    assert new.id > old.id
    assert set(map(point_of, site.repository.data_snapshots())) == {new.id}
    assert stored_bytes() < size + 3 * MIB
    for part in site.repository.parts():
        site.repository.restic(part, "check", "--read-data")


ODD_FILES = """
mkdir -p shared/empty; chown 5:6 shared; chmod 2770 shared
echo secret > 'a name with spaces'; chown 70000:70001 a\\ name*; chmod 400 a\\ name*
echo program > setuid; chmod 4755 setuid
echo twice > first; ln first shared/second
ln -s first relative; ln -s /nowhere dangling; chown -h 7:8 dangling
mkfifo pipe
python3 -c 'import os; os.setxattr("first", "user.colour", b"blue"); os.setxattr(".", "user.root", b"yes")'
touch -d '2001-02-03 04:05:06' first
chown 1234:4321 .; chmod 1750 .
"""


def described(top: Path) -> dict[str, Any]:
    """Content and metadata of a file, or of a directory and all that is in it."""
    found = {}
    for path in (top, *(top.rglob("*") if top.is_dir() else ())):
        facts, is_file = path.lstat(), path.is_file() and not path.is_symlink()
        attributes = os.listxattr(path, follow_symlinks=False)
        found[str(path.relative_to(top))] = (
            f"{facts.st_mode:o} {facts.st_uid}:{facts.st_gid}",
            {name: os.getxattr(path, name, follow_symlinks=False) for name in attributes},
            os.readlink(path) if path.is_symlink() else None,
            (hashlib.sha256(path.read_bytes()).hexdigest(), facts.st_nlink, facts.st_mtime_ns) if is_file else None,
        )
    return found


def test_metadata_and_a_single_file_survive(lab: Lab, playbook: RunPlaybook, tmp_path: Path) -> None:
    m1, site = lab.host("m1"), typed(swarm_data_repository=str(tmp_path / "data"))
    m1.run("echo 'colour = blue' > /srv/app.conf && chown 12:34 /srv/app.conf && chmod 640 /srv/app.conf")
    mounts = ("--mount=source=odd,target=/data", "--mount=type=bind,source=/srv/app.conf,target=/app.conf")
    create_service(
        m1, "odd", *mounts, "--constraint=node.hostname==m1", "--label=quorate.swarm.backup=odd,/srv/app.conf"
    )
    try:
        m1.run(f"set -e; cd /var/lib/docker/volumes/odd/_data; {ODD_FILES}")
        places = (files_of(m1, "odd"), m1.disk / "srv/app.conf")
        before = [described(place) for place in places]
        only_labelled = {"swarm_data_select": [], "swarm_require_readiness": False}
        playbook(lab, "backup_data", only_labelled, site)
        m1.run("cd /var/lib/docker/volumes/odd/_data && rm -r ./* && chown 0:0 . /srv/app.conf && echo > /srv/app.conf")

        playbook(lab, "restore_data", args=[*site, *typed(restore_data="service/odd", restore_data_confirmed="true")])

        assert [described(place) for place in places] == before
        container = m1.docker("ps", "--quiet", "--filter=name=odd.1")
        assert m1.docker("exec", container, "cat", "/app.conf", "/data/relative") == "colour = blue\ntwice"
    finally:
        m1.docker("service", "rm", "odd")


def test_a_container_with_a_health_check_is_healthy_again(lab: Lab, module: RunModule) -> None:
    m1 = lab.host("m1")
    health = ("--health-cmd=true", "--health-interval=2s", "--health-timeout=20s", "--health-retries=2")
    create_service(m1, "checked", "--mount=source=checked,target=/data", "--constraint=node.hostname==m1", *health)
    try:
        container = m1.docker("ps", "--quiet", "--filter=name=checked.1")
        options = local_repository(m1, "/srv/health")
        # The pause outlasts the retries of the check.
        with wrapped(programs_of(m1), "cp", '[ "$1" != --archive ] || sleep 6'):
            result = module(lab, "m1", "swarm_data_backup", groups=[{"data": [{"source": "checked"}]}], **options)
        state = ask(m1, "GET", f"/containers/{container}/json")["State"]
        assert (result["failed"], result["notes"]) == (False, []), result
        assert result["paused"] >= 6
        assert (state["Status"], state["Health"]["Status"]) == ("running", "healthy")
        assert m1.docker("service", "ps", "--format={{.DesiredState}}", "checked") == "Running"
    finally:
        m1.docker("service", "rm", "checked")


def test_paused_copies_under_load_are_sound(lab: Lab, module: RunModule, postgresql: Service) -> None:
    m1, container = lab.host("m1"), postgresql.container()
    options, origin = local_repository(m1, "/srv/copies"), container.assert_sound().identity
    # Checkpoints rewrite the data files and recycle the log, which is what tears a copy without a pause.
    checkpoints = repeated(
        lambda: container.host.run(["docker", "exec", "-i", container.id, "sql"], check=False, input="CHECKPOINT;"),
        interval=1,
    )
    with Writer(container, rate=200) as writer, checkpoints as dummy:
        writer.wait_for_commits(50)
        result = module(lab, "m1", "swarm_data_backup", groups=[{"data": [{"source": "db-data"}]}] * COPIES, **options)
        assert not result["failed"], result
        writer.wait_for_commits()
    assert len(result["stored"]) == COPIES

    commits = []
    for stored in result["stored"]:
        restore = ["restic", "restore", "--repo=/srv/copies", "--password-file=/dev/stdin", "--target=/srv/copy"]
        m1.run([*restore, stored["snapshot"]], input=PASSWORD)
        acknowledged = writer.last_before(datetime.fromisoformat(stored["created"]).timestamp())
        content = assert_sound_copy(m1, "postgresql", m1.disk / "srv/copy" / stored["entry"], acknowledged)
        assert content.identity == origin
        commits.append(content.commits)
        m1.run(["rm", "-r", "/srv/copy"])
    assert commits == sorted(set(commits)), "the database was not written to between two copies"
