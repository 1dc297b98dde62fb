# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shared settings and escrowed keys that modules get, and the time limit for a frozen host."""

from __future__ import annotations

import contextlib
import json
import signal
import subprocess
import time
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest
import yaml
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible.plugins.connection import local

from ansible_collections.quorate.swarm.plugins.action import (
    swarm_archive_info,
    swarm_data_backup,
    swarm_data_move,
    swarm_info,
)
from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls import module_action
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrowed_call import EscrowedCall
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.module_options import SHARED_OPTIONS
from ansible_collections.quorate.swarm.tests.unit.configured_escrow import configured_escrow
from ansible_collections.quorate.swarm.tests.unit.documented import MODULES, options_of

COLLECTION = Path(__file__).resolve().parents[4]
CLUSTER = "a" * 25
KEYS = [f"SWMKEY-1-{letter * 43}" for letter in "AE"]
NEW = [f"SWMKEY-1-{letter * 43}" for letter in "IM"]


class Runner(swarm_info.ActionModule):
    """The plugin for a task on m2, whose module is a function here."""

    def __init__(self, action: str, args: dict[str, Any], module: Any) -> None:
        self._task: Any = SimpleNamespace(
            action=f"quorate.swarm.{action}", args=args, timeout=0, async_val=0, delegate_to=None, check_mode=False
        )
        self._task.no_log = False
        self._task.loop = None
        self.resets: list[str] = []
        shell = SimpleNamespace(tmpdir="/tmp/x")
        self._connection: Any = SimpleNamespace(_shell=shell, reset=lambda: self.resets.append("reset"))
        self._connection._play_context = SimpleNamespace(no_log=False)
        self._templar: Any = SimpleNamespace(template=lambda value: value)
        self._loader: Any = SimpleNamespace(_vault=SimpleNamespace(secrets=[]))
        self.module = module

    def _execute_module(self, module_args: Any = None, **more: Any) -> Any:
        return self.module(module_args)

    def _remove_tmp_path(self, *dummy: Any, **more: Any) -> None:
        """There is none."""


@pytest.fixture(autouse=True)
def nothing_of_ansible(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ActionBase, "run", lambda *dummy: {})
    monkeypatch.setattr(module_action, "_SPARE", 1)


@pytest.fixture
def site(tmp_path: Path) -> dict[str, Any]:
    """The variables of a site whose escrow is a program with two keys."""
    program, store = tmp_path / "program", tmp_path / "store"
    program.write_text(f'#!/bin/sh\n[ "$1" = write ] && exec cat > {store}\n[ -f {store} ] && cat {store} || true\n')
    program.chmod(0o700)
    site = {"inventory_hostname": "m2", "swarm_escrow_program": str(program)}
    escrow = configured_escrow(site)
    assert escrow
    escrow.add(CLUSTER, KEYS)
    return site


def frozen(*dummy: Any) -> dict[str, Any]:
    """A connection that waits for a host, and tries again after every error."""
    while True:
        try:
            time.sleep(60)
        except Exception:
            continue


def test_a_frozen_host_is_unreachable() -> None:
    plugin = Runner("swarm_info", {"settle_timeout": 0}, frozen)
    with pytest.raises(AnsibleConnectionFailure, match="m2 accepted the connection, but has not answered for 1 second"):
        plugin.run(task_vars={"inventory_hostname": "m2"})
    assert plugin.resets == ["reset"]
    assert plugin._connection._shell.tmpdir is None


@pytest.mark.parametrize(
    ("module", "action"), [("swarm_archive_info", swarm_archive_info), ("swarm_data_extract", swarm_data_backup)]
)
def test_a_long_module_is_not_sent_to_a_frozen_host_but_has_no_time_limit(module, action):
    class LongRunner(Runner, action.ActionModule):
        pass

    plugin = LongRunner(module, {"repository": "/srv/restic"}, lambda options: {"alarm": signal.alarm(0)})
    plugin._connection.transport = "local"
    plugin._low_level_execute_command = lambda command, **more: {"rc": 0}
    assert plugin.run(task_vars={"inventory_hostname": "m2"}) == {"alarm": 0}
    plugin._low_level_execute_command = lambda command, **more: frozen(command)
    with pytest.raises(AnsibleConnectionFailure, match="m2 accepted the connection"):
        plugin.run(task_vars={"inventory_hostname": "m2"})


