# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import SchedulerNode
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.engine_setup import engine_use
from ansible_collections.quorate.swarm.plugins.module_utils.results.engine_setup import EngineSetup, Limit
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.nodes.engine_changes import (
    EngineChange,
    after_upgrade,
    engine_warnings,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import api_node

ENGINE = EngineSetup("28.5.2", "1.24", "classic", open_files=Limit(1048576, 1048576), settings={})
MANAGER = SchedulerNode.from_api(api_node("m1", role="manager"))
WORKER = SchedulerNode.from_api(api_node("w1", role="worker"))
NOFILE = {"Name": "nofile", "Soft": 9000, "Hard": 9000}
TEMPLATES = {
    "proxy": {
        "ContainerSpec": {"Image": "traefik:v3.0", "Mounts": [{"Type": "bind", "Source": "/var/run/docker.sock"}]},
        "Placement": {"Constraints": ["node.role==manager"]},
    },
    "db": {
        "ContainerSpec": {"Image": "10.1.2.3:5000/db", "Ulimits": [NOFILE], "DNSConfig": {"Nameservers": ["10.1.0.1"]}},
        "Resources": {"Reservations": {"GenericResources": [{"DiscreteResourceSpec": {"Kind": "GPU", "Value": 1}}]}},
    },
}
USES = {name: engine_use({"TaskTemplate": template}, [MANAGER, WORKER]) for name, template in TEMPLATES.items()}


def warnings(old, new, place=MANAGER, uses=USES):
    return engine_warnings([EngineChange("host", place.node.id, replace(ENGINE, **old), replace(ENGINE, **new))], uses)


@pytest.mark.parametrize(("old", "count"), [("amd64", 1), ("arm64", 0), ("", 0)])
def test_another_architecture_is_named_with_the_services_of_the_node(old, count):
    texts = warnings({"architecture": old}, {"architecture": "arm64"}, WORKER)
    assert ["from amd64 to arm64" in text and "may affect db." in text for text in texts] == [True] * count


def test_a_higher_minimum_matters_only_where_a_client_may_run():
    new = {"version": "29.7.2", "min_api_version": "1.40"}
    (text,) = warnings({"min_api_version": "1.12"}, new)
    assert "may affect proxy." in text
    assert text.endswith('"min-api-version": "1.24"')
    assert not warnings({}, new, WORKER)


def test_the_advised_limit_is_one_that_the_new_host_can_grant():
    (text,) = warnings({}, {"open_files": Limit(1024, 524288)})
    assert "may affect proxy." in text
    assert text.endswith('"default-ulimits": {"nofile": {"Name": "nofile", "Soft": 524288, "Hard": 524288}}')


@pytest.mark.parametrize(
    ("name", "old", "new", "service", "line"),
    [
        ("insecure-registries", ["10.1.0.0/16"], ["other"], "db", '["other", "10.1.0.0/16", "127.0.0.0/8"]'),
        ("insecure-registries", ["10.1.2.3:5000"], None, "db", '["10.1.2.3:5000", "127.0.0.0/8"]'),
        ("insecure-registries", ["10.1.2.3:5000"], ["127.0.0.0/8"], "db", '["127.0.0.0/8", "10.1.2.3:5000"]'),
        ("registry-mirrors", ["https://hub"], None, "proxy", '["https://hub"]'),
        ("node-generic-resources", ["GPU=a"], None, "db", '["GPU=a"]'),
        ("dns", ["10.1.0.2"], None, "proxy", '["10.1.0.2"]'),
    ],
)
def test_a_missing_setting(name, old, new, service, line):
    (text,) = warnings({"settings": {name: old}}, {"settings": {name: new} if new else {}})
    assert f"may affect {service}." in text
    assert text.endswith(f'"{name}": {line}')


@pytest.mark.parametrize(
    ("field", "former", "expected"),
    [
        ("networks", {"lan": ["--opt=parent=eth0"]}, "docker network create --config-only --opt=parent=eth0 lan"),
        ("volumes", {"files": "local"}, "the definition of volume files is missing"),
        ("shares", ["/mnt/nas"], "no network file system is mounted at /mnt/nas"),
    ],
)
def test_a_definition_of_the_node_is_named_only_if_it_is_needed_and_known_to_be_missing(field, former, expected):
    mounts = [{"Type": "volume", "Source": "files"}, {"Type": "bind", "Source": "/mnt/nas/web"}]
    template = {"ContainerSpec": {"Mounts": mounts}, "Networks": [{"Target": "id"}]}
    uses = {"web": engine_use({"TaskTemplate": template}, [], {"id": {"ConfigFrom": {"Network": "lan"}}})}
    blank = {"networks": {}, "volumes": {}, "shares": []}
    (text,) = warnings({field: former}, blank, uses=uses)
    assert expected in text and "may affect web." in text
    assert not warnings({field: former}, blank)
    assert not warnings({field: former}, {field: former}, uses=uses)
    assert not warnings({field: former}, {field: None}, uses=uses)


def test_a_missing_plugin_is_named_with_or_without_users():
    old = {"plugins": {"loki:latest": "grafana/loki-docker-driver:3"}}
    assert "Install it from grafana/loki-docker-driver:3" in warnings(old, {})[0]
    uses = {"web": engine_use({"TaskTemplate": {"LogDriver": {"Name": "loki"}}}, [])}
    assert "may affect web." in warnings(old, {}, uses=uses)[0]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ({"version": "20.10.24", "min_api_version": "1.12"}, {}),
        ({}, {"open_files": Limit(65536, 524288), "image_store": "containerd"}),
        ({"settings": {"dns": ["10.1.0.2"]}}, {"settings": None}),
        ({"settings": {"dns": ["10.1.0.2"]}}, {"settings": {"dns": ["10.2.0.2"]}}),
        ({"settings": {"log-driver": "json-file", "labels": ["unused=1"], "insecure-registries": ["unused"]}}, {}),
        ({"settings": {"log-opts": {"max-size": "1m"}}}, {"settings": {"log-driver": "journald"}}),
        ({"settings": {"node-generic-resources": ["GPU=a"]}}, {"settings": {"node-generic-resources": ["GPU=b"]}}),
    ],
)
def test_harmless_differences(old, new):
    assert not warnings(old, new)


@pytest.mark.parametrize(
    ("version", "minimum", "files"), [("28.5.3", "1.24", 1048576), ("29.2.1", "1.44", 1024), ("29.10.1", "1.40", 1024)]
)
def test_an_upgrade_changes_only_the_defaults(version, minimum, files):
    upgraded = after_upgrade(ENGINE, version)
    assert (upgraded.min_api_version, upgraded.open_files.soft) == (minimum, files)
    prepared = replace(ENGINE, settings={"min-api-version": "1.24", "default-ulimits": {"nofile": NOFILE}})
    assert after_upgrade(prepared, version) == replace(prepared, version=version)
