# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the options of restore_files and one copy into the work of a host. Pure."""

import dataclasses
import posixpath
import re

from ....module_utils import say
from ....module_utils.data.store.repository import STREAM
from ....module_utils.data.store.restore_steps import ImageStep, SnapshotStep, VolumeStep
from ....module_utils.errors import Refused
from ....module_utils.parsing.paths import parse_path
from ...framework.planning.host_names import matching
from ...framework.planning.plan import Play
from ...stores.points.choice.target import RestoreTarget
from ...stores.points.point.manifest import Copy, Point
from ...stores.points.restore.restoring import dumping_service, image_step, saved_image, snapshot_step
from .options import RestoreFilesOptions

CONTROLLER = "localhost"
_ADD_HOST = "add " + say.options({"restore_files_host": "HOST"})
#: Leaves room for the suffixes in a file name of 255 bytes.
_LONGEST_NAME = 200


@dataclasses.dataclass(frozen=True)
class ExtractStep:
    """The options of swarm_data_extract, and its host."""

    host: str
    is_controller: bool  #: False for a controller that is a node too
    snapshots: list[SnapshotStep]
    images: list[ImageStep]
    name: str
    directory: str  #: empty for a new volume
    live_paths: list[str]


def extract_step(play: Play, point: Point, copy: Copy) -> ExtractStep:
    """Build the options of swarm_data_extract for one copy. Raises Refused."""
    options = play.options_for(RestoreFilesOptions)
    attempted = say.text(t"restore {point.describe(copy)}")
    host = _host(play, point, copy, attempted)
    node_ids = {node.id for node in point.nodes if node.host == host}
    is_controller = host == CONTROLLER and not node_ids
    if is_controller and options.as_volume:
        raise Refused(attempted, "a volume needs a Docker host", t"Name a node: {_ADD_HOST}")
    name = _name(point, copy)
    images: list[ImageStep] = []
    if options.raw_dump:
        snapshot = _raw_dump(copy, attempted)
        name += ".dump"
    elif copy.method == "dump" and is_controller:
        remedy = t"To get the dump itself, add {say.options({'restore_files_raw_dump': 'true'})}. To build the files on a node, {_ADD_HOST}"
        raise Refused(attempted, "it is a dump, and only a Docker host can build its files", remedy)
    else:
        snapshot, images = _files(play, point, copy)
    # A task with a bind mount may have moved to this node since.
    live_paths = sorted({stored.path for stored in point.copies if stored.path}) if node_ids else []
    directory = parse_path(options.directory, remote=host != CONTROLLER)
    return ExtractStep(host, is_controller, [snapshot], images, name, directory, live_paths)


def _host(play: Play, point: Point, copy: Copy, attempted: str) -> str:
    known = [*play.groups["all"], CONTROLLER]
    former = next((node.host or node.hostname for node in point.nodes if node.id == copy.node_id), copy.node_id)
    (host,) = matching([play.options_for(RestoreFilesOptions).host.strip() or former], known)
    if host not in known:
        remedy = t"Name a host of the inventory, or localhost for the controller: {_ADD_HOST}"
        raise Refused(attempted, f"the inventory has no host {host}", remedy)
    return host


def _name(point: Point, copy: Copy) -> str:
    """Return the name of the new directory or volume for the extracted data.

    It never equals the name of the live data, even if that is lost, because a task could start on the incomplete files.
    """
    base = re.sub(r"[^A-Za-z0-9_.-]", "_", posixpath.basename(copy.source)).lstrip("_.-") or "data"
    return f"{base[:_LONGEST_NAME]}.restored-{copy.point or point.id}"


def _raw_dump(copy: Copy, attempted: str) -> SnapshotStep:
    if copy.method != "dump":
        raise Refused(attempted, "it is not a dump", "Omit restore_files_raw_dump")
    data = VolumeStep(copy.kind, copy.source, copy.size, copy.size, "", copy.owner, copy.mode, {}, {})
    return SnapshotStep(copy.snapshot, STREAM, [data])


def _files(play: Play, point: Point, copy: Copy) -> tuple[SnapshotStep, list[ImageStep]]:
    """Return the steps that extract the files of a copy, and load the image for a dump.

    A dump needs its other volumes too.
    """
    service = dumping_service(point, copy)
    others = [other for other in point.copies if service and other.snapshot == copy.snapshot and other is not copy]
    step = snapshot_step(play, point, [RestoreTarget(member, "", member.source) for member in (copy, *others)])
    saved = saved_image(point, service, copy)
    if saved is None:
        return step, []
    return step, [image_step(point, saved)]
