# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The operations: where each begins, how an operator runs it, and what must be true when it is done."""

from __future__ import annotations

import base64
import hashlib
import time
from collections.abc import Sequence
from typing import Any, ClassVar

from faults.data_site import KEEP_LAST, VOLUME, content_of
from faults.points import Point, steps_of, tasks_of
from faults.restic_halt import REMOVALS, UPLOAD
from faults.scene import KEPT, MANAGERS, Scene
from helpers.backup import archives, ask, create_service
from helpers.data import paused, volumes
from helpers.escrow import fitting_keys
from helpers.power import cut_power
from helpers.restore import knows_of_loss, running_tasks
from helpers.runner import STATS, AnsibleRun
from helpers.stack import running

from quorate_lab import Host
from quorate_lab.process import wait_until

#: Labels of a node that is out of service, and of one that was maintained.
IN_MAINTENANCE, MAINTAINED = "quorate.swarm.maintenance", "quorate.swarm.maintained"
KEY_FILE_COPY = "quorate-swarm-node.key"
WRONG_KEY = "SWMKEY-1-" + base64.b64encode(bytes(32)).decode().rstrip("=")


#: What a new swarm is set to, of what a recovery changes for a moment.
USUAL_SETTINGS = {"HeartbeatPeriod": 5 * 10**9, "SnapshotInterval": 10_000, "LogEntriesForSlowFollowers": 500}


def changed_settings(scene: Scene) -> list[str]:
    """Which settings of the swarm are not what they were."""
    spec = ask(scene.manager(), "GET", "/swarm")["Spec"]
    now = {**spec["Dispatcher"], **spec["Raft"]}
    return [
        f"{name} of the swarm is {now[name]}, not {usual}"
        for name, usual in USUAL_SETTINGS.items()
        if now[name] != usual
    ]


def lost_of_nodes(scene: Scene) -> list[str]:
    """Which nodes do not have what they had, or are not one each."""
    now = scene.node_specs()
    return [
        f"{name} is {now.get(name, 'gone')} by labels and availability, not {had}"
        for name, had in scene.nodes.items()
        if now.get(name) != had
    ]


class Operation:
    """An operation of the collection.

    Attributes:
        name: The name of its playbook.
        modules: Files of module_utils whose steps are its points.
        last: The last step, whose end is a point as well.
        roles: Files of tasks that are its points.
        unreached: Points that it does not come to in these labs, and why.
        loaded: Whether the load goes on while it runs; else it ends before the loss with which the operation begins.
        keeps_quorum: Whether a fault of one host leaves a quorum that needs no help.
        takes_key: Whether it is given an unlock key.
        worst: The point at which faults strike that need no more than one point.
        short: Whether it consists of many short modules.
        environment: Environment variables of ansible-playbook.
        patience: Seconds that the hosts get to come back by themselves after the fault.
        managers: The hosts of its swarm.
        exact: Whether faults strike without a random delay, which could miss the point.
    """

    name = ""
    modules: Sequence[str] = ()
    last = ""
    roles: Sequence[str] = ()
    unreached: ClassVar[dict[str, str]] = {}
    loaded = True
    keeps_quorum = True
    takes_key = False
    worst = ""
    short = False
    environment: ClassVar[dict[str, str]] = {}
    patience = 60
    managers: Sequence[str] = MANAGERS
    exact = False

    def points(self) -> list[Point]:
        """All its points, in the order in which they are written."""
        steps = steps_of(self.modules)
        if self.last:
            steps.append(Point("step", f"after {self.last}"))
        return [Point("input", "what it is given"), *tasks_of(self.roles), *steps]

    def needs_swarm(self, scene: Scene) -> bool:
        """Whether it begins with a healthy swarm."""
        return True

    def start(self, scene: Scene) -> None:
        """Bring a healthy lab to where the operation begins."""

    def before_run(self, scene: Scene) -> None:
        """Note what untrue() compares the next run with."""

    def hosts(self, scene: Scene) -> list[Host]:
        """The hosts on which its modules run."""
        return scene.hosts

    def target(self, scene: Scene) -> Host:
        """The host that is hit while the controller halts."""
        return scene.hosts[1]

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        """What the playbook is given."""
        raise NotImplementedError

    def args(self, scene: Scene) -> Sequence[str]:
        """Further arguments of ansible-playbook."""
        return ()

    def missing(self, scene: Scene) -> list[str]:
        """What is not as it has to be when the operation is done."""
        raise NotImplementedError

    def untrue(self, scene: Scene, run: AnsibleRun) -> list[str]:
        """What a run has reported that Docker contradicts."""
        return []

    def confirm_halt(self, scene: Scene, point: Point) -> None:
        """Raise AssertionError if the halted operation is not in the state that the point stands for."""

    def harm(self, scene: Scene, run: AnsibleRun) -> list[str]:
        """What must not be after any run, with or without a quorum."""
        return []

    def try_restore(self, scene: Scene) -> list[str]:
        """Restore from what the fault has left, before the rerun. Returns what went wrong."""
        return []


