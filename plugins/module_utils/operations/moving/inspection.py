# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether data can leave this host, or arrive on it. Nothing here changes anything."""

from __future__ import annotations

import os
from pathlib import Path

from ...data.containers.docker_command import DockerCommand
from ...data.containers.image_store import pull_problem
from ...data.files import network, trees
from ...data.files.private import PrivatePlaces
from ...data.staged import partial_trees
from ...data.staged.login_files import has_logins
from ...data.volumes.locations import Volumes, name_of, service_of
from ...encoding import Json
from ...engine.services.storage import is_system_path
from ...errors import Refused
from ...host import mounts as mount_table
from ...host.disk import room
from ...module import Host
from ...parsing.excludes import NOTHING
from ...results.data_move import DataMoveResult, InspectedData
from ...transfer.rsync import require_rsync
from ..restore_data.restore_checks import require_movable, users_of, volumes_here
from .move_staging import MoveStaging, TargetStaging


def inspect(host: Host) -> DataMoveResult:
    require_rsync()
    volumes = volumes_here(host)
    docker = DockerCommand(host.params)
    private = PrivatePlaces(host.state.path, host.params["private_paths"])
    lacking = {
        path: f"it lacks {path}, which is mounted and does not move. Copy that path there"
        for path in host.params["required_paths"]
        if not os.path.exists(path)
    }
    for image in host.params["images"]:
        if not docker.image_id(image) and (problem := pull_problem(host.engine, image)):
            lacking[image] = problem + ". Pull or load it there"
    is_source = host.params["side"] == "source"
    data = [_inspected(volumes, private, given, is_source=is_source) for given in host.params["data"]]
    moving = {Path(inspected.path) for inspected in data if inspected.path}
    paths = (path for path in host.params["required_paths"] if not is_system_path(path, volumes.root))
    empty = [path for path in paths if not trees.has_content(Path(os.path.realpath(path)), moving)]
    return DataMoveResult(changed=False, data=data, lacking=lacking, empty_paths=empty)


def _inspected(volumes: Volumes, private: PrivatePlaces, given: Json, *, is_source: bool) -> InspectedData:
    try:
        staging = TargetStaging(volumes, volumes.locate(given), "")
        require_plain(staging)
        if reason := private.reason(staging.location.path):
            raise Refused(f"move {staging.location}", reason, "Mount a narrower path")
    except Refused as error:
        return InspectedData(given["kind"], given["source"], problem=str(error))
    path = staging.location.path
    disk = staging.workspace.disk
    measured = path if is_source else staging.content
    users = users_of(volumes, [staging], replaces=True).get(staging, ())
    return InspectedData(
        given["kind"],
        given["source"],
        path=str(path),
        mount=trees.mount_point_of(path),
        exists=path.exists(),
        has_content=staging.has_content,
        size=partial_trees.measure(measured, NOTHING).allocated if measured.exists() else 0,
        disk=disk.stat().st_dev,
        room=room(disk),
        options=dict(staging.location.options),
        users={name_of(container): service_of(container) for container in users},
    )


def require_plain(staging: MoveStaging) -> None:
    """Refuse to move data that is not a file or a directory on one local file system."""
    attempted = f"move {staging.location}"
    path = staging.location.path
    if network.is_on_network(path):
        raise Refused(attempted, "it is on a network file system here", "Choose another node")
    if path.exists() and not (path.is_dir() or path.is_file()):
        raise Refused(attempted, "it is neither a file nor a directory", "List it in swarm_disposable_volumes")
    if has_logins(path):
        remedy = "Mount it read-only, or list it in swarm_disposable_volumes"
        raise Refused(attempted, "it has files without which Ansible could not log in to this host", remedy)
    for mount in mount_table.mount_points():
        if path in mount.parents:
            remedy = "Unmount it, or use backup_data and restore_data while the service is stopped"
            raise Refused(attempted, f"another file system is mounted inside it, on {mount}", remedy)
    require_movable(staging, "move")