class WaitingConnection(local.Connection):
    """Waits for a client that the test has started."""

    def __init__(self, client):
        self.client = client

    def exec_command(self, *dummy):
        self.client.wait()


def test_the_client_that_waits_for_a_frozen_host_is_ended():
    with subprocess.Popen(["sleep", "10"]) as client:
        with pytest.raises(AnsibleConnectionFailure):
            Runner("swarm_info", {"settle_timeout": 0}, WaitingConnection(client).exec_command).run(task_vars={})
        assert client.poll() == -signal.SIGKILL


def test_a_host_that_answers_is_not_touched() -> None:
    before = signal.getsignal(signal.SIGALRM)
    plugin = Runner("swarm_info", {}, lambda options: {"state": "manager"})
    assert plugin.run(task_vars={"inventory_hostname": "m2"}) == {"state": "manager"}
    assert signal.getsignal(signal.SIGALRM) is before
    assert signal.alarm(0) == 0
    assert plugin.resets == []


@pytest.mark.parametrize("seconds", ["many", "1.5", 1 << 40, [1]])
def test_an_invalid_timeout_is_left_to_the_module(seconds: Any) -> None:
    assert Runner("swarm_info", {"settle_timeout": seconds}, dict).run(task_vars={}) == {"settle_timeout": seconds}


def test_nobody_becomes_root_on_the_controller_for_another_host() -> None:
    for delegate, host, without in (("localhost", "m2", True), ("localhost", "localhost", False), ("m1", "m2", False)):
        plugin, become = Runner("swarm_metrics", {}, dict), list[None]()
        plugin._task.delegate_to = delegate
        plugin._connection.set_become_plugin = become.append
        plugin.run(task_vars={"inventory_hostname": host})
        assert become == [None] * without


def test_shared_settings_fill_the_options_that_a_task_omits() -> None:
    variables = {"swarm_engine_service": "podman", "swarm_wait_timeout": "300", "swarm_dead_man_timeout": 0}
    plugin = Runner("swarm_member", {"wait_timeout": 5}, dict)
    assert plugin.run(task_vars=variables) == {"wait_timeout": 5, "service_name": "podman"}
    assert Runner("swarm_engine", {}, dict).run(task_vars=variables) == {
        "service_name": "podman",
        "dead_man_timeout": 0,
    }
    assert Runner("swarm_quorum", {}, dict).run(task_vars=variables) == {}


def test_shared_options_list_exactly_the_modules_that_have_them() -> None:
    options: dict[str, set[str]] = {}
    for module in MODULES:
        for option, about in options_of(module).items():
            if option in SHARED_OPTIONS and (option != "directory" or about.get("default")):
                options.setdefault(option, set()).add(module.removeprefix("swarm_"))
    assert options == {option: modules for option, (dummy, modules) in SHARED_OPTIONS.items()}


def test_a_failure_names_what_the_operator_types() -> None:
    options = map(say.option, ("replace_state", "allow_other_cluster", "unlock_keys"))
    said = say.text("Set {} or {}, and look at {}; move_address", *options)
    plugin = Runner("swarm_restore", {}, lambda options: {"failed": True, "msg": said})
    assert plugin.run(task_vars={}) == {"failed": True, "msg": said}
    plugin._task._role = SimpleNamespace(_role_name="restore", _role_collection="quorate.swarm")
    assert plugin.run(task_vars={})["msg"] == (
        "Set restore_replace_state or restore_allow_other_cluster, and look at swarm_unlock_keys; move_address"
    )
    plugin = Runner(
        "swarm_restore",
        {},
        lambda options: {"failed": True, "msg": say.capitalized(say.switch("move_address")) + " to move it"},
    )
    plugin._task._role = SimpleNamespace(_role_name="restore", _role_collection="quorate.swarm")
    assert plugin.run(task_vars={})["msg"] == "Add -e restore_move_address=true to move it"
    plugin = Runner(
        "swarm_node",
        {},
        lambda options: {"failed": True, "msg": say.text("give {} more seconds", say.option("wait_timeout"))},
    )
    plugin._task._role = SimpleNamespace(_role_name="swarm", _role_collection="quorate.swarm")
    assert plugin.run(task_vars={})["msg"] == "give swarm_wait_timeout more seconds"