class Backup(Operation):
    name = "backup"
    modules = ("operations/backups/backup", "operations/backups/state_copy", "operations/backups/resumption")
    last = "wait until reachable"
    worst = "copy"
    roles = ("backup/tasks/steps.yml",)
    unreached: ClassVar[dict[str, str]] = {
        "step: hand over the leadership": "only with peer_docker_host, which the role does not use",
        "step: copy while running": "only of a hot backup, which stops nothing",
        "task: Transfer the leadership before backing up a leader": "there is a follower",
    }
    patience = 60

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {"swarm_dead_man_timeout": 25, "swarm_wait_timeout": 60, "backup_keep": KEPT, "backup_method": "cold"}

    def missing(self, scene: Scene) -> list[str]:
        finished = [host.disk / path[1:] for host in scene.hosts for path in archives(host) if path.endswith(".tar.gz")]
        # by the clock of the kernel: the name and the manifest have that of the module
        return [] if any(path.stat().st_mtime > scene.began for path in finished) else ["there is no archive"]


class BackupData(Operation):
    """A volume of a single manager is backed up to a directory of the controller, whose oldest point is due for removal."""

    name = "backup_data"
    modules = ("operations/backup_data/pause",)
    managers = MANAGERS[:1]
    loaded = False
    keeps_quorum = False
    exact = True

    def points(self) -> list[Point]:
        return [*super().points(), *(Point("restic", name) for name in (UPLOAD, *REMOVALS))]

    def start(self, scene: Scene) -> None:
        for dummy in range(KEEP_LAST - len(scene.data.listed)):
            self.before_run(scene)
            run = scene.play(self.name, self.variables(scene), self.args(scene))
            assert run.rc == 0, run.readable()[-3000:]
            scene.data.record_points()

    def before_run(self, scene: Scene) -> None:
        scene.data.write()

    def target(self, scene: Scene) -> Host:
        return scene.hosts[0]

    def args(self, scene: Scene) -> Sequence[str]:
        return scene.escrow.args

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {**scene.escrow.configuration, **scene.data.repository.variables(keep_last=KEEP_LAST)}

    def confirm_halt(self, scene: Scene, point: Point) -> None:
        if point.kind == "restic":
            assert scene.data.locked_parts(), f"restic holds no lock at {point}"
        else:
            assert paused(self.target(scene)), f"nothing is paused at {point}"

    def harm(self, scene: Scene, run: AnsibleRun) -> list[str]:
        data = scene.data
        found = [f"{name} is still paused" for name in paused(self.target(scene))]
        if content_of(data.volume) != data.written:
            found.append("the volume has changed")
        data.record_points()
        found += data.losses()
        if run.rc == 0:
            found += [f"exit status 0, but {problem}" for problem in (*self.missing(scene), *data.damage())]
        return found

    def try_restore(self, scene: Scene) -> list[str]:
        """Run restore_data with the oldest point, which retention was about to remove."""
        data = scene.data
        host = self.target(scene)
        wait_until(lambda: host.docker("ps", "--quiet", "--filter=status=running"), timeout=90, what="the task")
        oldest = next(point for point in data.listed if point.is_complete)
        request = {
            "restore_data": f"volume/{VOLUME}",
            "swarm_recovery_point": oldest.id,
            "restore_data_confirmed": True,
        }
        with data.duplicate() as repository:
            run = scene.play("restore_data", {**repository.variables(), **request})
        if run.rc != 0:
            return [f"restore_data of {oldest.id} failed: {run.readable()[-1500:]}"]
        is_restored = content_of(data.volume) == data.recorded[oldest]
        return [] if is_restored else [f"restore_data of {oldest.id} restored other data than the volume had"]

    def missing(self, scene: Scene) -> list[str]:
        data = scene.data
        found = [f"{part} has a lock of restic" for part in data.locked_parts()]
        if not any(point.is_complete for point in data.listed if point not in data.earlier):
            found.append("there is no new complete point")
        if set(data.earlier) <= set(data.listed):
            found.append("retention has removed no point")
        scratch = [name for name in volumes(self.target(scene)) if name.startswith("quorate-swarm-backup-")]
        return found + [f"volume {name} is left" for name in scratch]


