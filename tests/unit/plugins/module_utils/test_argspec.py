# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorate.swarm.plugins.module_utils import argspec
from ansible_collections.quorate.swarm.plugins.module_utils.archive.places import PLACE_ARGUMENTS
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.documented import fragment


@pytest.mark.parametrize(
    ("arguments", "names"),
    [
        (argspec.DOCKER, "docker"),
        (argspec.DAEMON, "daemon"),
        (argspec.ESCROW, "escrow"),
        (argspec.UNLOCK_KEYS, "escrow.unlock_keys"),
        (argspec.WAIT, "timeouts.wait"),
        (argspec.SETTLE, "timeouts.settle"),
        (argspec.DEAD_MAN, "timeouts.dead_man"),
        (PLACE_ARGUMENTS, "place restic"),
    ],
)
def test_fragment_and_arguments_agree(arguments: dict[str, Any], names: str) -> None:
    documented = {}
    for name in names.split():
        documented.update(fragment(f"quorate.swarm.{name}"))
    for name, option in arguments.items():
        for key in ("type", "default", "aliases", "choices"):
            assert documented[name].get(key) == option.get(key), (name, key)
    assert set(documented) == set(arguments)


def test_the_environment_is_a_fall_back(run_module: RunModule, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("DOCKER_HOST", "tcp://m1:2376")
    monkeypatch.setenv("DOCKER_TLS_VERIFY", "1")
    monkeypatch.setenv("DOCKER_API_VERSION", "1.40")

    def main() -> None:
        module = AnsibleModule(argspec.DOCKER)
        module.exit_json(params={name: module.params[name] for name in argspec.DOCKER})

    assert run_module(main)["params"] == {
        "timeout": 60,
        "docker_host": "tcp://m1:2376",
        "tls": False,
        "validate_certs": True,
        "ca_path": None,
        "client_cert": None,
        "client_key": None,
        "api_version": "auto",  # the pin of the docker command is not meant for the modules
    }
    assert run_module(main, docker_host="unix:///run/docker.sock")["params"]["docker_host"] == "unix:///run/docker.sock"


def test_the_folder_of_the_docker_command_is_used(run_module: RunModule, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("DOCKER_CERT_PATH", "/certs")

    def main() -> None:
        module = AnsibleModule(argspec.DOCKER)
        module.exit_json(found=[module.params[name] for name in ("ca_path", "client_cert", "client_key")])

    assert run_module(main)["found"] == ["/certs/ca.pem", "/certs/cert.pem", "/certs/key.pem"]
    assert run_module(main, ca_path="/ca")["found"] == ["/ca", "/certs/cert.pem", "/certs/key.pem"]
