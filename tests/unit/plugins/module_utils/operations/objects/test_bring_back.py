# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What bring_back and replay do to a swarm, given what a raft store has. The scenarios read real stores."""

from __future__ import annotations

import base64
import contextlib
import copy
import dataclasses
import functools
import json

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.activity import Activity
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.objects import bring_back as operation
from ansible_collections.quorate.swarm.plugins.module_utils.operations.objects import revert
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads.placer import PAUSED
from ansible_collections.quorate.swarm.plugins.module_utils.raft.lookup import Lookup, PastTask, ServiceVersion
from ansible_collections.quorate.swarm.plugins.module_utils.raft.past import PastObject, PastState
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import message
from ansible_collections.quorate.swarm.plugins.module_utils.raft.reached_point import LogPoint
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import with_restoring
from ansible_collections.quorate.swarm.plugins.modules import swarm_bring_back
from ansible_collections.quorate.swarm.tests.unit.fake_engine import (
    FIXTURES,
    FakeSwarm,
    api_node,
    api_service,
    managers,
)
from ansible_collections.quorate.swarm.tests.unit.fake_scheduler import FakeScheduler

VOLUME = {"Mounts": [{"Type": "volume", "Source": "data", "Target": "/data"}]}
SECRET = {"Secrets": [{"SecretID": "former-secret", "SecretName": "password"}]}


def stored_task(spec):
    """Encode the image, the volumes and the constraints as a TaskSpec of moby/swarmkit api/specs.proto."""
    template = spec["TaskTemplate"]
    container = template.get("ContainerSpec") or {}
    mounts = [(8, message((1, 1), (2, mount["Source"].encode()))) for mount in container.get("Mounts", ())]
    constraints = [(1, text.encode()) for text in (template.get("Placement") or {}).get("Constraints") or ()]
    return message((1, message((1, container.get("Image", "").encode()), *mounts)), (5, message(*constraints)))


class Store:
    """Takes the place of FormerSwarm."""

    def __init__(self):
        self.cluster_id, self.objects = "the-cluster", {}
        self.answers = {kind: [] for kind in ("services", "secrets", "networks", "nodes", "cluster_volumes")}
        self.answers["swarm"] = [{"Spec": {}}]
        self.lookup = Lookup(hostnames={f"id-{name}": name for name in ("m1", "w1", "w2", "lost")})
        self.doing = {}
        self.unknown = set()

    def go_back(self, at):
        if at != "50":
            raise Refused(f"go back to {at}", "the log is too short")
        nodes = {node["ID"]: node for node in self.answers["nodes"]}
        return LogPoint(50, "2026-01-01T00:00:00Z"), PastState(self.objects, nodes, self.unknown)

    def running_services(self):
        return set(self.objects)

    def activities(self):
        return self.doing

    def add_service(self, service, *nodes, removed=9):
        """Its tasks ran on these nodes until it was removed."""
        name, references = service["Spec"]["Name"], json.dumps(service["Spec"]).encode()
        label = message((1, b"references"), (2, references))  # the IDs may be anywhere in a stored spec
        annotations = message((1, name.encode()), (2, label))
        self._add("services", service, message((1, annotations), (2, stored_task(service["Spec"]))), removed)
        for slot, node in enumerate(nodes, 1):
            self.lookup.tasks.append(PastTask(service["ID"], name, slot, f"id-{node}", 1, True, removed))

    def add_secret(self, value, removed=9):
        self._add("secrets", {"ID": "former-secret", "Spec": {"Name": "password"}}, message((2, value)), removed)
        self.lookup.digests["former-secret"] = value

    def add_network(self, name):
        self._add("networks", {"ID": f"id-{name}", "Spec": {"Name": name}}, message((1, b"")), 9)
        self.answers["networks"][-1] = {"Id": f"id-{name}", "Name": name, "Driver": "overlay"}

    def add_node(self, name, **settings):
        self.answers["nodes"].append({**api_node(name, **settings), "CreatedAt": "2026-01-01T00:00:00Z"})

    def _add(self, kind, answer, spec, removed):
        whole = message((1, answer["ID"].encode()), (3, spec))
        self.objects[answer["ID"]] = PastObject(kind, answer["ID"], answer["Spec"]["Name"], "", 1, removed, "", whole)
        self.answers[kind].append(copy.deepcopy(answer))

    def with_values(self, ids):
        return {each: self.objects[each] for each in ids}

    def look_up(self, names):
        return self.lookup

    def read(self, wanted, *, timeout):
        return self.answers


@pytest.fixture
def store(monkeypatch):
    made = Store()
    for module in (operation, revert):
        monkeypatch.setattr(module, "open_former_swarm", lambda host: contextlib.nullcontext(made))
    monkeypatch.setattr(operation, "look_up_here", lambda host, names: made.lookup)
    return made


@pytest.fixture
def secrets(api):
    made = []

    def create(request):
        made.append({"ID": "new-secret", "Spec": {"Name": request.body["Name"]}})
        return [201, {"ID": "new-secret"}]

    api.answers.update({"/secrets": lambda dummy: [200, made], "POST /secrets/create": create})
    return made