class Restore(Operation):
    """All managers are lost, and fresh hosts have their addresses."""

    name = "restore"
    modules = (
        "operations/recovery/restore",
        "operations/recovery/force_new_cluster",
        "operations/recovery/lone_manager",
        "operations/recovery/changed_settings",
        "state/directory",
    )
    roles = ("restore/tasks/on_host.yml", "swarm/tasks/join.yml", "swarm/tasks/bring_nodes_back.yml")
    unreached: ClassVar[dict[str, str]] = {
        "step: start": "it is started outside the swarm, because there is nobody else in it",
        "task: Remove the node entries of lost managers": "nobody has more managers than come back",
        "task: Apply the labels and availability of a removed node": "only with a list of former nodes",
        "task: Unlock the manager of an earlier run that a power failure interrupted": "only of a second run",
        "task: Clean up after an earlier run that a power failure interrupted": "only of a second run",
    }
    loaded = False
    keeps_quorum = False
    takes_key = True
    worst = "swap the state directories"
    patience = 100

    def needs_swarm(self, scene: Scene) -> bool:
        return scene.archive is None or not scene.lab.is_up

    def start(self, scene: Scene) -> None:
        if scene.archive is None:
            scene.keep_archive()
        scene.writer.acknowledged = dict(scene.archived)
        scene.nodes = dict(scene.archived_nodes)
        scene.escrow.put(scene.archived_cluster, [scene.archived_key])
        scene.replace(MANAGERS)

    def target(self, scene: Scene) -> Host:
        return scene.lab.hosts[scene.archived_host]

    def hosts(self, scene: Scene) -> list[Host]:
        return [self.target(scene)]

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {
            "restore_host": scene.archived_host,
            "swarm_archive": str(scene.archive),
            "restore_lost_managers": [host.address for host in scene.hosts if host.name != scene.archived_host],
            "swarm_unlock_keys": [WRONG_KEY if wrong_key else scene.archived_key],
            "restore_rotate_unlock_key": False,
            "restore_confirmed": True,
            "swarm_dead_man_timeout": 60,
            "swarm_wait_timeout": 60,
        }

    def missing(self, scene: Scene) -> list[str]:
        swarm = ask(scene.manager(), "GET", "/swarm")
        cluster = str(swarm["ID"])
        found = [*lost_of_nodes(scene), *changed_settings(scene)]
        if scene.archived_tokens.intersection(swarm["JoinTokens"].values()):
            found.append("a join token of the archive is valid")
        return (
            found
            if cluster == scene.archived_cluster
            else [f"the swarm is {cluster}, not {scene.archived_cluster}", *found]
        )


