# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services import creation

NETWORK: dict[str, Any] = {
    "Name": "front",
    "Id": "oldnetwork",
    "Scope": "swarm",
    "Driver": "overlay",
    "Attachable": True,
    "IPAM": {"Driver": "default", "Config": [{"Subnet": "10.0.9.0/24"}]},
    "Options": {"com.docker.network.driver.overlay.vxlanid_list": "4097", "encrypted": ""},
    "Containers": None,
}
INGRESS = {"Name": "ingress", "Ingress": True}


def service(name: str, *ports: dict[str, Any]) -> dict[str, Any]:
    return {"ID": f"id-{name}", "Spec": {"Name": name}, "Endpoint": {"Ports": list(ports)}}


def test_a_network_gets_new_addresses_unless_they_were_chosen() -> None:
    body = creation.body_of("networks", NETWORK)
    assert body["IPAM"] == {"Driver": "default", "Config": []}
    assert body["Options"] == {"encrypted": ""}
    assert (body["Name"], body["Driver"], body["Attachable"]) == ("front", "overlay", True)
    assert not {"Id", "Containers"}.intersection(body)
    assert creation.body_of("networks", NETWORK, has_address_ranges=True)["IPAM"] == NETWORK["IPAM"]


def test_a_secret_has_its_value_unless_a_driver_has_it() -> None:
    secret = {"ID": "x", "Spec": {"Name": "password", "Labels": {}}}
    assert creation.body_of("secrets", secret, payload=b"hunter2")["Data"] == "aHVudGVyMg=="
    secret["Spec"] = {"Name": "password", "Driver": {"Name": "vault"}}
    assert "Data" not in creation.body_of("secrets", secret)


def test_references_are_mapped_wherever_they_are() -> None:
    spec = {"Name": "web", "Secrets": [{"SecretID": "old1", "SecretName": "a"}], "Networks": [{"Target": "old2"}]}
    found = creation.with_ids(spec, {"old1": "new1", "old2": "new2"})
    assert found == {
        "Name": "web",
        "Secrets": [{"SecretID": "new1", "SecretName": "a"}],
        "Networks": [{"Target": "new2"}],
    }
    assert creation.with_ids(spec, {}) == spec


@pytest.mark.parametrize(
    ("port", "is_taken"),
    [
        ({"PublishedPort": 80}, True),
        ({"PublishedPort": 80, "Protocol": "udp"}, False),
        ({"PublishedPort": 81}, False),
        ({"TargetPort": 80}, False),
        ({"PublishedPort": 80, "PublishMode": "host"}, True),
        ({"PublishedPort": 443, "PublishMode": "host"}, False),
    ],
)
def test_a_port_that_another_service_has_is_an_obstacle(port: dict[str, Any], is_taken: bool) -> None:
    live: Any = {
        "networks": [INGRESS],
        "services": [service("api", {"PublishedPort": 80}, {"PublishedPort": 443, "PublishMode": "host"})],
    }
    found = list(creation.obstacles("services", {"Name": "web", "EndpointSpec": {"Ports": [port]}}, live))
    words = ["service web needs the published port 80/tcp, which service api has now"]
    assert found == (words if is_taken else [])


@pytest.mark.parametrize(("subnet", "is_taken"), [("10.0.8.0/23", True), ("10.0.10.0/24", False), ("fd00::/64", False)])
def test_addresses_that_another_network_has_are_an_obstacle(subnet: str, is_taken: bool) -> None:
    live: dict[str, Any] = {
        "networks": [{"Name": "back", "IPAM": {"Config": [{"Subnet": subnet}]}}, {"Name": "plain", "IPAM": None}]
    }
    body = creation.body_of("networks", NETWORK, has_address_ranges=True)
    words = [f"network front needs the addresses 10.0.9.0/24, and network back has {subnet} now"]
    assert list(creation.obstacles("networks", body, live)) == (words if is_taken else [])


def test_a_network_that_never_was_ready_is_not_created_as_something_else() -> None:
    body = creation.body_of("networks", {**NETWORK, "Driver": "", "IPAM": {"Driver": "", "Config": None}})
    (problem,) = creation.obstacles("networks", body, {"networks": []})
    assert problem.startswith("network front was never allocated")


def test_what_differs_is_told_by_its_path() -> None:
    before = {"Name": "web", "Mode": {"Replicated": {"Replicas": 3}}, "Labels": {}, "Ports": [80]}
    after = {"Name": "web", "Mode": {"Replicated": {"Replicas": 2}}, "Ports": [81]}
    assert list(creation.differences(before, after)) == ["Mode.Replicated.Replicas", "Ports"]


def test_a_chosen_vxlan_id_is_kept_and_has_to_be_free():
    body = creation.body_of("networks", NETWORK, has_vxlan_ids=True)
    live = {"networks": [{**NETWORK, "Name": "back"}]}
    assert list(creation.obstacles("networks", body, live)) == [
        "network front needs the VXLAN ID 4097, which network back has now"
    ]


def test_fixed_subnets_and_ports_are_created_before_automatic_ones():
    assert creation.creation_order("networks", NETWORK) < creation.creation_order("networks", {"Name": "app"})
    fixed = {"Name": "web", "EndpointSpec": {"Ports": [{"PublishedPort": 30000}]}}
    automatic = {"Name": "app", "EndpointSpec": {"Ports": [{"TargetPort": 80}]}}
    assert creation.creation_order("services", fixed) < creation.creation_order("services", automatic)


def test_a_swarm_needs_exactly_one_ingress_network():
    (second,) = creation.obstacles("networks", {**NETWORK, "Ingress": True}, {"networks": [INGRESS]})
    assert "docker network rm ingress" in second
    web = {"Name": "web", "EndpointSpec": {"Ports": [{"TargetPort": 80}]}}
    (none,) = creation.obstacles("services", web, {"networks": [], "services": []})
    assert "no ingress network" in none


def test_the_mode_of_a_service_cannot_be_set_back():
    live = creation.with_created({"services": []}, "services", {"Name": "web", "Mode": {"Global": {}}})
    (problem,) = creation.obstacles("services", {"Name": "web", "Mode": {"Replicated": {}}}, live)
    assert "docker service rm web" in problem