@pytest.fixture
def scheduler(api, clock, secrets):
    empty = {"/networks": [200, []], "/configs": [200, []], "/volumes": [200, {"Volumes": []}]}
    api.answers.update({**empty, "/swarm": [200, {"ID": "the-cluster", "Version": {"Index": 1}, "Spec": {}}]})
    return FakeScheduler(FakeSwarm([*managers(1), api_node("w1"), api_node("w2")], lag=0).install(api), api)


@pytest.fixture
def bring_back(run_module, scheduler, store):
    return functools.partial(run_module, swarm_bring_back.main, volumes={"id-m1": [], "id-w1": [], "id-w2": ["data"]})


def test_a_service_comes_back_with_its_secret_on_the_node_with_its_data(bring_back, store, scheduler, api):
    store.add_secret(b"value")
    store.add_service(api_service("db", container={**VOLUME, **SECRET}), "w2")
    planned = bring_back(objects=["service/db"], check=True)
    assert [each["name"] for each in planned["objects"]] == ["password", "db"] and not api.asked("POST")
    assert bring_back(objects=["service/db"])["changed"]
    (db,) = scheduler.swarm.services
    assert scheduler.nodes_of(db) == ["w2"] and db["Spec"]["TaskTemplate"]["Placement"]["Constraints"] == []
    assert db["Spec"]["TaskTemplate"]["ContainerSpec"]["Secrets"][0]["SecretID"] == "new-secret"
    assert base64.b64decode(api.asked("POST")[0].body["Data"]) == b"value"
    assert not bring_back(objects=["service/db"])["changed"]


def test_an_existing_secret_with_another_value_is_used_and_named(bring_back, store, secrets):
    store.add_secret(b"value")
    store.add_service(api_service("web", container=SECRET))
    secrets.append({"ID": "other-secret", "Spec": {"Name": "password"}})
    store.lookup.digests["other-secret"] = b"another value"
    result = bring_back(objects=["service/web", "secret/password"])
    assert result["objects"][0]["substitutions"] == ["the existing secret password, which has ANOTHER VALUE"]
    assert result["replaced"] == [{"kind": "secrets", "name": "password"}] and len(secrets) == 1


def test_a_service_whose_data_is_on_no_node_is_refused_unless_that_is_allowed(bring_back, store, api):
    store.add_service(api_service("db", container=VOLUME), "lost")
    options = {"objects": ["service/db"], "volumes": {"id-m1": [], "id-w1": [], "id-w2": []}}
    assert "allow_empty_volumes" in bring_back(**options)["msg"] and not api.asked("POST")
    assert "WITHOUT ITS DATA" in bring_back(**options, allow_empty_volumes=True)["objects"][0]["data"][-1]