class RecoverQuorum(Operation):
    """Two of three managers are lost for good, and fresh hosts have their addresses."""

    name = "recover_quorum"
    modules = (
        "operations/recovery/recover",
        "operations/recovery/force_new_cluster",
        "operations/recovery/lone_manager",
        "operations/recovery/changed_settings",
        "state/directory",
    )
    roles = ("recover_quorum/tasks/main.yml", "swarm/tasks/bring_nodes_back.yml")
    unreached: ClassVar[dict[str, str]] = {
        "step: park services": "no service has local data",
        "step: start": "it is started outside the swarm, because there is nobody else in it",
        "task: Clean up after a recovery that a power failure interrupted": "only of a second run",
        "task: Stop the engine of each other survivor": "there is one survivor",
        "task: Start the engine of each other survivor again": "there is one survivor",
        "task: Remove the node entries of lost managers": "nobody has more managers than come back",
    }
    loaded = False
    keeps_quorum = False
    takes_key = True
    worst = "swap the state directories"
    patience = 100

    def start(self, scene: Scene) -> None:
        scene.label()
        scene.replace(MANAGERS[1:])
        # One that loses its power within seconds of the loss takes with it that the last write was committed.
        wait_until(lambda: knows_of_loss(self.target(scene)), timeout=60, what="the survivor to know of the loss")

    def target(self, scene: Scene) -> Host:
        return scene.hosts[0]

    def hosts(self, scene: Scene) -> list[Host]:
        return scene.hosts[:1]

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {
            "recover_quorum_lost_managers": [host.address for host in scene.hosts[1:]],
            "swarm_unlock_keys": [WRONG_KEY if wrong_key else scene.key],
            "recover_quorum_confirmed": True,
            "swarm_dead_man_timeout": 60,
            "swarm_wait_timeout": 60,
        }

    def missing(self, scene: Scene) -> list[str]:
        return [*lost_of_nodes(scene), *changed_settings(scene)]


def swarm_key(scene: Scene) -> str:
    return str(ask(scene.manager(), "GET", "/swarm/unlockkey")["UnlockKey"])


def fingerprint(key: str) -> str:
    """As roles/swarm/README.md defines it."""
    octets = base64.b64decode(key.removeprefix("SWMKEY-1-") + "=")
    return "uk1:" + hashlib.sha256(b"quorate.swarm unlock key\0" + octets).hexdigest()[:32]


