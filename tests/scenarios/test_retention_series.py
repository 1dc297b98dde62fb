# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Backups with different retention rules share a manager and its destinations."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path
from typing import Any

from conftest import LabFactory
from helpers.backup import archives, summary
from helpers.runner import RunPlaybook

PASSWORD = "kept-from-everybody"


def test_a_run_prunes_only_its_own_series_until_it_is_asked_to_prune_all(
    lab_factory: LabFactory, playbook: RunPlaybook, tmp_path: Path
) -> None:
    variables = {"RESTIC_REPOSITORY": str(tmp_path / "restic"), "RESTIC_PASSWORD": PASSWORD}
    destinations = [
        {"host": "localhost", "directory": str(tmp_path / "copies")},
        {"host": "localhost", "environment": variables, "initialize": True},
    ]
    with lab_factory(managers=1, workers=0) as lab:
        manager = lab.host("m1")

        def back_up(keep: int, **more: Any) -> str:
            manager.run(["docker", "config", "create", f"change-{os.urandom(4).hex()}", "-"], input="x")
            copies = [{**destination, "keep_last": keep} for destination in destinations]
            return "\n".join(summary(playbook(lab, "backup", {"backup_keep": keep, "swarm_copies": copies, **more})))

        def kept() -> list[str]:
            """The names of the archives, which all three places must agree on."""
            names = sorted(Path(path).name for path in archives(manager))
            assert sorted(path.stem for path in (tmp_path / "copies").glob("swarm_*")) == names
            listed = subprocess.check_output(["restic", "snapshots", "--json"], env={**os.environ, **variables})
            assert sorted(Path(snapshot["paths"][0]).name for snapshot in json.loads(listed)) == names
            return names

        back_up(5)
        back_up(1)
        scheduled, manual = kept()
        report = back_up(1)
        oldest, newest = kept()
        assert (oldest, newest > manual) == (scheduled, True)
        assert report.count("(last5: 1)") == 3
        assert "left alone" not in back_up(1, swarm_prune_all_series=True)
        (last,) = kept()
        assert last > newest
