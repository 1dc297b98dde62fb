# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The escrow of unlock keys on the controller: kept in a file, kept by the programs of the documentation, and every reason to refuse.

No lab: nothing is done on the hosts of the play.
"""

from __future__ import annotations

import json
import stat
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
from helpers.controller import running_controller
from helpers.escrow import CLUSTER, KEYS, Escrow
from helpers.runner import Runner
from helpers.vault import Vault, running_vault

EXAMPLES = Path(__file__).resolve().parents[2] / "docs/examples"


@pytest.fixture
def escrow(tmp_path: Path) -> Escrow:
    return Escrow(tmp_path)


def use(
    runner: Runner,
    escrow: Escrow,
    *calls: Mapping[str, Any],
    args: tuple[str, ...] | None = None,
    env: Mapping[str, str] | None = None,
    **configuration: str,
) -> list[Any]:
    """Call swarm_escrow several times for a host that does not exist, each time with these options.

    Returns for each call the keys that it found, or the message of its failure.
    """
    kept = escrow.directory / "outcomes.json"
    tasks: list[dict[str, Any]] = []
    for options in calls:
        call = {"quorate.swarm.swarm_escrow": {"return_keys": True, **options}, "register": "answer"}
        outcome = "{{ answer.msg | default(answer.entries, true) }}"
        note = {"set_fact": {"outcomes": "{{ outcomes | default([]) + [" + outcome[2:-2] + "] }}"}}
        tasks += [{**call, "ignore_errors": True, "no_log": True}, {**note, "no_log": True}]
    copy = {"content": "{{ outcomes | to_json }}", "dest": str(kept)}
    tasks.append({"copy": copy, "check_mode": False, "delegate_to": "localhost", "no_log": True})
    inventory = escrow.directory / "inventory"
    local = "ansible_connection=local ansible_python_interpreter='{{ ansible_playbook_python }}'"
    inventory.write_text(f"gone.invalid\nlocalhost {local}\n")
    runner.playbook(
        None,  # type: ignore[arg-type] # the inventory is given
        [{"hosts": "gone.invalid", "gather_facts": False, "tasks": tasks}],
        {"swarm_escrow_file": str(escrow.path), **configuration},
        args=escrow.args if args is None else args,
        inventory=inventory,
        env=env,
    )
    outcomes: list[Any] = json.loads(kept.read_text())
    kept.unlink()
    return outcomes


def put(*keys: str, **options: Any) -> dict[str, Any]:
    return {"cluster_id": CLUSTER, "keys": keys, **options}


def keys(outcome: list[dict[str, str]]) -> list[str]:
    return [entry["key"] for entry in outcome]


def test_keys_are_stored_and_read_with_their_history(runner: Runner, escrow: Escrow) -> None:
    outcomes = use(runner, escrow, {}, put(KEYS[0]), put(KEYS[1], KEYS[0]), {"cluster_id": "x" * 25})
    assert outcomes[0] == outcomes[3] == []
    assert outcomes[2] == escrow.entries()
    assert sorted(keys(outcomes[2])) == KEYS[:2]

    old = next(entry["fingerprint"] for entry in escrow.entries() if entry["key"] == KEYS[0])
    ((new, retired),) = use(runner, escrow, put(retire=[old]))
    assert (new["key"], retired["key"]) == (KEYS[1], KEYS[0])
    assert retired["retired"]
    before = escrow.path.read_bytes()
    use(runner, escrow, put(KEYS[2]), args=(*escrow.args, "--check"))
    use(runner, escrow, put(*KEYS[:2]))
    assert escrow.path.read_bytes() == before
    assert stat.S_IMODE(escrow.path.stat().st_mode) == 0o600
    assert escrow.path.read_text().startswith("$ANSIBLE_VAULT;")
    assert escrow.leaks(escrow.directory) == []


def test_bad_keys_and_settings_are_refused_and_change_nothing(runner: Runner, escrow: Escrow) -> None:
    use(runner, escrow, put(KEYS[0]))
    before = escrow.path.read_bytes()
    reasons = use(runner, escrow, put("SWMKEY-1-oops"), {**put(KEYS[1]), "cluster_id": "red"}, {"keys": KEYS})
    expected = ("Could not read unlock key 1 of 1", "its cluster_id is not the ID of a swarm", "set cluster_id")
    assert [text in reason for reason, text in zip(reasons, expected, strict=True)] == [True] * 3
    (reason,) = use(runner, escrow, put(KEYS[1]), swarm_escrow_program="/program")
    assert "both swarm_escrow_file and swarm_escrow_program are set" in reason
    (reason,) = use(runner, escrow, put(KEYS[1]), swarm_escrow_file="")
    assert "no escrow is configured. Set swarm_escrow_file" in reason
    (reason,) = use(runner, escrow, put(KEYS[1]), args=())
    assert "this run has no vault secret" in reason
    other = escrow.password_file("other", "wrong")
    reasons = use(runner, escrow, put(KEYS[1]), {}, args=("--vault-password-file", str(other)))
    assert all("no vault secret of this run decrypts it (vault IDs: default)" in reason for reason in reasons)
    assert escrow.path.read_bytes() == before


@pytest.fixture
def vault() -> Iterator[Vault]:
    with running_vault() as running:
        yield running


def test_the_program_for_hashicorp_vault(runner: Runner, escrow: Escrow, vault: Vault) -> None:
    configuration = {"swarm_escrow_file": "", "swarm_escrow_program": str(EXAMPLES / "escrow_hashi_vault.py")}
    env = vault.env
    outcomes = use(runner, escrow, {}, put(KEYS[0]), put(KEYS[1]), put(KEYS[1]), args=(), env=env, **configuration)
    assert outcomes[0] == []
    assert sorted(keys(outcomes[3])) == KEYS[:2]
    assert vault.secrets["quorate/unlock_keys"][-1] == {"schema": 1, "unlock_keys": outcomes[3]}
    assert len(vault.secrets["quorate/unlock_keys"]) == 2, "a key that is there is not written again"
    (reason,) = use(runner, escrow, {}, args=(), env={**env, "VAULT_TOKEN": "another"}, **configuration)
    assert "Vault answered 403: " in reason


def test_the_program_for_awx(runner: Runner, escrow: Escrow) -> None:
    configuration = {"swarm_escrow_file": "", "swarm_escrow_program": str(EXAMPLES / "awx/escrow.py")}
    given = escrow.directory / "given"
    given.touch()
    with running_controller() as (address, controller):
        credential, env = controller.job_with_escrow(address, given)
        outcomes = use(runner, escrow, {}, put(KEYS[0]), put(KEYS[1]), args=(), env=env, **configuration)
        assert outcomes[0] == []
        assert sorted(keys(outcomes[2])) == KEYS[:2]
        kept = credential["inputs"]["secret"]
        assert json.loads(kept)["unlock_keys"] == outcomes[2]

        # the next job gets what this one has written; one that began before may not write over it
        given.write_text(kept)
        assert use(runner, escrow, {}, args=(), env=env, **configuration) == [outcomes[2]]
        given.write_text("")
        (reason,) = use(runner, escrow, put(KEYS[2]), args=(), env=env, **configuration)
        assert "another job has written version 2 of the keys meanwhile. Run this job again" in reason
        assert credential["inputs"]["secret"] == kept