class RotateUnlockKey(Operation):
    name = "rotate_unlock_key"
    modules = ("operations/keys/unlock_key",)
    roles = ("swarm/tasks/rotate.yml",)
    unreached: ClassVar[dict[str, str]] = {
        "step: switch autolock on": "the key is rotated",
        "step: switch autolock off": "the key is rotated",
        "step: look at the unlock key": "the key is rotated",
    }
    worst = "rotate the unlock key"
    short = True
    environment = STATS

    def start(self, scene: Scene) -> None:
        """Leave nothing of the cases before."""
        scene.first_key = swarm_key(scene)
        scene.escrow.put(str(ask(scene.manager(), "GET", "/swarm")["ID"]), [scene.first_key])
        for host in scene.hosts:
            (host.docker_directory / KEY_FILE_COPY).unlink(missing_ok=True)

    def before_run(self, scene: Scene) -> None:
        scene.key_before_run = swarm_key(scene)

    def args(self, scene: Scene) -> Sequence[str]:
        return scene.escrow.args

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {**scene.escrow.configuration, "swarm_wait_timeout": 45}

    def missing(self, scene: Scene) -> list[str]:
        key = swarm_key(scene)
        entries = scene.escrow.entries()
        found = [] if entries and entries[0]["key"] == key else ["the current key is not the newest of the escrow"]
        if [entry["key"] for entry in entries if not entry["retired"]] != [key]:
            found.append("the escrow does not hold the current key as the only one that is in use")
        if [host.name for host in scene.hosts if fitting_keys(host, [key]) != [key]]:
            found.append("the current key does not open every manager")
        if key == scene.first_key:
            found.append("the key was not rotated")
        if any((host.docker_directory / KEY_FILE_COPY).exists() for host in scene.hosts):
            found.append("a copy of a key file is left")
        return found

    def untrue(self, scene: Scene, run: AnsibleRun) -> list[str]:
        if run.rc < 0:
            return []  # a killed controller reports nothing
        before = fingerprint(scene.key_before_run)
        now = fingerprint(swarm_key(scene))
        is_rotated = now != before
        (stats,) = run.stats["quorate_rotate_unlock_key"]["swarms"]
        report = " ".join(run.told("Report the result of the rotation"))
        if "the key may have changed" in report:
            keys = [(before, before)]  # no manager has answered since, and the report says so
        elif "nothing was changed" in report and not is_rotated:
            keys = [(before, now), (None, None)]  # the key may not have been read
        else:
            keys = [(before, now)]
        is_seen = is_rotated and (before, now) in keys
        checks = {
            "the keys of the statistic": (stats["previous"], stats["current"]) in keys,
            "the change of the statistic": stats["change"] == ("rotate" if is_seen else None),
            "the report": f"rotated from {before} to {now}" in report if is_seen else "was rotated" not in report,
            "the verdict": not stats["good"] or (is_rotated and fingerprint(scene.key) == now),
            "the exit status": run.rc != 0 or stats["good"],
        }
        evidence = f"Docker had {before} and has {now}: {report} {stats}"
        return [f"untrue: {subject}. {evidence}" for subject, is_true in checks.items() if not is_true]


class RejoinManager(Operation):
    """A manager that is in use, with labels and an availability of its own, leaves and joins again."""

    name = "rejoin_manager"
    keeps_quorum = False  # two managers are left meanwhile, and one that is locked takes their quorum with it
    modules = ("operations/nodes/change", "operations/nodes/role_wait", "operations/nodes/join_leave")
    roles = ("rejoin_manager/tasks/main.yml", "swarm/tasks/join.yml", "swarm/tasks/finish.yml")
    unreached: ClassVar[dict[str, str]] = {
        "step: wait until it is drained": "nothing is drained",
        "task: Apply the labels and availability of a removed node": "only with a list of former nodes",
        "task: Update the nodes": "it makes a host a manager again that has not left, as the faults themselves lead to",
    }
    worst = "join"
    short = True

    def start(self, scene: Scene) -> None:
        scene.label()

    def target(self, scene: Scene) -> Host:
        return scene.hosts[2]

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {
            "rejoin_manager_host": "m3",
            "rejoin_manager_confirmed": True,
            "rejoin_manager_even_if_healthy": True,
            "swarm_wait_timeout": 120,
        }

    def missing(self, scene: Scene) -> list[str]:
        return lost_of_nodes(scene)


class Unlock(Operation):
    """All managers have lost their power and are locked."""

    name = "unlock"
    modules = ("operations/keys/unlock",)
    last = "wait for a quorum"
    roles = ("unlock/tasks/main.yml",)
    unreached: ClassVar[dict[str, str]] = {
        "step: restart": "only with the module option restart_if_stuck",
        "task: Restart engines that are blocked by the unlock": "only with unlock_restart_if_stuck",
        "task: Restart managers that stay down, and start the standalone containers": "only for a manager that stays down, or containers that wait",
    }
    keeps_quorum = False
    takes_key = True
    worst = "unlock"
    short = True

    def start(self, scene: Scene) -> None:
        time.sleep(2)
        cut_power(scene.lab, *MANAGERS)

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {"swarm_unlock_keys": [WRONG_KEY] if wrong_key else [WRONG_KEY, scene.key], "swarm_wait_timeout": 40}

    def missing(self, scene: Scene) -> list[str]:
        return []