def test_each_module_that_runs_on_a_host_has_this_plugin() -> None:
    routing = yaml.safe_load((COLLECTION / "meta/runtime.yml").read_text())["plugin_routing"]["modules"]
    own = {path.stem for path in COLLECTION.glob("plugins/action/*.py")}
    routing = {name: route for name, route in routing.items() if "tombstone" not in route}
    assert set(routing) == {path.stem for path in COLLECTION.glob("plugins/modules/swarm_*.py")} - own
    for name in (
        "swarm_data_arrival",
        "swarm_data_extract",
        "swarm_data_files_info",
        "swarm_data_restore",
        "swarm_data_verify",
        "swarm_route_info",
    ):
        assert routing.pop(name) == {"action_plugin": "quorate.swarm.swarm_data_backup"}
    assert {entry["action_plugin"] for entry in routing.values()} == {"quorate.swarm.swarm_info"}


def test_a_module_gets_the_keys_of_its_swarm_alone(site: dict[str, Any]) -> None:
    plugin = Runner("swarm_unlock", {"escrow_cluster_id": CLUSTER, "unlock_keys": ["given"]}, dict)
    assert plugin.run(task_vars=site) == {"unlock_keys": ["given", *KEYS], "escrow_cluster_id": CLUSTER}
    plugin = Runner("swarm_unlock", {"escrow_cluster_id": "b" * 25}, dict)
    assert plugin.run(task_vars=site) == {"unlock_keys": []}


def held(site: dict[str, Any]) -> dict[str, str | None]:
    """The keys in the escrow, and since when each is not needed any more."""
    escrow = configured_escrow(site)
    assert escrow
    return {entry.key: entry.retired for entry in escrow.entries()}


def fingerprint(key: str) -> str:
    return node_keys.fingerprint(node_keys.parse_unlock_key(key))


class Swarm:
    """Answers for swarm_unlock_key on a manager whose swarm has the first of some keys, and changes it to the next one."""

    def __init__(self, site: dict[str, Any], *keys: str, fails_after: bool = False) -> None:
        self.site, self.keys, self.fails_after = site, list(keys), fails_after
        self.calls: list[dict[str, Any]] = []

    def __call__(self, options: dict[str, Any]) -> dict[str, Any]:
        self.calls.append(options)
        if options.get("rotate"):
            assert self.keys[0] in held(self.site), "the current key is kept before it is changed"
            assert options["current_fingerprint"] == fingerprint(self.keys.pop(0))
            if self.fails_after:
                Path(self.site["swarm_escrow_program"]).write_text("#!/bin/sh\necho full >&2\nexit 1\n")
        return {
            "cluster_id": CLUSTER,
            "unlock_key": self.keys[0],
            "unlock_key_fingerprint": fingerprint(self.keys[0]),
            "module_stdout": f'"unlock_key": "{self.keys[0]}',
            "invocation": {"unlock_keys": KEYS},
        }


def test_a_key_is_in_the_escrow_before_and_after_it_is_changed(site: dict[str, Any]) -> None:
    swarm = Swarm(site, *NEW)
    answer = Runner("swarm_unlock_key", {"escrow_cluster_id": CLUSTER, "rotate": True}, swarm).run(task_vars=site)
    assert [call.get("rotate") for call in swarm.calls] == [None, True]
    assert set(held(site)) == {*KEYS, *NEW}
    assert "failed" not in answer
    assert [entry["retired"] for entry in answer["escrow"]] == [None] * 3
    assert "SWMKEY" not in json.dumps(answer)


@pytest.mark.parametrize("returns_key", [False, True])
def test_a_rotation_uses_the_configured_escrow_by_default(site, returns_key):
    swarm = Swarm(site, *NEW)
    plugin = Runner("swarm_unlock_key", {"rotate": True, "keep_key_file": True, "return_key": returns_key}, swarm)
    plugin._task.no_log = True
    answer = plugin.run(task_vars=site)
    assert set(held(site)) == {*KEYS, *NEW}
    assert answer.get("unlock_key") == (NEW[1] if returns_key else None)
    assert not any(call.get("keep_key_file") for call in swarm.calls[:-1]), "an older copy may be the only fallback"


