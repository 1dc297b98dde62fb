# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every change of a spec shows, and no password does. Field numbers are those of moby/swarmkit api/*.proto."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.specs import changed_fields, fields_of, object_fields


def nested(path, *fields):
    """A spec with these fields in the message at a path of field numbers, such as "2.1"."""
    written = message(*fields)
    for number in reversed(path.split(".")):
        written = message((int(number), written))
    return written


def pair(name, value):
    return message((1, name.encode()), (2, value.encode()))


def changes(before, after, kind="services"):
    return changed_fields(fields_of(kind, Region.of(before)), fields_of(kind, Region.of(after)))


@pytest.mark.parametrize(
    ("kind", "path", "field", "name"),
    [
        ("services", "2.1.22.2", (1, 1), "privileges.selinux.disable"),
        ("services", "2.1.22.3", (1, 1), "privileges.seccomp.mode"),
        ("services", "2.1.22.4", (1, 1), "privileges.apparmor.mode"),
        ("services", "2.1.22.1", (1, b"x"), "privileges.credential_spec.file"),
        ("services", "2.2.2", (3, nested("2", (1, b"gpu"), (2, 2))), "reservations.generic.gpu.count"),
        ("services", "2.5.3", (1, b"arm64"), "platforms.1.architecture"),
        ("services", "2.10", (2, b"x"), "plugin.settings"),
        ("services", "2.1", (99, b"x"), "container_field_99"),
        ("services", "2.1.16", (99, 1), "healthcheck.health_field_99"),
        ("clusters", "6.2", (2, b"https://ca"), "ca.external.1.url"),
        ("clusters", "6", (4, b"x"), "ca.signing_key"),
        ("volumes", "4", (2, 3), "access.sharing"),
        ("volumes", "7", (2, 1000), "capacity.limit"),
    ],
)
def test_a_field_that_is_set_is_named(kind, path, field, name):
    assert list(changes(nested(path), nested(path, field), kind)) == [name]


@pytest.mark.parametrize(
    ("path", "one", "other"),
    [
        ("8", (2, message((3, 53))), (2, message((2, 1), (3, 53)))),
        ("8", (2, message((3, 80), (4, 80))), (2, message((3, 80), (4, 8080)))),
        ("2.1", *((12, message((2, b"secret"), (3, message((1, file))))) for file in (b"a", b"b"))),
        ("2.1", (5, b"A=1"), (5, b"A=2")),
        ("2.1", (5, b"A"), (5, b"A=")),
        ("2.5", (2, nested("1", (1, b"zone"))), (2, nested("1", (1, b"rack")))),
    ],
)
def test_similar_entries_of_a_list_are_told_apart(path, one, other):
    for after in ([one], [other], [other, one]):
        assert changes(nested(path, one, other), nested(path, *after))


def test_the_order_of_a_map_is_no_change():
    labels = [(2, pair("a", "1")), (2, pair("b", "2"))]
    assert changes(nested("1", *labels), nested("1", *reversed(labels))) == {}


def test_a_label_is_not_swallowed_by_a_longer_one():
    after = nested("1", (2, pair("caddy", "yes")), (2, pair("caddy.reverse_proxy", "web")))
    assert list(changes(nested("1"), after)) == ["labels.caddy", "labels.caddy.reverse_proxy"]


def test_scaling_to_zero_and_long_durations():
    assert changes(nested("3", (1, 3)), nested("3")) == {"replicas": (3, 0)}
    found = changes(nested("6.1", (1, 7776000)), nested("6.1", (1, 7776001)), "clusters")
    assert found == {"ca.certificate_expiry": ("7776000s", "7776001s")}


@pytest.mark.parametrize(
    ("path", "field"),
    [
        ("2.1.8.6.3", (2, pair("o", "username=me,password=hunter2"))),
        ("2.6", (2, pair("splunk-token", "hunter2"))),
        ("2.7", (4, pair("anything", "hunter2"))),
        ("2.1", (3, b"mysql -phunter2")),
        ("2.1", (4, b"hunter2")),
        ("2.1.16", (1, b"redis-cli -a hunter2 ping")),
        ("2.1", (99, b"hunter2")),
        ("2.1", (2, pair("DB_PASSWORD", "hunter2"))),
        ("2.1.8.6", (2, pair("backup", "s3://me:hunter2@store"))),
        ("1", (2, pair("traefik.http.middlewares.a.basicauth.users", "me:$apr1$hunter2"))),
        ("1", (2, pair("caddy.basic_auth.me", "hunter2"))),
        ("1", (2, pair("caddy.tls.dns", "cloudflare hunter2Xb81kQ0zLmw93JdhT5"))),
        ("1", (2, pair("backup.pre", "mysqldump -phunter2"))),
        ("1", (2, pair("note", "the password is hunter2"))),
    ],
)
def test_a_password_is_hidden_but_its_change_shows(path, field):
    spec = nested(path, field)
    found = fields_of("services", Region.of(spec), show_env=[""])
    assert "hunter2" not in f"{found} {[str(value) for value in found.values()]}"
    assert len(changes(spec, spec.replace(b"hunter2", b"hunter3"))) == 1


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("com.docker.stack.namespace", "auth-2026-production-eu"),
        ("com.docker.stack.image", "nginx:1.27"),
        ("traefik.http.routers.web.rule", "Host(`shop.example.com`)"),
        ("zone", "eu-west-1a"),
    ],
)
def test_ordinary_labels_are_shown(name, value):
    assert fields_of("services", Region.of(nested("1", (2, pair(name, value)))))[f"labels.{name}"] == value


def test_the_first_label_of_a_node_is_one_change():
    assert changes(nested("1"), nested("1", (2, pair("rack", "a"))), "nodes") == {"labels.rack": (None, "a")}


def test_a_node_update_that_only_resets_the_membership_is_no_change():
    """Node{spec=3}, NodeSpec{membership=3, availability=4} in moby/swarmkit. The Engine API always writes membership 0."""

    def fields(*spec):
        return object_fields("nodes", Region.of(message((3, message(*spec)))))

    assert changed_fields(fields((3, 1)), fields()) == {}
    assert changed_fields(fields((3, 1)), fields((4, 2))) == {"availability": ("active", "drain")}