class DrainManagers(Operation):
    """A manager with a task of a service is drained."""

    name = "drain_managers"
    modules = ("operations/nodes/change", "operations/nodes/role_wait", "operations/nodes/join_leave")
    roles = ("drain_managers/tasks/main.yml", "drain_managers/tasks/drain.yml")
    unreached: ClassVar[dict[str, str]] = {
        f"step: {name}": "of changes of role and membership"
        for name in (
            "wait for the role",
            "remove the node",
            "join",
            "wait until it has joined",
            "leave",
            "wait until it has left",
        )
    }
    worst = "wait until it is drained"
    short = True

    def start(self, scene: Scene) -> None:
        manager = scene.hosts[0]
        for name in MANAGERS:
            manager.docker("node", "update", "--availability", "active", name)
        manager.docker("service", "rm", "web", check=False)
        create_service(manager, "web", "--replicas", "3")

    def target(self, scene: Scene) -> Host:
        return scene.hosts[2]

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {"drain_managers_nodes": ["m3"], "swarm_wait_timeout": 60}

    def missing(self, scene: Scene) -> list[str]:
        manager = scene.manager()
        (node,) = [node for node in ask(manager, "GET", "/nodes") if node["Description"]["Hostname"] == "m3"]
        found = [] if node["Spec"]["Availability"] == "drain" else ["m3 is not drained"]
        return found + (["tasks run on m3"] if running_tasks(manager, node["ID"]) else [])


class Maintain(Operation):
    """The first node that is due has its turn, with a task of the operator."""

    name = "maintain"
    modules = ("operations/nodes/maintenance",)
    roles = ("maintain/tasks/node.yml",)
    unreached: ClassVar[dict[str, str]] = {
        "task: Upgrade the packages": "no package is upgraded",
        "task: Run the handlers of these tasks": "there are none",
        "task: Run the handlers that were notified before the failure": "only after a failure",
        "task: Start the standalone containers": "only after a failure",
        "task: Check that the engine can still start": "it needs no reboot",
        "task: Reboot the host": "it needs no reboot",
        "task: Return the node to service without marking it as maintained": "only after a failure, as the faults themselves lead to",
    }
    worst = "drain the node"
    short = True
    patience = 100

    def start(self, scene: Scene) -> None:
        for name in MANAGERS:
            scene.manager().docker("node", "update", "--label-rm", MAINTAINED, name, check=False)

    def args(self, scene: Scene) -> Sequence[str]:
        return scene.escrow.args

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        tasks = scene.directory / "patch.yml"
        tasks.write_text(
            '[{"name": "Note it", "ansible.builtin.file": {"path": "/run/patched", "state": "directory"}}]'
        )
        return {
            **scene.escrow.configuration,
            "maintain_tasks": str(tasks),
            "maintain_pause_after": 1,
            "maintain_confirmed": True,
            "backup_keep": KEPT,
            "backup_method": "cold",
            "swarm_wait_timeout": 60,
        }

    def missing(self, scene: Scene) -> list[str]:
        labels = {name: entry[0] for name, entries in scene.node_specs().items() for entry in entries}
        found = [f"{name} is out of service" for name, its in labels.items() if IN_MAINTENANCE in its]
        return found + ([] if any(MAINTAINED in its for its in labels.values()) else ["no node was maintained"])


class RenewTrust(Operation):
    """A swarm gets a new root CA; the rotation of its unlock key is an operation of its own here."""

    name = "renew_trust"
    modules = ("operations/keys/root_ca",)
    roles = ("renew_trust/tasks/main.yml",)
    worst = "rotate the root CA"
    short = True
    patience = 100

    before = ""  #: the root CA with which it begins

    def start(self, scene: Scene) -> None:
        self.before = ask(scene.manager(), "GET", "/swarm")["TLSInfo"]["TrustRoot"]

    def args(self, scene: Scene) -> Sequence[str]:
        return scene.escrow.args

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        options = {
            "renew_trust_older_than": 0,
            "renew_trust_confirmed": True,
            "backup_keep": KEPT,
            "backup_method": "cold",
        }
        return {**scene.escrow.configuration, **options, "swarm_wait_timeout": 60}

    def missing(self, scene: Scene) -> list[str]:
        swarm = ask(scene.manager(), "GET", "/swarm")
        found = ["the root CA is being rotated"] if swarm["RootRotationInProgress"] else []
        return found + (["the root CA is the old one"] if swarm["TLSInfo"]["TrustRoot"] == self.before else [])