def test_a_task_that_logs_does_not_get_the_key(site):
    options = {"escrow_cluster_id": CLUSTER, "return_key": True}
    assert "SWMKEY" not in json.dumps(Runner("swarm_unlock_key", options, Swarm(site, *NEW)).run(task_vars=site))


def test_a_key_that_another_host_of_the_task_made_is_stored_before_the_change(site):
    swarm = Swarm(site, KEYS[0], *NEW)

    def module(options):
        if options.get("rotate") and swarm.keys[0] == KEYS[0]:
            del swarm.keys[0]
            return {"failed": True, "error": "refused", "unlock_key_fingerprint": fingerprint(NEW[0])}
        return swarm(options)

    assert "failed" not in Runner("swarm_unlock_key", {"rotate": True}, module).run(task_vars=site)
    assert set(held(site)) == {*KEYS, *NEW}


@pytest.mark.parametrize("options", [{}, {"rotate": True, "escrow_cluster_id": ""}])
def test_a_look_and_an_empty_cluster_id_leave_the_escrow_alone(site, options):
    assert "return_key" not in Runner("swarm_unlock_key", options, dict).run(task_vars=site)


def test_an_unusable_escrow_prevents_a_rotation(site):
    calls = []

    def module(options):
        calls.append(options)
        return {"cluster_id": CLUSTER}

    Path(site["swarm_escrow_program"]).write_text("#!/bin/sh\necho sealed >&2\nexit 1\n")
    answer = Runner("swarm_unlock_key", {"rotate": True}, module).run(task_vars=site)
    assert not any(call.get("rotate") for call in calls)
    assert answer["failed"] and "sealed" in answer["msg"]


@pytest.mark.parametrize("name", ["swarm_unlock", "swarm_recover", "swarm_move", "swarm_repair", "swarm_history"])
@pytest.mark.parametrize("situation", ["usual", "check", "broken escrow"])
def test_a_recovered_key_is_stored_and_never_shown(site, name, situation):
    def module(options):
        if situation == "broken escrow":
            program.write_text("#!/bin/sh\nexit 1\n")
        recovered = NEW[0]
        return {"recovered_key": recovered, "module_stdout": recovered}

    program = Path(site["swarm_escrow_program"])
    working = program.read_text()
    plugin = Runner(name, {"escrow_cluster_id": CLUSTER}, module)
    plugin._task.check_mode = situation == "check"
    answer = plugin.run(task_vars=site)
    program.write_text(working)
    stored = {"escrowed": True, "changed": True} if situation == "usual" else {}
    assert answer == {"module_stdout": "(an unlock key)", **stored}
    assert (NEW[0] in held(site)) == bool(stored)


def test_a_key_that_is_used_again_is_no_longer_retired(site: dict[str, Any]) -> None:
    escrow = configured_escrow(site)
    assert escrow
    escrow.retire(CLUSTER, [entry.fingerprint for entry in escrow.entries()])
    Runner("swarm_unlock_key", {"escrow_cluster_id": CLUSTER}, Swarm(site, KEYS[0])).run(task_vars=site)
    assert [key for key, retired in held(site).items() if not retired] == KEYS[:1]


def test_a_new_key_that_cannot_be_stored_fails_the_task(site: dict[str, Any]) -> None:
    options = {"escrow_cluster_id": CLUSTER, "rotate": True}
    answer = Runner("swarm_unlock_key", options, Swarm(site, *NEW, fails_after=True)).run(task_vars=site)
    assert (answer["failed"], answer["error"]) == (True, "bad_escrow")
    assert "exit status 1: full. Run the program manually for details. Only the swarm has the key" in answer["msg"]
    assert answer["unlock_key_fingerprint"] == fingerprint(NEW[1])


def test_no_key_is_changed_without_an_escrow(site: dict[str, Any]) -> None:
    options = {"escrow_cluster_id": CLUSTER, "rotate": True}
    assert "there is no escrow for it" in Runner("swarm_unlock_key", options, None).run(task_vars={})["msg"]
    plugin = Runner("swarm_unlock_key", options, None)
    plugin._task.async_val = 60
    assert "Remove async" in plugin.run(task_vars=site)["msg"]
    assert Runner("swarm_unlock_key", {"escrow_cluster_id": CLUSTER}, dict).run(task_vars={}) == {}


