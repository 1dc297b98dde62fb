# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What verify_backup, health, the report and the metrics say of the backups of a real PostgreSQL. The tests build on each other."""

from __future__ import annotations

import concurrent.futures
import json
import re
import subprocess
from pathlib import Path

import pytest
from helpers import databases
from helpers.databases import LABEL
from helpers.prometheus import prometheus
from helpers.runner import STATS

from quorate_lab.databases import DATABASES
from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

DASHBOARD = Path(__file__).resolve().parents[2] / "docs/metrics/dashboard.json"
IMAGE = DATABASES["postgresql"].image
#: Passes only with both volumes of the task, and without a network.
NOTES_CHECK = 'grep -qx a /a/file; grep -qx b /b/file; [ "$(ls /sys/class/net)" = lo ]'


class Site:
    def __init__(self, lab, playbook, directory):
        self.host, self._playbook, self.directory = lab.hosts["m1"], playbook, directory
        (directory / "metrics").mkdir()

    def run(self, name, *args, fails=False, **variables):
        variables = {
            "swarm_data_repository": str(self.directory / "repository"),
            "swarm_metrics_directory": str(self.directory / "metrics"),
            "swarm_data_select": [],  # leaves out the service other
            "swarm_accepted_findings": ["recovery_gap:other"],
            **variables,
        }
        run = self._playbook(self.host.lab, name, variables, args, check_rc=False, env=STATS)
        assert (run.rc != 0) is fails, run.readable()[-6000:]
        return run

    def verify(self, *args, **variables):
        """The result and the problem of each volume."""
        run = self.run("verify_backup", *args, verify_backup_host="m1", **variables)
        stats = run.stats["quorate_verify_backup"]
        assert [archive["good"] for archive in stats["archives"]] == [True]
        return {each["source"]: (each["result"], each["problem"]) for each in stats["data"]}

    def findings(self):
        """The findings about data, by ID. The report includes health."""
        run = self.run("report", report_directory=str(self.directory))
        (swarm,) = run.stats["quorate_health"]["swarms"]
        return {each["id"]: each for each in swarm["findings"] if each["id"].startswith(("data_", "recovery_point"))}

    def row(self, volume):
        """Its last backup and last verification in the Markdown page."""
        (line,) = (
            each for each in (self.directory / "quorate-swarm.md").read_text().splitlines() if f"| {volume} |" in each
        )
        return [re.sub(r"2\d{3}[-\d]+T[:\d]+Z", "TIME", cell.strip()) for cell in line.split("|")[4:6]]

    def metrics(self):
        return "".join(path.read_text() for path in (self.directory / "metrics").iterdir())

    def inventory(self):
        commands = ("volume ls --quiet", "ps --all --quiet", "images --all --format={{.ID}},{{.Repository}}:{{.Tag}}")
        return [sorted(self.host.docker(*command.split()).split()) for command in commands]

    def create(self, name, image, volumes, labels):
        script = "".join(f"echo {target} > /{target}/file; " for target in volumes) + "exec sleep 9999"
        self.host.docker(
            *("service", "create", "--quiet", "--no-resolve-image", "--stop-signal=KILL", f"--name={name}"),
            *(f"--mount=source={name}-{target},target=/{target}" for target in volumes),
            *(f"--label={label}={value}" for label, value in labels.items()),
            *("--entrypoint=sh", image, "-c", script),
        )


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory):
    site = Site(lab_factory(managers=1, workers=0), playbook, tmp_path_factory.mktemp("evidence"))
    site.db = databases.deploy(site.host, "postgresql", labels=databases.recipe_labels("postgresql"))
    site.db.container().fill(5)
    site.host.run(f"docker create --name=base {IMAGE} && docker commit base notes:1 && docker rm --volumes base")
    site.create("notes", "notes:1", "ab", {LABEL: "true", f"{LABEL}.check": NOTES_CHECK, f"{LABEL}.image": "true"})
    site.create("files", IMAGE, "a", {LABEL: "true", f"{LABEL}.method": "live"})
    site.create("other", IMAGE, "a", {})
    return site


def test_before_the_first_backup(site):
    site.host.run(
        "mkdir '/srv/<b>[x](y)' && docker service update --quiet --mount-add 'type=bind,source=/srv/<b>[x](y),target=/x' other"
    )
    found = site.findings()
    assert found.keys() == {"data_backup_missing", "data_not_selected"}
    assert "volume db-data on m1" in found["data_backup_missing"]["what"]
    assert "volume other-a on m1" in found["data_not_selected"]["what"]
    assert site.row("db-data") == ["✕ none", "none"]
    assert site.row(r"/srv/&lt;b>\[x](y)") == ["none", "none"]
    assert "/srv/<b>" not in (site.directory / "quorate-swarm.html").read_text()
    assert not (site.directory / "repository").exists()


