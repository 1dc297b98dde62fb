#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_engine
short_description: Stop or start Docker Engine safely
version_added: 0.1.0
description:
  - Stops the engine and its socket activation, or starts it and waits until it responds.
  - A stopped engine starts automatically after O(dead_man_timeout), even if the controller is lost.
  - Refuses to stop an engine that could not start again as a member of its swarm. It checks the daemon configuration, the
    listen address, the state files, the certificates and the raft store.
  - Refuses to start a manager without a node certificate, because its engine would delete the raft store.
  - Records the running standalone containers on the host before a stop, and starts them again afterwards. A container on an
    overlay network has to wait while the node is locked or drained; O(state=ready) starts it later.
  - A swarm occasionally lists a node as permanently down after its engine has restarted. The module detects this on an
    unlocked
    manager and restarts the engine once more.
  - Does not check whether the quorum holds without this manager. M(quorate.swarm.swarm_quorum) does.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.dead_man
  - quorate.swarm.attributes
attributes:
  idempotent:
    support: partial
    details:
      - Except with O(state=restarted).
options:
  state:
    description:
      - Desired state of the engine.
      - V(current) is like V(started), and restarts an engine that still runs the old binary after an upgrade.
      - V(prepared) stops nothing. It checks that the engine could start again and records the standalone containers. Use it
        before a reboot or a package upgrade.
      - V(ready) completes a restart or a reboot, once the node is unlocked. It is like V(started), and also restarts and
        unlocks a running manager that the swarm lists as down. With three or more managers it refuses if that would cost
        the quorum.
    type: str
    required: true
    choices: [started, stopped, restarted, current, prepared, ready]
  allow_unstartable:
    description:
      - Stop the engine even if it could not start again, for example to fence a manager whose state will be replaced.
      - Also start one that would delete its raft store.
    type: bool
    default: false
  drained:
    description:
      - Whether the node is drained, which a worker cannot find out by itself.
      - Standalone containers on overlay networks are then left for a later call.
      - With O(state=prepared), RV(data_mounts) is then that of the last call before the drain.
    type: bool
    default: false
  dead_man_timeout:
    description:
      - With O(state=stopped), seconds after which this host starts the engine automatically. Every run resets the
        timer.
      - For a restart, seconds that the engine may take to stop or to start.
      - Requires systemd. V(0) disables the timer.
seealso:
  - module: quorate.swarm.swarm_quorum
"""

EXAMPLES = r"""
- name: Stop the engine for at most 15 minutes, even if this run is interrupted
  quorate.swarm.swarm_engine:
    state: stopped
    dead_man_timeout: 900

- name: Start it again
  quorate.swarm.swarm_engine:
    state: started

- name: Check that the engine will survive a reboot, and record its standalone containers
  quorate.swarm.swarm_engine:
    state: prepared

- name: Reboot
  ansible.builtin.reboot:

- name: Start the standalone containers again
  quorate.swarm.swarm_engine:
    state: ready
"""

RETURN = r"""
containers:
  description: Status of the standalone containers that were running before the stop.
  returned: when the engine runs, except with O(state=prepared)
  type: dict
  contains:
    started:
      description: Names of the containers that were started again.
      type: list
      elements: str
    removed:
      description: Names of the containers that no longer exist, such as those created with C(--rm).
      type: list
      elements: str
    waiting:
      description: The containers that cannot start yet, each with the reason.
      type: dict
    failed:
      description: The containers that did not start, each with the engine's error. With O(state=ready) the task then fails.
      type: dict
data_mounts:
  description: The mount points of the host to which running containers write. They must return after a reboot.
  returned: with O(state=prepared)
  type: list
  elements: str
  version_added: 1.4.0
healed:
  description: Whether the engine was restarted because the swarm listed this manager as down.
  returned: when the engine runs, except with O(state=prepared)
  type: bool
"""

import typing as t

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER
from ..module_utils.data.volumes.lock import hold_data_lock
from ..module_utils.engine.survey import DECISIVE
from ..module_utils.host.critical import uninterrupted
from ..module_utils.module import Host, run
from ..module_utils.operations.hosts.engine_service import require_engine_service
from ..module_utils.operations.hosts.restart import heal_down_node, restart_engine
from ..module_utils.operations.hosts.standalone import recorded_containers, remember_containers, start_containers
from ..module_utils.operations.hosts.startable import require_harmless_start, require_startable
from ..module_utils.operations.hosts.task_mounts import remember_mount_points
from ..module_utils.results.engine import EngineResult

ARGUMENTS: dict[str, t.Any] = {
    "state": {
        "type": "str",
        "required": True,
        "choices": ["started", "stopped", "restarted", "current", "prepared", "ready"],
    },
    "allow_unstartable": {"type": "bool", "default": False},
    "drained": {"type": "bool", "default": False},
}


def check_before_stop(host: Host) -> None:
    require_engine_service(host)
    if not host.params["allow_unstartable"] and host.daemon.active_for() > 0:
        require_startable(host)


def prepare(host: Host) -> EngineResult:
    check_before_stop(host)
    recorded = recorded_containers(host)
    changed = any(container not in recorded for container in remember_containers(host))
    return EngineResult(changed=changed, data_mounts=remember_mount_points(host, drained=host.params["drained"]))


def stop(host: Host) -> EngineResult:
    """Stop the engine, with a timer that starts it again."""
    changed = bool(host.daemon.active_units())
    check_before_stop(host)
    if not host.check:
        remember_containers(host)
        with uninterrupted():
            host.daemon.start_later(host.params["dead_man_timeout"])
            host.daemon.stop()
    return EngineResult(changed=changed)


def start(host: Host) -> EngineResult:
    """Start or restart the engine, then bring back the node and its standalone containers."""
    state = host.params["state"]
    restarts = state == "restarted" or (state == "current" and host.daemon.is_outdated())
    starts = restarts or host.daemon.active_for() == 0
    if restarts:
        check_before_stop(host)
    if starts and not host.params["allow_unstartable"]:
        require_harmless_start(host)
    if host.check and starts:
        return EngineResult(changed=True)
    if restarts:
        restart_engine(host)
    elif not host.check:
        with uninterrupted():
            host.start_engine()
            host.daemon.start_later(0)
    healed = False
    try:
        if starts or state == "ready":
            # The start itself has waited for the swarm, and the quorum may depend on hosts that are started later.
            healed = heal_down_node(host, timeout=DECISIVE if state == "ready" else 0)
    finally:
        containers = start_containers(host, drained=host.params["drained"])
        changed = starts or healed or bool(containers.started)
        result = EngineResult(changed=changed, healed=healed, containers=containers)
        host.report(result)
    if state == "ready":
        containers.require_started()
    return result


def set_state(host: Host) -> EngineResult:
    if host.params["state"] == "prepared" and not host.check:
        with hold_data_lock(attempted="prepare this host for a stop of its engine"):
            pass  # a stop would end a backup or a restore of data
    host.daemon.claim()
    result = {"prepared": prepare, "stopped": stop}.get(host.params["state"], start)(host)
    host.daemon.release()
    return result


def main() -> None:
    run(set_state, {**DOCKER, **DAEMON, **DEAD_MAN, **ARGUMENTS})


if __name__ == "__main__":
    main()
