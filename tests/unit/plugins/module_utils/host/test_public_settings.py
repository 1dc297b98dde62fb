# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.host.daemon_config import read_config
from ansible_collections.quorate.swarm.plugins.module_utils.host.public_settings import public_settings

NOFILE = {"default-ulimits": {"nofile": {"Name": "nofile", "Soft": 2048, "Hard": 4096}}}


@pytest.mark.parametrize(
    ("file", "flags", "variables", "expected"),
    [
        ({"proxies": {"http-proxy": "http://a:secret@p"}}, "--https-proxy=a:secret@p", "HTTP_PROXY=a:secret@p", {}),
        ({"log-opts": {"splunk-token": "secret", "max-size": "1m"}}, "", "", {"log-opts": {"max-size": "1m"}}),
        ({}, "--log-driver splunk --log-opt splunk-token=secret", "", {"log-driver": "splunk"}),
        ({"registry-mirrors": ["https://a:se@cret@hub?key=secret"]}, "", "", {"registry-mirrors": ["https://hub"]}),
        ({}, "--insecure-registry a:5000 --insecure-registry=b", "", {"insecure-registries": ["a:5000", "b"]}),
        ({}, "--default-ulimit nofile=2048:4096", "", NOFILE),
        ({"default-ulimits": {"nofile": {"name": "nofile", "soft": 2048, "hard": 4096}}}, "", "", NOFILE),
        ({}, "", "DOCKER_MIN_API_VERSION=1.24", {"min-api-version": "1.24"}),
        ({"dns": "a", "labels": [1], "log-opts": [], "default-ulimits": {"nofile": 1, "core": {}}}, "", "", {}),
    ],
)
def test_only_known_settings_without_secrets_are_picked(tmp_path, file, flags, variables, expected):
    path = tmp_path / "daemon.json"
    path.write_text(json.dumps(file))
    unit = f"ExecStart={{ argv[]=dockerd --config-file {path} {flags} ; ignore_errors=no }}\nEnvironment={variables}"
    assert public_settings(read_config(SimpleNamespace(definition=lambda: unit))) == expected