def test_an_escrow_that_fails_is_named_without_a_key(site: dict[str, Any]) -> None:
    Path(site["swarm_escrow_program"]).write_text(f"#!/bin/sh\necho no {KEYS[0]} here >&2\nexit 3\n")
    answer = Runner("swarm_unlock", {"escrow_cluster_id": CLUSTER}, dict).run(task_vars=site)
    assert (answer["failed"], answer["error"]) == (True, "bad_escrow")
    assert "exit status 3: no (an unlock key) here" in answer["msg"]


@pytest.mark.parametrize("form", ["{},{}", "{}, {}", "{} {}", "[{}, {}]", "{}\n{}\n", '["{}", "{}"]'])
@pytest.mark.parametrize("name", ["unlock_key", "unlock_keys", "swarm_unlock_keys"])
def test_keys_reach_the_module_as_a_list_and_its_raw_output_is_hidden(name, form):
    def module(options):
        assert options == {"unlock_keys": KEYS}
        assert plugin._connection._play_context.no_log
        return {"invocation": options}

    typed = {name: form.format(*KEYS)}
    plugin = Runner("swarm_backup_info", typed if name.startswith("unlock") else {}, module)
    assert plugin.run(task_vars={"ansible_role_name": "quorate.swarm.verify_backup", **typed}) == {}
    assert not plugin._connection._play_context.no_log


def test_a_relayed_copy_is_followed_to_its_end_under_a_time_limit(monkeypatch):
    class MoveRunner(Runner, swarm_data_move.ActionModule):
        pass

    def run(state, **options):
        plugin = MoveRunner("swarm_data_move", {"state": state, **options}, answer)
        plugin._connection.transport, plugin._task.no_log = "ssh", False
        plugin._display = SimpleNamespace(display=lambda line, **style: lines.append(line))
        return plugin.run(task_vars={})

    def answer(options):
        calls.append((options.get("port"), options.get("follow"), signal.alarm(0) > 0))
        return {"progress": {"activity": "volume db", "copied": 5} if len(calls) == 1 else None}

    calls, lines, requests = [], [], []
    monkeypatch.setattr(swarm_data_move.forward, "_connect", lambda *args: [])
    monkeypatch.setattr(swarm_data_move.forward, "_request", lambda connection, socket, *words: requests.append(words))
    monkeypatch.setattr(swarm_data_move.forward, "forward_port", lambda *args: contextlib.nullcontext(7))
    assert run("relayed", address="host:22", port=1)["error"] == "refused"
    relay = run("relayed", address="fd00::1", port=9)
    run("copied", **{name: relay[name] for name in ("address", "port", "relay")})
    assert calls == [(7, None, True), (7, True, True)] and "volume db: 5" in lines[-1]
    run("closed", relay=relay["relay"])
    assert requests == [("forward", "-L", f"127.0.0.1:{relay['port']}:[fd00::1]:9"), ("exit",)]


@pytest.mark.parametrize(("delegate", "expected"), [(None, "/own"), ("m3", "/other"), ("m4", None)])
def test_the_state_directory_is_that_of_the_host_that_runs_the_module(delegate, expected):
    hosts = {"m2": {"swarm_state_directory": "/own"}, "m3": {"swarm_state_directory": "/other"}, "m4": {}}
    plugin = Runner("swarm_engine", {}, dict)
    plugin._task.delegate_to = delegate
    variables = {"inventory_hostname": "m2", "hostvars": hosts, "swarm_engine_service": "of-the-play", **hosts["m2"]}
    options = plugin.run(task_vars=variables)
    assert (options.get("state_directory"), options["service_name"]) == (expected, "of-the-play")


@pytest.mark.parametrize("has_autolock", [True, False])
def test_an_unusable_escrow_fails_only_a_task_that_would_change_the_key(site, has_autolock):
    def module(options):
        assert runner._task.check_mode or not options.get("autolock")
        return {"cluster_id": CLUSTER, "changed": bool(options.get("autolock")) and not has_autolock}

    Path(site["swarm_escrow_program"]).write_text("#!/bin/sh\nexit 1\n")
    runner = Runner("swarm_unlock_key", {"autolock": True}, module)
    assert bool(runner.run(task_vars=site).get("failed")) != has_autolock


