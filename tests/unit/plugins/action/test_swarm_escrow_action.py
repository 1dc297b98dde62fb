# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action plugin: it uses the escrow of the site, and shows keys only when they are asked for."""

from __future__ import annotations

import base64
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleActionFail
from ansible.module_utils import secrets as masking
from ansible.parsing.vault import VaultSecret

from ansible_collections.quorate.swarm.plugins.action.swarm_escrow import ARGUMENTS, ActionModule
from ansible_collections.quorate.swarm.plugins.modules import swarm_escrow
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrow import BadEscrow, ProgramStore

CLUSTER = "2jt0p6gm4hn0gyvm1wtvzf0f5"
KEYS = ["SWMKEY-1-" + base64.b64encode(bytes([number]) * 32).decode().rstrip("=") for number in range(3)]
SECRETS = (("default", VaultSecret(b"a password")),)


def run(file: Path | None, *, secrets: Any = SECRETS, check: bool = False, no_log: bool = True, **args: Any) -> Any:
    task = SimpleNamespace(args=args, no_log=no_log, check_mode=check, async_val=0, diff=False, action="escrow")
    loader = SimpleNamespace(_vault=SimpleNamespace(secrets=secrets))
    plugin = ActionModule.__new__(ActionModule)
    plugin._task, plugin._loader, plugin._load_name = task, loader, "quorate.swarm.swarm_escrow"
    plugin._templar = SimpleNamespace(template=lambda value: value)
    plugin._connection = SimpleNamespace(_shell=SimpleNamespace(tmpdir=None))
    plugin._cleanup_remote_tmp, plugin._supports_async, plugin._supports_check_mode = False, False, True
    return plugin.run(task_vars={"swarm_escrow_file": str(file or "")})


def test_keys_go_in_and_come_out(tmp_path: Path) -> None:
    path = tmp_path / "keys.json"
    assert run(path)["entries"] == []
    first = run(path, cluster_id=CLUSTER, keys=KEYS[:2])
    assert first["changed"]
    assert "SWMKEY" not in str(first)
    assert not run(path, cluster_id=CLUSTER, keys=KEYS[:1])["changed"]
    old = first["entries"][1]["fingerprint"]
    second = run(path, cluster_id=CLUSTER, retire=[old], return_keys=True)
    assert second["changed"]
    assert [entry["key"] for entry in second["entries"]] == KEYS[:2]
    assert [entry["fingerprint"] for entry in second["entries"] if entry["retired"]] == [old]
    assert run(path, cluster_id="m" * 25)["entries"] == []


def test_check_mode_writes_nothing(tmp_path: Path) -> None:
    assert run(tmp_path / "keys.json", cluster_id=CLUSTER, keys=KEYS, check=True)["changed"]
    assert not (tmp_path / "keys.json").exists()


def test_keys_are_returned_only_to_a_task_that_does_not_log(tmp_path: Path) -> None:
    with pytest.raises(AnsibleActionFail, match="set no_log to true"):
        run(tmp_path / "keys.json", return_keys=True, no_log=False)


def test_what_a_run_prints_never_shows_a_key_of_the_escrow(tmp_path: Path) -> None:
    """As a task without no_log would, to which an operator hands one."""
    key = "SWMKEY-1-" + base64.b64encode(b"of this test only".ljust(32)).decode().rstrip("=")
    run(tmp_path / "keys.json", cluster_id=CLUSTER, keys=[key])
    assert key not in masking.mask_secrets(f"the key is {key}")


def test_a_site_without_escrow(tmp_path: Path) -> None:
    assert run(None)["entries"] is None
    assert "no escrow is configured" in run(None, cluster_id=CLUSTER, keys=KEYS)["msg"]


@pytest.mark.parametrize("secrets", [None, []])
def test_a_run_without_vault_secret_is_told(tmp_path: Path, secrets: Any) -> None:
    result = run(tmp_path / "keys.json", cluster_id=CLUSTER, keys=KEYS, secrets=secrets)
    assert (result["failed"], result["error"]) == (True, "bad_escrow")
    assert "this run has no vault secret" in result["msg"]
    assert "SWMKEY" not in str(result)


@pytest.mark.parametrize("args", [{"keys": KEYS}, {"retire": ["uk1:0"]}, {"path": "x"}])
def test_wrong_options_are_refused(args: dict[str, Any]) -> None:
    with pytest.raises(AnsibleActionFail):
        run(None, **args)


def test_documentation_is_that_of_the_options() -> None:
    documented = yaml.safe_load(swarm_escrow.DOCUMENTATION)["options"]
    fields = ("type", "elements", "default")
    plain = {name: {k: v for k, v in option.items() if k in fields} for name, option in documented.items()}
    assert plain == {name: {k: v for k, v in option.items() if k in fields} for name, option in ARGUMENTS.items()}


def test_a_mistyped_file_is_named_without_guessing_another_swarms_file(tmp_path, monkeypatch):
    run(tmp_path / "unlock_keys.json", cluster_id=CLUSTER, keys=KEYS)
    warnings = []
    monkeypatch.setattr("ansible.utils.display.Display.warning", lambda self, text: warnings.append(text))
    run(tmp_path / "unlock_keys.json")
    assert warnings == []
    run(tmp_path / "unlock-keys.json")
    run(tmp_path / "nowhere/unlock_keys.json")
    assert f"{tmp_path}/unlock-keys.json does not exist" in warnings[0]
    assert "unlock_keys.json" not in warnings[0]
    assert "Its directory does not exist either" in warnings[1]


def test_the_remedies_for_a_missing_escrow_and_program(tmp_path):
    assert "Set swarm_escrow_file or swarm_escrow_program" in run(None, cluster_id=CLUSTER, keys=KEYS)["msg"]
    assert run(tmp_path / "keys.json", cluster_id=CLUSTER, keys=KEYS)["changed"]

    program = tmp_path / "escrow"
    program.write_text("#!/bin/sh\n")
    with pytest.raises(BadEscrow, match="Set swarm_escrow_program to an executable file"):
        ProgramStore(program).read()
    program.chmod(0o700)
    assert not ProgramStore(program).read()
