# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example repository of the released commit 1396835, unchanged, on the hosts that today's example is tested on."""

from __future__ import annotations

import shutil
from pathlib import Path

from helpers.restore import engine_off, fetch, identity, managers
from helpers.runner import STATS, collections_path
from test_existing_repo import DATA_ROOTS, lab, only_archive, places

from quorate_lab.process import wait_until

__all__ = ["lab", "places"]  # fixtures

EXAMPLE = Path(__file__).parent / "fixtures/1396835/infra-repo"


def test_nightly_and_restore_have_their_old_effects(lab, places, playbook, tmp_path):
    project = shutil.copytree(EXAMPLE, tmp_path / "infra-repo")
    (project / "collections/ansible_collections").symlink_to(Path(collections_path()) / "ansible_collections")

    run = playbook(lab, "playbooks/nightly.yml", project=project, inventory=places, env=STATS)
    host, archive = only_archive(lab)
    assert archive.startswith("/srv/backups/swarm/")
    assert len(run.stats["quorate_health"]["swarms"]) == 1
    assert "1 of 1 archives good at level raft" in run.stdout
    assert run.stderr.count("]: backup_directory is deprecated") == 1

    before, copy = identity(host), fetch(host, archive, tmp_path)
    for name, (dummy, root) in DATA_ROOTS.items():
        engine_off(lab.hosts[name])
        lab.hosts[name].run(f"rm -r {root}/swarm && systemctl start docker")
    typed = ["-e", f"restore_host=manager{host.name[1:]}", "-e", f"restore_archive={copy}"]
    playbook(lab, "playbooks/restore.yml", {"restore_confirmed": True}, typed, project=project, inventory=places)
    assert identity(host) == before
    wait_until(lambda: managers(host) == set(DATA_ROOTS), timeout=60, what="all managers")
