# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The roles that read recovery points take the newest good copies, and the declarations of the point."""

from __future__ import annotations

import json
import tempfile
import time
from unittest import mock

import pytest
import simulated_modules
from cases import BLUE, data_of, swarm_with_data
from interpreter import Run
from test_cancel_restore import kill
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_verify import DataVerifyResult, TrialResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore import report as restore_report
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import evidence

pytestmark = pytest.mark.slow

QUEUE = {"restore_data": "service/queue", "restore_data_confirmed": True}


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path, None)


@pytest.fixture
def options(site):
    return swarm_with_data(site)


def back_up(site, options, content, *, days_ago):
    site.world.hosts["m1"]["data"]["queue-1"] = content
    with mock.patch("time.time", return_value=time.time() - days_ago * 86400):
        return Run(site.world, "backup_data", options)


def restored(site, options):
    run = Run(site.world, "restore_data", {**options, **QUEUE})
    assert not run.failures
    return data_of(site)["m1"]["queue-1"]


def verify(site, options, monkeypatch, results):
    """`results` has the result of each content that does not pass."""

    def trials(call):
        stored = [json.loads(each.read_text()) for each in site.controller.glob("repository/volumes*/*.json")]
        by_id = {each["id"]: results.get(each["files"].get("content")) for each in stored}
        found = [by_id[call.options["snapshots"][each["snapshots"][0]]["snapshot"]] for each in call.options["trials"]]
        result = DataVerifyResult(not any(found), [TrialResult(each or "checked", each or "") for each in found], [])
        return encode(result)

    monkeypatch.setattr(evidence, "create_temporary_directory", lambda: tempfile.mkdtemp(dir=site.world.folder))
    monkeypatch.setitem(simulated_modules.MODULES, "swarm_data_verify", trials)
    return Run(site.world, "verify_backup", {**options, "verify_backup_data": True})


def test_a_copy_that_fails_verification_is_passed_over_until_it_passes(site, options, monkeypatch):
    back_up(site, options, "monday", days_ago=3)
    back_up(site, options, "tuesday", days_ago=2)
    assert "NOT VERIFIED" in verify(site, options, monkeypatch, {"tuesday": "untested"}).failures["m1"]
    assert restored(site, options) == "tuesday"
    for dummy in range(2):  # the second run has an older, good copy to fall back on
        assert "NOT GOOD: failed" in verify(site, options, monkeypatch, {"tuesday": "failed"}).failures["m1"]
        assert restored(site, options) == "monday"
    assert not verify(site, options, monkeypatch, {}).failures
    assert restored(site, options) == "tuesday"


def test_a_rerun_keeps_its_copies_after_a_backup_and_a_verification(site, options, monkeypatch):
    back_up(site, options, "monday", days_ago=3)
    back_up(site, options, "tuesday", days_ago=2)
    site.world.hosts["m1"]["data"]["queue-1"] = "spoilt"
    kill(site, {**options, **QUEUE}, moved=1)
    assert verify(site, options, monkeypatch, {"tuesday": "failed"}).failures
    assert Run(site.world, "backup_data", options).failures
    assert restored(site, options) == "tuesday"
    assert data_of(site)["m1"] == {"queue-1": "tuesday", "queue-1.before-restore": "spoilt"}


@pytest.mark.parametrize(("role", "modules"), [("restore", {"swarm_restore"}), ("replay", {"swarm_bring_back"})])
def test_a_lost_swarm_gets_the_newest_copies_and_the_declarations(site, options, monkeypatch, role, modules):
    full, declared, seen = "a full queue " * 100, {"swarm_disposable_volumes": ["cache"]}, {}
    back_up(site, options, full, days_ago=3)
    site.world.hosts["w1"]["data"]["db"] = "newer orders"
    back_up(site, {**options, **declared}, "", days_ago=2)
    for name in site.world.hosts:
        site.world.lose(name)
    if role == "replay":
        site.world.hosts, site.world.swarms = {}, {}
        site.world.add_swarm(BLUE, ["m1", "m2", "m3"], ["w1"])
    for name in modules:

        def record(call, name=name, module=simulated_modules.MODULES[name]):
            seen[name] = call.options["disposable_volumes"]
            return module(call)

        monkeypatch.setitem(simulated_modules.MODULES, name, record)
    more = {"swarm_recovery_point": "latest", f"{role}_confirmed": True, "swarm_disposable_volumes": ["tmp"]}
    run = Run(site.world, role, {**options, **more})
    assert not run.failures and "-e swarm_data_points=volume/queue-1=" in " ".join(run.lines)
    assert (data_of(site)["m1"]["queue-1"], data_of(site)["w1"]["db"]) == ("", "newer orders")
    assert seen == {name: ["tmp", "cache"] for name in modules}


def test_an_emptied_volume_that_is_named_gets_its_last_content(site, options):
    back_up(site, options, "monday", days_ago=3)
    back_up(site, options, "", days_ago=2)
    run = Run(site.world, "restore_data", {**options, "restore_data": "volume/queue-1", "restore_data_confirmed": True})
    assert not run.failures and data_of(site)["m1"]["queue-1"] == "monday"
    assert "WARNING: service queue gets older data" in " ".join(run.lines)


def test_the_verdict_of_a_restore_names_the_service_with_older_data(site, options, monkeypatch):
    back_up(site, options, "monday", days_ago=3)
    back_up(site, options, "tuesday", days_ago=2)
    assert verify(site, options, monkeypatch, {"tuesday": "failed"}).failures
    for name in site.world.hosts:
        site.world.lose(name)
    verdicts = []
    report = restore_report.report_older_data
    monkeypatch.setattr(
        restore_report, "report_older_data", lambda plan, older: (report(plan, older), verdicts.extend(plan.verdict))
    )
    run = Run(site.world, "restore", {**options, "swarm_recovery_point": "latest", "restore_confirmed": True})
    assert not run.failures and data_of(site)["m1"]["queue-1"] == "monday"
    assert verdicts[-1].startswith("  service queue gets older data")


def test_restoring_older_files_names_no_service(site, options):
    back_up(site, options, "monday", days_ago=3)
    del site.world.hosts["m1"]["data"]["queue-1"]
    assert Run(site.world, "backup_data", options).failures
    said = " ".join(Run(site.world, "restore_files", {**options, "restore_files_source": "volume/queue-1"}).lines)
    assert "From the older recovery point" in said
    assert "gets older data" not in said


@pytest.mark.parametrize(
    ("name", "is_known"),
    [("volume/queue-1", True), ("volume/db", True), ("service/queue", True), ("all", True), ("volume/quue-1", False)],
)
def test_giving_up_warns_of_a_name_that_matches_nothing(site, options, name, is_known):
    back_up(site, options, "monday", days_ago=3)
    del site.world.hosts["m1"]["data"]["queue-1"]
    run = Run(site.world, "backup_data", {**options, "backup_data_give_up": ["service/queue", name]})
    warnings = [line.strip() for line in run.lines if "matches nothing" in line]
    assert not run.failures
    assert warnings == ([] if is_known else [f"WARNING: {name} in backup_data_give_up matches nothing"])