@pytest.mark.parametrize(("check", "discards"), [(False, 1), (True, 0)])
def test_the_key_file_copy_stays_until_the_escrow_has_the_key(site, monkeypatch, check, discards):
    discard = Mock()
    monkeypatch.setattr(EscrowedCall, "_discard_key_file_copy", discard)
    runner = Runner("swarm_unlock_key", {"keep_key_file": False, "escrow_cluster_id": CLUSTER}, Swarm(site, NEW[0]))
    runner._task.check_mode = check
    assert "failed" not in runner.run(task_vars=site)
    assert discard.call_count == discards


@pytest.mark.parametrize("cluster", [{}, {"escrow_cluster_id": CLUSTER}])
@pytest.mark.parametrize(
    ("options", "check", "is_refused"),
    [
        ({"rotate": True}, False, True),
        ({"rotate": True}, True, False),
        ({"autolock": True}, False, False),
        ({"autolock": "no"}, False, False),
    ],
)
def test_a_read_only_store_prevents_only_a_new_key(site, tmp_path, cluster, options, check, is_refused):
    Path(site["swarm_escrow_program"]).write_text(f'#!/bin/sh\n[ "$1" = read ] && cat {tmp_path}/store\n')
    swarm = Swarm(site, KEYS[0], NEW[0])
    runner = Runner("swarm_unlock_key", {**cluster, **options}, swarm)
    runner._task.check_mode = check
    assert runner.run(task_vars=site).get("error") == ("refused" if is_refused else None)
    assert any(options.keys() <= call.keys() for call in swarm.calls) != is_refused


@pytest.mark.parametrize(("name", "words"), [("escrow", "no vault secret"), ("missing/escrow", "mkdir -p")])
def test_autolock_stays_off_if_the_escrow_file_cannot_be_created(tmp_path, name, words):
    def module(options):
        assert "autolock" not in options
        return {"unlock_key_fingerprint": None}

    runner = Runner("swarm_unlock_key", {"escrow_cluster_id": CLUSTER, "autolock": True}, module)
    assert words in runner.run(task_vars={"swarm_escrow_file": str(tmp_path / name)})["msg"]


@pytest.mark.parametrize("name", ["swarm_unlock", "swarm_recover", "swarm_restore"])
def test_given_keys_are_tried_although_the_escrow_is_down(site, monkeypatch, name):
    warn = Mock()
    monkeypatch.setattr("ansible.utils.display.Display.warning", warn)
    Path(site["swarm_escrow_program"]).write_text("#!/bin/sh\necho sealed >&2\nexit 1\n")
    runner = Runner(name, {"escrow_cluster_id": CLUSTER}, dict)
    assert runner.run(task_vars={**site, "swarm_unlock_keys": NEW}) == {"unlock_keys": NEW}
    assert "sealed" in warn.call_args.args[0]


@pytest.mark.parametrize(
    ("groups", "args", "expected"),
    [
        ({"swarm_managers": ["m2"], "swarm_workers": ["m2"]}, {}, KEYS),
        ({"swarm_workers": ["m2"]}, {}, []),
        ({"swarm_workers": ["m2"]}, {"unlock_keys": NEW}, NEW),
    ],
)
def test_a_host_of_the_workers_group_gets_only_the_keys_that_an_own_task_names(groups, args, expected) -> None:
    runner = Runner("swarm_unlock", args, lambda options: {"got": options["unlock_keys"]})
    variables = {"inventory_hostname": "m2", "groups": groups, "swarm_unlock_keys": KEYS}
    assert runner.run(task_vars=variables)["got"] == expected


@pytest.mark.parametrize(("role", "is_sent"), [("worker", True), ("manager", False)])
def test_no_role_sends_a_manager_token_to_a_host_of_the_workers_group(role, is_sent) -> None:
    module = Mock(return_value={})
    runner = Runner("swarm_member", {"state": role, "join_token": "token"}, module)
    runner._task._role = SimpleNamespace(_role_name="repair", _role_collection="quorate.swarm")
    result = runner.run(task_vars={"inventory_hostname": "m2", "groups": {"swarm_workers": ["m2"]}})
    assert (module.called, bool(result.get("failed"))) == (is_sent, not is_sent)