def test_a_service_is_set_back_to_an_archive_and_stays_with_its_data(bring_back, store, scheduler):
    store.add_service(api_service("db", container={**VOLUME, "Image": "db:1"}), "w2", removed=0)
    db = scheduler.add(api_service("db", container={**VOLUME, "Image": "db:2"}), "w2")
    assert bring_back(objects=["service/db"], archive="/archive")["objects"][0]["stops_first"]
    assert db["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] == "db:1" and scheduler.nodes_of(db) == ["w2"]


def test_a_placement_that_a_failed_run_has_left_is_finished(bring_back, store, scheduler):
    store.add_service(api_service("db", container=VOLUME), "w2")
    scheduler.failing["db"] = "no such image"
    assert "no such image" in bring_back(objects=["service/db"])["msg"]
    (db,) = scheduler.swarm.services
    assert "quorate.swarm.placing" in db["Spec"]["Labels"]
    scheduler.swarm.tasks[0]["Status"] = {"State": "running"}
    assert bring_back(objects=["service/db"])["objects"][0]["resumed"]
    assert db["Spec"]["Labels"] == {} and scheduler.nodes_of(db) == ["w2"]


@pytest.mark.parametrize(
    ("service", "cause"),
    [
        (api_service("web", "node.hostname==lost"), "no active node meets its requirements (node.hostname==lost)"),
        (api_service("web", container={"Mounts": [{"Type": "cluster", "Source": "csi"}]}), "csi does not exist"),
    ],
)
def test_a_service_that_cannot_run_is_created_and_fails_the_run(bring_back, store, scheduler, service, cause):
    store.add_service(service)
    assert cause in bring_back(objects=["service/web"])["msg"] and len(scheduler.swarm.services) == 1


def test_a_service_that_restore_data_has_stopped_is_left_alone(bring_back, store, scheduler, api):
    store.add_service(api_service("db"), removed=0)
    stopped = api_service("db", replicas=0)
    scheduler.add({**stopped, "Spec": with_restoring(stopped["Spec"], "P")})
    assert bring_back(objects=["service/db"])["left_out"] == [{"kind": "services", "name": "db", "reason": "restoring"}]
    assert "Run restore_data again first" in bring_back(objects=["service/db"], archive="/archive")["msg"]
    assert not api.asked("POST")


def test_an_archive_of_another_swarm_is_refused_by_its_own_name(bring_back, store):
    store.add_service(api_service("web"), removed=0)
    store.cluster_id = "another"
    options = {"objects": ["service/web"], "archive": "/tmp/copy", "archive_name": "nightly.tar.gz"}
    assert "the archive nightly.tar.gz belongs to swarm another" in bring_back(**options)["msg"]
    assert bring_back(**options, allow_other_swarm=True)["objects"][0]["created"]


def archived_during(name):
    """A service that release 1.0.0 has changed temporarily, and its original spec."""
    recorded = json.loads((FIXTURES / f"released/1.0.0/labels/{name}.json").read_text())
    return {"ID": "id-web", "Spec": recorded["changed"]}, recorded["original"]


@pytest.mark.parametrize("name", ["leaves", "scaled", "placing", "stacked", "held-global"])
def test_a_temporary_change_is_not_brought_back(bring_back, store, scheduler, name):
    service, original = archived_during(name)
    store.add_service(service)
    assert bring_back(objects=["service/web"])["changed"]
    assert [each["Spec"] for each in scheduler.swarm.services] == [original]


def test_a_service_that_replay_never_started_comes_back_without_replicas_and_says_so(bring_back, store, scheduler):
    service = archived_during("held-replicated")[0]
    store.add_service(service)
    (entry,) = bring_back(objects=["service/web"])["objects"]
    assert [each["Spec"] for each in scheduler.swarm.services] == [service["Spec"]]
    assert ["0 replicas" in line for line in entry["substitutions"]] == [True]


def test_a_service_with_an_unreadable_label_is_not_brought_back(bring_back, store, api):
    store.add_service(api_service("web", "node.id==id-w1", labels={"quorate.swarm.hold": '{"version":2}'}))
    result = bring_back(objects=["service/web"])
    assert result["error"] == "refused" and "quorate.swarm.hold" in result["msg"] and not api.asked("POST")
    assert "docker service update" not in result["msg"], "the service does not exist"


def test_a_stateless_service_is_set_back_by_one_update(bring_back, store, scheduler, api):
    store.add_service(api_service("web", container={"Image": "web:1"}), removed=0)
    web = scheduler.add(api_service("web", container={"Image": "web:2"}), "w1")
    assert bring_back(objects=["service/web"], archive="/archive")["objects"][0]["created"]
    assert (web["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"], len(api.asked("POST"))) == ("web:1", 1)


def test_a_running_drain_is_no_difference_from_the_archive(bring_back, store, scheduler, api):
    service, original = archived_during("leaves")
    store.add_service({**service, "Spec": original}, removed=0)
    scheduler.add({**service, "Version": {"Index": 1}})
    assert not bring_back(objects=["service/web"], archive="/archive")["changed"] and not api.asked("POST")


def test_an_update_that_swarm_pauses_fails_the_run(bring_back, store, scheduler):
    store.add_service(api_service("web", container={"Image": "web:1"}), removed=0)
    scheduler.add(api_service("web", update="paused"), "w1")
    assert bring_back(objects=["service/web"], archive="/archive")["error"] == "update_failed"


def test_a_network_that_the_swarm_does_not_allocate_is_removed_again(bring_back, store, api):
    store.add_network("front")
    api.answers["POST /networks/create"] = [201, {"Id": "new"}]
    api.answers["GET /networks/new"], api.answers["DELETE /networks/new"] = [200, {"Driver": ""}], [204, None]
    assert bring_back(objects=["network/front"])["error"] == "engine_error"
    assert [request.path for request in api.asked("DELETE")] == ["/networks/new"]


def test_an_object_that_is_removed_during_the_run_fails_it(bring_back, store, api):
    store.add_secret(b"value")
    api.answers["/secrets"] = [200, []]
    result = bring_back(objects=["secret/password"])
    assert (result["error"], result["objects"][0]["created"]) == ("engine_error", False)


def test_a_port_that_is_taken_is_refused_before_any_change(bring_back, store, scheduler, api):
    ports = [{"PublishedPort": 80, "TargetPort": 80, "Protocol": "tcp", "PublishMode": "ingress"}]
    store.add_service(api_service("web", ports=ports))
    scheduler.add({**api_service("other", ports=ports), "Endpoint": {"Ports": ports}})
    assert bring_back(objects=["service/web"])["error"] == "refused" and not api.asked("POST")


@pytest.fixture
def replay(bring_back, store):
    store.cluster_id = "another"
    return functools.partial(bring_back, objects=[], everything=True, archive="/archive")


@pytest.mark.parametrize(("mode", "nodes"), [(None, ["w1"]), ({"Global": {}}, ["w1", "w2"])])
def test_replay_creates_a_service_without_tasks_and_a_later_run_starts_it(replay, store, scheduler, mode, nodes):
    service = api_service("web", "node.role==worker", mode=mode)
    store.add_service(service, removed=0)
    assert replay(start=False)["objects"][0]["held"]
    (web,) = scheduler.swarm.services
    assert scheduler.nodes_of(web) == []
    again = replay(start=False)
    assert (again["changed"], again["objects"][0]["held"], again["objects"][0]["differences"]) == (False, True, [])
    assert replay()["objects"][0]["released"]
    assert (scheduler.nodes_of(web), web["Spec"]) == (nodes, service["Spec"])
    assert not replay()["changed"]


@pytest.mark.parametrize("name", ["leaves", "scaled"])
def test_replay_neither_copies_a_temporary_change_nor_reports_it(replay, store, scheduler, name):
    service, original = archived_during(name)
    store.add_service(service, removed=0)
    replay()
    (web,) = scheduler.swarm.services
    assert web["Spec"] == original
    web["Spec"] = service["Spec"]
    assert replay()["objects"][0]["differences"] == []


def test_replay_keeps_a_service_that_cannot_run_without_tasks_and_fails(replay, store, scheduler):
    store.add_service(api_service("web", "node.hostname==lost"), removed=0)
    result = replay()
    assert (result["error"], result["objects"][0]["held"]) == ("update_failed", True)
    assert scheduler.swarm.services[0]["Spec"]["Mode"] == {"Replicated": {"Replicas": 0}}


@pytest.mark.parametrize(("activity", "replicas"), [(Activity.NEVER_STARTED, 1), (Activity.FAILING, 0)])
def test_replay_and_its_rerun_excuse_a_service_that_did_not_run_before(replay, store, scheduler, activity, replicas):
    store.add_service(api_service("web", "node.labels.gpu==true"), removed=0)
    store.doing["id-web"] = activity
    for result in (replay(), replay()):
        assert not result.get("failed") and result["objects"][0]["was_failing"]
        assert scheduler.swarm.services[0]["Spec"]["Mode"] == {"Replicated": {"Replicas": replicas}}


@pytest.mark.parametrize("replicas", [0, 1])
def test_a_resting_job_runs_early_if_it_has_replicas(bring_back, store, replicas):
    store.add_service(api_service("export", replicas=replicas))
    store.doing["id-export"] = Activity.RESTING
    assert bring_back(objects=["service/export"])["objects"][0]["runs_early"] is bool(replicas)


@pytest.mark.parametrize(
    ("activity", "constraints", "runs_early"),
    [(Activity.RESTING, [], True), (Activity.RESTING, ["node.hostname==lost"], False), (Activity.RUNNING, [], False)],
)
def test_a_resting_global_job_runs_early_if_it_has_a_node(bring_back, store, activity, constraints, runs_early):
    service = api_service("prune", *constraints)
    service["Spec"]["Mode"] = {"Global": {}}
    store.add_service(service)
    store.doing["id-prune"] = activity
    assert bring_back(objects=["service/prune"], check=True)["objects"][0]["runs_early"] is runs_early


def test_replay_changes_nodes_and_settings_but_not_in_check_mode(replay, store, scheduler, api):
    store.add_node("w1", labels={"zone": "a", "quorate.swarm.placing-paused": "1"}, availability="pause")
    store.add_node("lost")
    store.answers["swarm"] = [{"Spec": {"Orchestration": {"TaskHistoryRetentionLimit": 2}}, "DataPathPort": 7789}]
    store.answers["cluster_volumes"] = [{"Name": "csi"}]
    api.answers["POST /swarm/update"] = [200, None]
    planned = replay(check=True)
    assert planned["changed"] and not api.asked("POST")
    assert [(each["name"], each["exists"]) for each in planned["nodes"]] == [("lost", False), ("w1", True)]
    assert [each["name"] for each in planned["left_out"]] == ["DataPathPort", "csi"]
    replay()
    assert scheduler.swarm.nodes["id-w1"]["Spec"] == api_node("w1", labels={"zone": "a"})["Spec"]
    assert api.asked("POST")[-1].body["Orchestration"] == {"TaskHistoryRetentionLimit": 2}


def test_replay_leaves_out_what_is_excluded_and_never_overwrites_a_secret(replay, store, secrets, api):
    store.add_service(api_service("web"), removed=0)
    store.add_secret(b"value", removed=0)
    secrets.append({"ID": "other-secret", "Spec": {"Name": "password"}})
    result = replay(but=["service/web"])
    assert result["left_out"] == [{"kind": "services", "name": "web", "reason": "excluded"}]
    assert result["objects"][0]["differences"] == ["Data"] and not api.asked("POST")


def test_replay_does_not_create_an_excluded_secret_for_its_service(replay, store, api):
    store.add_service(api_service("web", container=SECRET), removed=0)
    store.add_secret(b"leaked", removed=0)
    assert "a service needs it" in replay(but=["secret/password"])["msg"]
    assert not api.asked("POST")


def test_a_later_replay_leaves_the_changed_settings_of_a_node(replay, store, scheduler):
    store.add_service(api_service("web"), removed=0)
    store.add_node("w1", labels={"db": "true", "zone": "a"})
    replay()
    scheduler.swarm.nodes["id-w1"]["Spec"].update(Availability="pause", Labels={"db": "false"})
    replay()
    spec = scheduler.swarm.nodes["id-w1"]["Spec"]
    assert (spec["Availability"], spec["Labels"]) == ("pause", {"db": "false", "zone": "a"})


def test_a_finished_job_comes_back_only_by_its_own_name(bring_back, store, scheduler):
    store.add_service(api_service("seed"))
    store.objects["id-seed"] = dataclasses.replace(store.objects["id-seed"], stack="shop")
    store.doing["id-seed"] = Activity.FINISHED
    assert bring_back(objects=["stack/shop"])["left_out"] == [
        {"kind": "services", "name": "seed", "reason": "finished"}
    ]
    assert not scheduler.swarm.services and bring_back(objects=["service/seed"])["changed"]


def test_a_service_that_was_failing_does_not_fail_its_stack(bring_back, store, scheduler):
    store.add_service(api_service("web"))
    store.objects["id-web"] = dataclasses.replace(store.objects["id-web"], stack="shop")
    store.doing["id-web"], scheduler.failing["web"] = Activity.FAILING, "exit 1"
    result = bring_back(objects=["stack/shop"])
    assert not result.get("failed") and result["objects"][0]["was_failing"]


def test_check_mode_resumes_no_node(bring_back, store, scheduler, api):
    store.add_service(api_service("web"))
    scheduler.swarm.nodes["id-w1"]["Spec"].update(Availability="pause", Labels={PAUSED: "true"})
    assert bring_back(objects=["service/web"], check=True)["resumed_nodes"] == ["w1"]
    assert not api.asked("POST")


def test_a_plugin_service_is_refused_without_experimental_features(bring_back, store, api):
    service = api_service("plug")
    service["Spec"]["TaskTemplate"] = {"Runtime": "plugin", "PluginSpec": {"Name": "plug", "Remote": "plug:1"}}
    store.add_service(service)
    assert "is a plugin service" in bring_back(objects=["service/plug"])["msg"]
    assert not api.asked("POST")


@pytest.mark.parametrize("everything", [False, True])
@pytest.mark.parametrize(
    ("activity", "fails", "expected"),
    [
        (Activity.RUNNING, True, ["web"]),
        (Activity.RUNNING, False, []),
        (Activity.FAILING, True, []),
        (Activity.RESTING, True, []),
    ],
)
def test_a_rerun_names_a_service_that_still_does_not_run(
    bring_back, replay, store, scheduler, everything, activity, fails, expected
):
    store.add_service(api_service("web"), removed=0 if everything else 9)
    store.objects["id-web"] = dataclasses.replace(store.objects["id-web"], stack="shop")
    store.doing["id-web"] = activity
    if fails:
        scheduler.failing["web"] = "exit 1"
    run = replay if everything else functools.partial(bring_back, objects=["stack/shop"], allow_other_swarm=True)
    run()
    rerun = run(check=True)
    assert rerun.get("lacking_tasks") == expected, rerun.get("msg")


# -- other writers, and the return to a point in time --------------------------------------------------------------

#: Nanoseconds, a day after the point.
LATER = (1767225600 + 86400) * 10**9
PORT = [{"PublishedPort": 80, "TargetPort": 80, "Protocol": "tcp", "PublishMode": "ingress"}]


@pytest.fixture
def go_back(bring_back):
    return functools.partial(bring_back, objects=["service/db"], at="50")


def mounted(source, **settings):
    kind = "bind" if source.startswith("/") else "volume"
    return {"Mounts": [{"Type": kind, "Source": source, "Target": "/data", **settings}]}


@pytest.mark.parametrize("at", [None, "50"])
@pytest.mark.parametrize("mode", [None, {"Global": {}}])
def test_a_renamed_twin_stops_only_with_consent(bring_back, store, scheduler, api, at, mode):
    store.add_service(api_service("blog", container=VOLUME), "w2", removed=0 if at else 9)
    store.lookup.versions["news"] = [ServiceVersion(60, VOLUME["Mounts"])]
    news = scheduler.add(api_service("news", container=VOLUME, mode=mode), "w2")
    run = functools.partial(bring_back, objects=["service/blog"], at=at)
    assert run(check=True)["in_the_way"][0]["reasons"] == ["writes to volume data of service blog"]
    assert run()["error"] == "refused" and not api.asked("POST")
    assert run(stop=["news"])["changed"]
    assert [scheduler.nodes_of(service) for service in scheduler.swarm.services] == [[], ["w2"]]
    assert scheduler.swarm.services[0] is news and not run()["changed"]


@pytest.mark.parametrize(
    ("own", "other", "is_in_the_way"),
    [
        (VOLUME, api_service("other", container=mounted("data", ReadOnly=True)), False),
        (VOLUME, api_service("other", container=VOLUME, replicas=0), False),
        (VOLUME, api_service("other", "node.hostname==w1", container=VOLUME), False),
        (VOLUME, api_service("other", container=mounted("data2")), False),
        (mounted("/var/run/docker.sock"), api_service("other", container=mounted("/var/run/docker.sock")), False),
        (mounted("/srv/db"), api_service("other", container=mounted("/srv/db2")), False),
        (mounted("/srv/db"), api_service("other", container=mounted("/srv/db/")), True),
        (mounted("data-{{.Task.Slot}}"), api_service("other", container=mounted("data-1")), True),
        (
            mounted("data", VolumeOptions={"Subpath": "a"}),
            api_service("other", container=mounted("data", VolumeOptions={"Subpath": "b"})),
            False,
        ),
    ],
)
def test_only_a_writer_of_the_same_data_is_in_the_way(go_back, store, scheduler, own, other, is_in_the_way):
    store.add_service(api_service("db", "node.hostname==w2", container=own), "w2", removed=0)
    scheduler.add(copy.deepcopy(other))
    assert bool(go_back(check=True, allow_empty_volumes=True)["in_the_way"]) is is_in_the_way


@pytest.mark.parametrize(("until", "is_in_the_way"), [(60, False), (40, True)])
def test_a_service_that_shared_the_data_at_that_point_may_stay(go_back, store, scheduler, until, is_in_the_way):
    store.add_service(api_service("db", container=VOLUME), "w2", removed=0)
    mounts = VOLUME["Mounts"]
    store.lookup.versions["cron"] = [ServiceVersion(5, mounts), ServiceVersion(until, []), ServiceVersion(70, mounts)]
    scheduler.add(api_service("cron", container=VOLUME), "w2")
    assert bool(go_back(check=True)["in_the_way"]) is is_in_the_way


@pytest.mark.parametrize("mode", ["ingress", "host"])
def test_a_stopped_service_gives_up_only_the_contested_port(go_back, store, scheduler, api, mode):
    api.answers["/networks"] = [
        200,
        [{"Id": "in", "Name": "ingress", "Scope": "swarm", "Ingress": True, "Driver": "o"}],
    ]
    port = {**PORT[0], "PublishMode": mode}
    store.add_service(api_service("db", "node.hostname==w2", ports=[port]), removed=0)
    own = {**port, "PublishedPort": 81}
    other = scheduler.add({**api_service("other", ports=[port, own]), "Endpoint": {"Ports": [port]}}, "w2")
    assert go_back(stop=["other"])["in_the_way"][0]["ports"] == ["80/tcp"]
    assert (other["Spec"]["EndpointSpec"]["Ports"], scheduler.nodes_of(other)) == ([own], [])


def test_services_that_have_swapped_their_volumes_need_no_consent(go_back, store, scheduler):
    for name, then, now in (("db", "data", "files"), ("web", "files", "data")):
        store.add_service(api_service(name, container=mounted(then)), "w2", removed=0)
        scheduler.add(api_service(name, container=mounted(now)), "w2")
    result = go_back(objects=["service/db", "service/web"], volumes={"id-w2": ["data", "files"]})
    assert [rival["returns"] for rival in result["in_the_way"]] == [True, True]
    assert [scheduler.nodes_of(service) for service in scheduler.swarm.services] == [["w2"], ["w2"]]
    assert result["objects"][0]["left_data"] == ["volume files on w2"]


@pytest.mark.parametrize(
    ("task", "needs_consent"),
    [
        ({}, True),
        ({"service_name": "renamed"}, True),
        ({"has_started": False}, False),
        ({"created": 1}, False),
        ({"image": "db:1@sha256:1"}, False),
        ({"mounts": mounted("other")["Mounts"]}, False),
        ({"service_name": "backup", "image": "restic"}, False),
    ],
)
def test_an_older_image_needs_consent_once_a_newer_one_has_used_the_data(
    go_back, store, scheduler, task, needs_consent
):
    store.add_service(api_service("db", container={**VOLUME, "Image": "db:1"}), "w2", removed=0)
    db = scheduler.add(api_service("db", container={**VOLUME, "Image": "db:2"}), "w2")
    newer = PastTask("id-db", "db", 1, "id-w2", LATER, True, 0, True, "db:2", VOLUME["Mounts"])
    store.lookup.tasks.append(dataclasses.replace(newer, **task))
    surveyed = go_back(step="survey")
    assert [data["since"] for data in surveyed["newer_data"]] == ["2026-01-01T23:59:59Z"] * needs_consent
    assert (surveyed["sources"], surveyed["used_volumes"]) == (["data"], ["data"])
    assert not go_back(check=True, restored=["data"])["newer_data"]
    assert bool(go_back().get("failed")) is needs_consent
    go_back(allow_older_image=True)
    assert db["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] == "db:1" and not go_back()["changed"]


def test_a_secret_whose_name_has_another_value_returns_under_a_spare_name(go_back, store, scheduler, secrets, api):
    store.add_secret(b"value", removed=0)
    store.add_service(api_service("db", container=SECRET), removed=0)
    secrets.append({"ID": "other-secret", "Spec": {"Name": "password"}})
    store.lookup.digests.update({"other-secret": b"another value", "new-secret": b"value"})
    now = {"Secrets": [{"SecretID": "other-secret", "SecretName": "password"}]}
    db = scheduler.add(api_service("db", container=now))
    go_back(objects=["service/db", "secret/password"])
    (reference,) = db["Spec"]["TaskTemplate"]["ContainerSpec"]["Secrets"]
    assert reference == {"SecretID": "new-secret", "SecretName": "password-former-s"}
    assert [secret["Spec"]["Name"] for secret in secrets] == ["password", "password-former-s"]
    assert base64.b64decode(api.asked("POST")[0].body["Data"]) == b"value" and not go_back()["changed"]


def test_a_service_that_refers_to_a_removed_secret_is_named_and_gets_the_new_one(go_back, store, scheduler):
    store.add_secret(b"value")
    store.add_service(api_service("db", container=SECRET), removed=0)
    db = scheduler.add(api_service("db", container=SECRET))
    assert go_back(objects=["secret/password"], at=None, check=True)["detached"] == ["db"]
    assert go_back()["detached"] == []
    assert db["Spec"]["TaskTemplate"]["ContainerSpec"]["Secrets"][0]["SecretID"] == "new-secret"


def test_a_node_gets_back_only_the_labels_that_the_constraints_needed(go_back, store, scheduler):
    store.add_node("w2", labels={"tier": "db", "rack": "1"})
    store.add_node("lost", labels={"tier": "db"})
    store.add_service(api_service("db", "node.labels.tier==db"), removed=0)
    scheduler.swarm.nodes["id-w2"]["Spec"]["Labels"] = {"tier": "web", "own": "yes"}
    scheduler.add(api_service("proxy", "node.labels.tier==web"), "w2")
    scheduler.add(api_service("files", "node.labels.tier==web", container=VOLUME), "w2")
    planned = go_back(check=True)
    assert planned["labels"][0]["affected"] == [
        f"service {name} may no longer run there" for name in ("proxy", "files")
    ]
    assert [rival["name"] for rival in planned["in_the_way"]] == ["files"]
    go_back(stop=["files"])
    assert scheduler.swarm.nodes["id-w2"]["Spec"]["Labels"] == {"tier": "db", "own": "yes"}
    assert scheduler.nodes_of(scheduler.swarm.services[-1]) == ["w2"]


def test_only_the_users_of_restored_data_stop_for_the_restore(go_back, store, scheduler):
    for name, container in (("db", VOLUME), ("web", {})):
        store.add_service(api_service(name, container=container), "w2", removed=0)
        scheduler.add(api_service(name, container=container), "w2")
    options = {"objects": ["service/db", "service/web"], "restored": ["data"]}
    assert go_back(**options, check=True)["data_users"] == {"db": "id-db"}
    go_back(**options, step="stop")
    assert [scheduler.nodes_of(service) for service in scheduler.swarm.services] == [[], ["w2"]]
    go_back(**options)
    assert [scheduler.nodes_of(service) for service in scheduler.swarm.services] == [["w2"], ["w2"]]


def test_a_changed_job_that_had_finished_does_not_run_again_with_its_stack(go_back, store, scheduler, api):
    store.add_service(api_service("seed"), removed=0)
    store.objects["id-seed"] = dataclasses.replace(store.objects["id-seed"], stack="shop")
    store.doing["id-seed"] = Activity.FINISHED
    scheduler.add(api_service("seed", container={"Image": "seed:2"}))
    assert go_back(objects=["stack/shop"])["left_out"][0]["reason"] == "finished" and not api.asked("POST")


def test_a_point_that_the_log_lacks_is_told_from_a_service_that_did_not_exist(go_back, store, scheduler):
    store.add_service(api_service("db"), removed=0)
    assert go_back(at="7")["error_details"] == {"is_unreached": True}
    store.unknown.add("id-db")
    assert go_back()["error_details"] == {"is_unreached": True}
    absent = go_back(objects=["service/other"])
    assert "did not exist at 2026-01-01T00:00:00Z" in absent["msg"] and not absent["error_details"]


@pytest.mark.parametrize("at", [None, "50"])
def test_a_named_service_that_is_there_and_does_not_run_is_reported(go_back, store, scheduler, at):
    store.add_service(api_service("db"), removed=0)
    scheduler.failing["db"] = "exit 1"
    scheduler.add(api_service("db"))
    assert go_back(at=at)["lacking_tasks"] == ["db"]


@pytest.mark.parametrize(("removed", "missing"), [(0, ["stack/shop"]), (30, [])])
def test_a_stack_is_still_missing_if_its_last_removal_is_left_out(bring_back, store, scheduler, removed, missing):
    store.add_service(api_service("db"))
    store.add_service(api_service("other"), removed=removed)
    for key, changed in (("id-db", 1), ("id-other", 20)):
        store.objects[key] = dataclasses.replace(store.objects[key], stack="shop", changed=changed)
    scheduler.add(api_service("other"))
    assert bring_back(objects=["stack/shop"])["still_missing"] == missing


@pytest.mark.parametrize(("moved", "node"), [(LATER, "w2"), (5 * 10**9, "w1")])
def test_a_task_that_has_left_its_data_since_that_point_returns_to_it(go_back, store, scheduler, moved, node):
    store.add_service(api_service("db", container=VOLUME), "w2", removed=0)
    store.lookup.tasks.append(PastTask("id-db", "db", 1, "id-w1", moved, True, 0))
    copy_of_data = {"kind": "volume", "source": "data"}
    db = scheduler.add(api_service("db", container=VOLUME), "w1")
    storage = [
        {"hostname": name, "node_id": f"id-{name}", "tasks": [], "copies": [{**copy_of_data, "created": created}]}
        for name, created in (("w2", 1), ("w1", moved // 10**9))
    ]
    go_back(volumes={"id-m1": [], "id-w1": ["data"], "id-w2": ["data"]}, host_storage=storage)
    assert scheduler.nodes_of(db) == [node]


@pytest.mark.parametrize(("volumes", "index"), [([], 8), (["data"], 0)])
def test_a_refusal_names_the_point_for_a_restore_only_if_the_data_is_gone(bring_back, store, scheduler, volumes, index):
    store.add_service(api_service("db", container=VOLUME), "w2")
    scheduler.swarm.nodes["id-w2"]["Spec"]["Availability"] = "pause"
    refused = bring_back(objects=["service/db"], volumes={"id-m1": [], "id-w1": [], "id-w2": volumes})
    assert refused["error_details"] == {"lacks_data": index}


def standalone(host="w2", **changed):
    mount = {"container": "stopgap", "started": LATER // 10**9, "kind": "volume", "source": "data", **changed}
    return [{"hostname": host, "node_id": f"id-{host}", "tasks": [], "standalone_mounts": [mount]}]


@pytest.mark.parametrize("check", [True, False])
@pytest.mark.parametrize("at", [None, "50"])
def test_a_standalone_container_on_the_data_has_to_stop_first(go_back, store, api, at, check):
    store.add_service(api_service("db", container=VOLUME), "w2", removed=0 if at else 9)
    refused = go_back(at=at, check=check, host_storage=standalone())
    assert "container stopgap on w2 writes to volume data of service db" in refused["msg"]
    assert "docker stop stopgap" in refused["msg"] and not api.asked("POST")


@pytest.mark.parametrize(
    ("storage", "now", "is_refused"),
    [
        (standalone(started=1), None, False),
        (standalone(source="data2"), None, False),
        (standalone("w1"), None, False),
        (standalone(), "data", False),
        (standalone(), "failing", True),
        (standalone(), "data2", True),
    ],
)
def test_a_container_that_ran_beside_the_service_may_stay(go_back, store, scheduler, storage, now, is_refused):
    store.add_service(api_service("db", "node.hostname==w2", container=VOLUME), "w2", removed=0)
    if now == "failing":
        scheduler.failing["db"] = "exit 1"
        scheduler.add(api_service("db", "node.hostname==w2", container=VOLUME))
    elif now:
        scheduler.add(api_service("db", container=mounted(now)), "w2")
    result = go_back(check=True, host_storage=storage)
    assert (bool(result.get("failed")), "docker stop" in result.get("msg", "")) == (is_refused, is_refused)


def test_a_service_that_stops_for_a_restore_has_a_label_until_it_has_returned(go_back, store, scheduler):
    store.add_service(api_service("db", container=VOLUME), "w2", removed=0)
    db, twin = (scheduler.add(api_service(name, container=VOLUME), "w2") for name in ("db", "twin"))
    go_back(restored=["data"], stop=["twin"], step="stop")
    record = json.loads(db["Spec"]["Labels"]["quorate.swarm.returning"])
    assert record == {"version": 1, "objects": ["service/db"], "at": "50"} and not twin["Spec"].get("Labels")
    go_back(restored=["data"], stop=["twin"])
    assert scheduler.nodes_of(db) == ["w2"] and not db["Spec"]["Labels"]


@pytest.mark.parametrize(
    ("chosen", "former", "node"), [(0, ["data"], "w2"), (LATER // 10**9, ["data"], "w1"), (0, [], "w1")]
)
def test_a_redeployed_task_returns_to_its_data_unless_that_was_moved(go_back, store, scheduler, chosen, former, node):
    store.add_service(api_service("db", container=VOLUME), "w2", removed=0)
    store.lookup.tasks.append(PastTask("id-redeployed", "db", 1, "id-w1", LATER, True, 0))
    db = scheduler.add({**api_service("db", container=VOLUME), "ID": "id-redeployed"}, "w1")
    younger = {"kind": "volume", "source": "data", "created": LATER // 10**9, "chosen": chosen}
    storage = [{"hostname": "w1", "node_id": "id-w1", "tasks": [], "copies": [younger]}]
    result = go_back(volumes={"id-m1": [], "id-w1": ["data"], "id-w2": former}, host_storage=storage)
    assert scheduler.nodes_of(db) == [node]
    assert [entry["left_data"] for entry in result["objects"]] == [["volume data on w1"]] * (node == "w2")


def test_redeployed_tasks_that_swap_their_nodes_back_leave_no_data(go_back, store, scheduler):
    store.add_service(api_service("db", container=VOLUME, replicas=2), "w1", "w2", removed=0)
    store.lookup.tasks += [PastTask("id-new", "db", slot, f"id-w{3 - slot}", LATER, True, 0) for slot in (1, 2)]
    (entry,) = go_back(check=True, volumes={"id-m1": [], "id-w1": ["data"], "id-w2": ["data"]})["objects"]
    assert (entry["data"], entry["left_data"]) == ([f"task {n} on w{n} with volume data" for n in (1, 2)], [])
