# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives that older versions have made of real swarms open for ever.

Keep those that are there. Where the schema becomes another one, add an archive of the version before.
"""

from __future__ import annotations

import time
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive import listing
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.module_utils.operations.backups import check as archive_check
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery import force_new_cluster
from ansible_collections.quorate.swarm.plugins.module_utils.operations.recovery.restore import Restore
from ansible_collections.quorate.swarm.plugins.module_utils.state.node_keys import parse_unlock_key
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FakeApi
from ansible_collections.quorate.swarm.tests.unit.fake_host import FakeHost

ARCHIVES = Path(__file__).parents[2] / "fixtures" / "archives"
#: The unlock key of each archive; the swarms are gone.
UNLOCK_KEYS = {
    # 0.1.0, schema 1, m2 of three managers with engine 28.5; it has the tasks of the node in it
    "swarm_rm7bzwivcbnae79qunjkxix5z_gab28u2rwggpsul8hpratjjgl_20261217T083302Z.tar.gz": (
        "SWMKEY-1-h+OAAyRCcdBh4+171gTuVOETz0z40M2aEKdtl/hJTkk"
    ),
}


@pytest.fixture(params=["2027-01-01T00:00:00Z", "2036-01-01T00:00:00Z"], ids=["in time", "certificate expired"])
def at(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Let the archives be read then."""
    now = moment(request.param)
    monkeypatch.setattr(time, "time", lambda: now)


def test_all_of_them_are_listed() -> None:
    listed = listing.list_archives(ARCHIVES)
    assert {archive.path.name: archive.problem for archive in listed} == dict.fromkeys(UNLOCK_KEYS)


@pytest.mark.parametrize("name", UNLOCK_KEYS)
def test_it_verifies(name: str, at: None, tmp_path: Path) -> None:
    keys = [parse_unlock_key(UNLOCK_KEYS[name])]
    found = encode(archive_check.contents_of(ARCHIVES / name, level="raft", unlock_keys=keys, folder=tmp_path))
    assert [secret["name"] for secret in found["inventory"]["secrets"]] == ["token"]
    assert (found["unlock_key_is_current"], found["uncommitted"]) == (True, [])


@pytest.mark.parametrize("name", UNLOCK_KEYS)
def test_it_is_ready_to_be_restored(
    name: str, at: None, tmp_path: Path, api: FakeApi, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As far as no engine is needed, which would start from this copy."""
    host = FakeHost(tmp_path / "docker", api, node="fresh", address="10.78.22.12")
    monkeypatch.setattr(force_new_cluster, "probe_all", lambda addresses, cluster_id, monitor=None: [])
    restore = Restore(
        host.as_seen(
            archive=str(ARCHIVES / name),
            at=None,
            unlock_keys=(UNLOCK_KEYS[name],),
            allow_missing_manifest=False,
            allow_engine_downgrade=False,
            reissue_certificate="auto",
            replace_state=False,
            rotate_join_tokens=True,
            remove_nodes=[],
            replaced_nodes=[],
            allow_other_cluster=False,
            wait_timeout=0,
            dead_man_timeout=0,
        ),
    )
    assert len(restore.prepare().managers) == 3
    assert restore.facts.problems == ()
    assert sorted(path.name for path in restore.copy.iterdir()) == [
        "certificates",
        "docker-state.json",
        "raft",
        "state.json",
    ]