class BringBack(Operation):
    """A service was removed, and the secret that it needs."""

    name = "bring_back"
    modules: Sequence[str] = ("operations/objects/recreate",)
    roles: Sequence[str] = ("swarm/tasks/create.yml",)
    unreached: ClassVar[dict[str, str]] = {"step: release a service": "the service is created, not updated"}
    worst = "create an object"
    short = True
    patience = 100

    def start(self, scene: Scene) -> None:
        manager = scene.manager()
        self.create(manager)
        self.remove(manager)

    def create(self, manager: Host) -> None:
        self.remove(manager, check=False)  # what the case before has left
        manager.run(["docker", "secret", "create", "lost", "-"], input="hunter2")
        create_service(manager, "lost", "--secret", "lost")

    @staticmethod
    def remove(manager: Host, *, check: bool = True) -> None:
        manager.docker("service", "rm", "lost", check=check)
        manager.docker("secret", "rm", "lost", check=check)

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {"bring_back": "service/lost", "bring_back_confirmed": True, "swarm_wait_timeout": 60}

    def missing(self, scene: Scene) -> list[str]:
        return [
            f"{kind}/lost is not there"
            for kind in ("services", "secrets")
            if "lost" not in [entry["Spec"]["Name"] for entry in ask(scene.manager(), "GET", f"/{kind}")]
        ]


class Replay(BringBack):
    """A service was created from an archive with no task, and gets its tasks; and a node a label."""

    name = "replay"
    modules = ("operations/objects/replay", "operations/objects/recreate")
    roles = ()
    unreached: ClassVar[dict[str, str]] = {"step: create an object": "an earlier run has created everything"}
    worst = "release a service"

    archive = ""

    def start(self, scene: Scene) -> None:
        manager = scene.hosts[0]
        self.create(manager)
        manager.docker("node", "update", "--label-add", "rack=1", "m2")
        self.archive = scene.runner.module(scene.lab, manager.name, "swarm_backup", method="hot")["archive"]
        self.remove(manager)
        assert scene.play(self.name, {**self.variables(scene), "replay_start": False}, self.args(scene)).rc == 0
        manager.docker("node", "update", "--label-rm", "rack", "m2")

    def args(self, scene: Scene) -> Sequence[str]:
        return scene.escrow.args

    def variables(self, scene: Scene, *, wrong_key: bool = False) -> dict[str, Any]:
        return {
            **scene.escrow.configuration,
            "swarm_archive": self.archive,
            "swarm_archive_on": "m1",
            "replay_only": "service/lost",
            "replay_start": True,
            "replay_confirmed": True,
            "swarm_wait_timeout": 60,
        }

    def missing(self, scene: Scene) -> list[str]:
        manager = scene.manager()
        (labels,) = [labels for labels, dummy in scene.node_specs()["m2"]]
        found = [] if labels.get("rack") == "1" else ["m2 has not its label"]
        return found + ([] if running(manager).get("lost") else ["service lost has no task"])


OPERATIONS: dict[str, Operation] = {
    operation.name: operation
    for operation in (
        Backup(),
        BackupData(),
        Restore(),
        RecoverQuorum(),
        RotateUnlockKey(),
        RejoinManager(),
        Unlock(),
        DrainManagers(),
        Maintain(),
        RenewTrust(),
        BringBack(),
        Replay(),
    )
}
