# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What several unit tests need: running a whole module in this process."""

from __future__ import annotations

import dataclasses
import errno
import gc
import json
import os
import socket
import sys
from pathlib import Path
from typing import Any, Callable

import pytest
from ansible.module_utils import _internal, basic, secrets
from ansible.module_utils.common import warnings

from ansible_collections.quorate.swarm.plugins.module_utils import version
from ansible_collections.quorate.swarm.plugins.module_utils.module import Host

if sys.version_info >= (3, 15):
    from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning import decoding
else:  # the Python of a node, which cannot import the controller's code
    decoding = None

COLLECTIONS_PATH = str(Path(version.__file__).parents[5])

# What run_module returns: the module's JSON result, as the controller receives it.
RunModule = Callable[..., dict[str, Any]]


def pytest_make_parametrize_id(val: object, argname: str) -> str | None:
    """Name a long parameter, such as a key that is made anew for each run, by its argument.

    Several workers collect the tests, and all must see the same names.
    """
    return argname if isinstance(val, (bytes, str)) and len(val) > 60 else None


def pytest_collection_finish() -> None:
    """Spare every later garbage collection the ten thousand collected tests."""
    gc.freeze()


@pytest.fixture(autouse=True)
def only_loopback(monkeypatch: pytest.MonkeyPatch) -> None:
    """Recorded states name real addresses, which the code probes. No such connection leaves this process."""
    connect = socket.create_connection

    def guarded(address: tuple[str, int], *args: Any, **options: Any) -> socket.socket:
        if address[0] not in ("localhost", "::1") and not address[0].startswith("127."):
            raise OSError(errno.ENETUNREACH, "Network is unreachable")
        return connect(address, *args, **options)

    monkeypatch.setattr(socket, "create_connection", guarded)


@pytest.fixture(autouse=True)
def importable_by_children(monkeypatch: pytest.MonkeyPatch) -> None:
    """A Python that a test starts imports the same collection as this process."""
    monkeypatch.setenv("PYTHONPATH", COLLECTIONS_PATH, prepend=os.pathsep)


@pytest.fixture
def default_host_matching(monkeypatch: pytest.MonkeyPatch) -> None:
    """By default, Ansible only warns about a pattern that matches no host. ansible-test makes it an error."""
    monkeypatch.setattr("ansible.constants.HOST_PATTERN_MISMATCH", "warning")


def masked(value: Any) -> Any:
    """Return a part of a result as the controller prints it."""
    if isinstance(value, dict):
        return {name: masked(part) for name, part in value.items()}
    if isinstance(value, list):
        return [masked(part) for part in value]
    return secrets.mask_secrets(value) if isinstance(value, str) else value


_REPORT = Host.report


def check_readable(result: dict[str, Any], reported: list[Any]) -> None:
    """A planner must be able to parse the JSON of a successful module with the type that the module returned."""
    if decoding and not result.get("failed") and reported and dataclasses.is_dataclass(reported[-1]):
        decoding.decode(type(reported[-1]), result)


@pytest.fixture
def run_module(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> RunModule:
    """Return a function that runs a module's main() with the given options and returns its result.

    The result is what Ansible shows of it: invocation, no_log redaction and all. With *registered* it is what later
    tasks get: the controller masks only what it prints. A failed module is told by ``result["failed"]``.
    """

    def run(
        main: Callable[[], None], *, check: bool = False, diff: bool = False, registered: bool = False, **options: Any
    ) -> dict[str, Any]:
        flags = {"_ansible_check_mode": check, "_ansible_diff": diff, "_ansible_inject_invocation": True}
        arguments = {**options, **flags}
        # It tells the journal or the syslog of this machine; the latter takes no NUL, and then the module fails by it.
        monkeypatch.setattr(basic.AnsibleModule, "log", lambda self, msg, log_args=None: None)
        monkeypatch.setattr(basic, "_ANSIBLE_ARGS", json.dumps({"ANSIBLE_MODULE_ARGS": arguments}).encode())
        monkeypatch.setattr(basic, "_ANSIBLE_PROFILE", "legacy")
        # Other tests in this process may be of the controller, where a warning goes to the terminal.
        monkeypatch.setattr(_internal, "is_controller", False)
        warnings._global_warnings.clear()  # a module begins without the warnings and the secrets of others
        monkeypatch.setattr(secrets, "_secret_masker", type(secrets._secret_masker)())
        reported: list[Any] = []
        monkeypatch.setattr(Host, "report", lambda host, part: (reported.append(part), _REPORT(host, part)))
        capsys.readouterr()
        with pytest.raises(SystemExit):
            main()
        result: dict[str, Any] = json.loads(capsys.readouterr().out)
        result.pop("_ansible_new_secrets", None)  # the controller keeps them to itself
        check_readable(result, reported)
        return result if registered else masked(result)

    return run
