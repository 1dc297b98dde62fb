# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore the data that was deferred until the swarm was back, and release the parked services that need it."""

from __future__ import annotations

import dataclasses
import fcntl
import os

from ...data.volumes import workspace
from ...data.volumes.lock import hold_data_lock
from ...data.volumes.volume_guard import guarded_volumes
from ...engine.services.host_storage import HostStorage
from ...engine.services.storage import Policy, is_named
from ...engine.survey import survey
from ...module import Host
from ...results.data_restore import ArrivalResult
from ..hosts.read_storage import read_storage
from ..recovery.unpark import Unpark
from .cancel import stop_awaiting
from .restore import restore_data
from .restore_checks import volumes_here

#: The options of swarm_data_restore that swarm_data_arrival lacks.
_FIXED = {
    "existing": "keep",
    "keep_going": True,
    "resume": False,
    "in_place": False,
    "undo": "",
    "postponed": (),
    "services": (),
    "routes": (),
    "run": None,
}


def run_arrival(host: Host) -> ArrivalResult:
    return {"restored": _restore, "released": _release, "waived": _waive}[host.params["state"]](host)


def _waive(host: Host) -> ArrivalResult:
    """Stop waiting for the data of the volumes that the user allows to be empty."""
    policy = Policy.from_options(host.params)
    volumes = volumes_here(host)
    disposable = [pattern.rpartition(":")[2] for pattern in policy.disposable]
    names = [name for name in guarded_volumes(volumes.root) if policy.allow_empty or is_named(name, disposable)]
    if names and not host.check:
        with hold_data_lock():
            stop_awaiting(volumes, [volumes.locate({"kind": "volume", "source": name}) for name in names])
    return ArrivalResult(changed=bool(names))


def _restore(host: Host) -> ArrivalResult:
    host.params = {**host.params, **_FIXED}
    restored = restore_data(host)
    return ArrivalResult(**vars(restored), storage=[read_storage(host, host.params["mounted_paths"])])


def _release(host: Host) -> ArrivalResult:
    """Release parked services under a lock, because several hosts may request it at once.

    A release is a rollback, so a second one would park the service again.
    """
    hosts = [HostStorage.from_facts(facts) for facts in host.params["host_storage"]]
    policy = dataclasses.replace(Policy.from_options(host.params), allow_empty=False)
    survey(host.engine).require_manager()
    with os.fdopen(os.open(workspace.LOCK.with_suffix(".release"), os.O_RDWR | os.O_CREAT, 0o600), "r+b") as turn:
        fcntl.flock(turn, fcntl.LOCK_EX)
        result = Unpark(host, policy, hosts).run()
    return ArrivalResult(changed=result.changed, released=result.released)