def test_sound_copies_pass_and_nothing_is_left(site):
    site.run("backup_data")
    site.host.docker("service", "rm", "notes")
    wait_until(lambda: site.host.run("docker rmi notes:1", check=False).returncode == 0, timeout=60, what="no notes")
    before = site.inventory()
    assert site.verify() == {
        "db-data": ("checked", ""),
        "notes-a": ("checked", ""),
        "notes-b": ("checked", ""),
        "files-a": ("restored", ""),
    }
    assert site.inventory() == before


def test_the_report_and_the_metrics_show_the_backups(site, tmp_path):
    assert site.findings().keys() == {"data_not_selected"}
    assert site.row("db-data") == ["TIME (dump)", "TIME (checked; point TIME)"]
    assert site.row("files-a") == ["TIME (LIVE copy)", "TIME (restored, not checked; point TIME)"]
    subprocess.run(["promtool", "check", "metrics"], input=site.metrics(), text=True, check=True)
    panels = [each for each in json.loads(DASHBOARD.read_text())["panels"] if "data backups" in each["description"]]
    with prometheus(site.directory / "metrics", tmp_path) as series:
        assert [len(series(each["targets"][0]["expr"].replace("$cluster", ".*"))) for each in panels] == [4, 4, 1]


def test_the_run_after_a_kill_cleans_up(site):
    before = site.inventory()
    options = {"verify_backup_data_select": "service/notes", "swarm_data_services": {"notes": {"check": "sleep 600"}}}
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        killed = pool.submit(site.verify, fails=True, **options)
        wait_until(lambda: site.host.docker("ps", "--quiet", "--filter=name=one-off"), timeout=180, what="the check")
        site.host.run("kill -KILL $(lslocks --noheadings --output=PID,PATH | awk '/quorate-swarm-data/ {print $1}')")
        assert {result for result, dummy in killed.result().values()} == {"untested"}
    assert all(now != then for now, then in zip(site.inventory(), before, strict=True))
    assert site.verify(verify_backup_data_select="volume/files-a") == {"files-a": ("restored", "")}
    assert site.inventory() == before


def test_a_corrupt_copy_that_starts_fails(site):
    table = site.db.container().sql("CHECKPOINT; SELECT pg_relation_filepath('filler');").split()[-1]
    site.host.docker("service", "scale", "--detach", "db=0")
    site.db.wait(tasks=0)
    with (site.host.docker_directory / "volumes/db-data/_data" / table).open("r+b") as file:
        file.seek(2 * 1024 * 1024)
        file.write(b"\x55" * 65536)
    site.host.docker("service", "scale", "--detach", "db=1")
    assert site.db.container().answers()
    site.run("backup_data", swarm_data_services={"db": {"method": "pause"}})
    found = site.verify(fails=True, swarm_recovery_point="latest")
    assert found["files-a"] == ("restored", "")
    assert found["db-data"][0] == "failed"
    assert re.search("service db: .*(checksum verification failed|Bad checksums)", found["db-data"][1])


def test_a_failed_backup_and_a_failed_verification_are_reported(site):
    site.run("backup_data", fails=True, swarm_data_services={"db": {"dump": "exit 3", "restore": "cat"}})
    assert re.search(r"^quorate_swarm_data_backup_complete\S+ 0$", site.metrics(), re.MULTILINE)
    assert re.search(
        r'^quorate_swarm_recovery_point_volume\S+source="db-data",method="pause"', site.metrics(), re.MULTILINE
    )
    found = site.findings()
    kept = found.pop("data_copy_kept")  # the dump from before the paused copy
    assert kept["severity"] == "info" and "volume db-data of m1" in kept["what"]
    assert found.keys() == {"data_verification_failed", "recovery_point_incomplete", "data_not_selected"}
    # The last backup is the copy that a restore would take.
    assert site.row("db-data") == ["TIME (dump)", "✕ TIME (FAILED; point TIME)"]
    # Its service is gone, but an older point has the volume, and the record is cumulative.
    assert site.row("notes-a") == ["TIME (paused copy)", "TIME (checked; point TIME)"]
