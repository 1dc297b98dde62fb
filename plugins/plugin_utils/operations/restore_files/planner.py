# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the listing of a copy's files, or their restore into a directory or a new volume."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.listing import size_text
from ....module_utils.parsing.excludes import Excludes
from ....module_utils.parsing.volume_paths import relative_paths
from ....module_utils.results.data_files import Extracted, StoredFile, StoredFiles
from ...framework.planning.lines import detail
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.settings.swarm_settings import POINT_SOURCE
from ...stores.points.choice.copy_choice import CopyChoice
from ...stores.points.point.manifest import Copy, Point
from ...stores.points.point.path_index import PathIndex
from ...stores.points.restore.choice_lines import point_lines
from ...stores.points.restore.restoring import ORIGINS
from ...stores.points.results import ChosenPoint
from ...stores.points.sources.settings import Selector
from .extracting import ExtractStep, extract_step
from .options import RestoreFilesOptions

PLANNER = Planner(settings=["data"], subject=EACH_SWARM)
_ATTEMPTED = "restore files"
_TO_RESTORE = say.text(
    t"add {say.options({'restore_files_directory': 'DIRECTORY'})}, or for a new volume {say.options({'restore_files_as_volume': 'true'})}"
)


@dataclasses.dataclass(kw_only=True)
class FilesPlan(Plan):
    action: t.Literal["none", "list", "extract"] = "none"
    chosen: Copy | None = None
    paths: list[str] = dataclasses.field(default_factory=list)
    extract: ExtractStep | None = None


@dataclasses.dataclass(kw_only=True)
class FilesReport(Plan):
    """The variable `restore_files_result`."""

    recovery_point: str
    sources: list[str]  #: the volumes and paths of the point
    host: str = ""
    path: str = ""
    volume: str = ""
    size: int = 0
    files: list[StoredFile] = dataclasses.field(default_factory=list)
    total: int = 0


@dataclasses.dataclass(frozen=True)
class _Details:
    missing: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(frozen=True)
class _ExtractionFailure:
    error_details: _Details = dataclasses.field(default_factory=_Details)


@PLANNER.phase(required=["__restore_files_point"], compared=["repository"])
def plan(play: Play) -> FilesPlan:
    """Plan to extract files of one copy into a directory or a new volume.

    Without a source it lists the copies of the point, and without a destination the files of the copy.
    """
    play.require_agreement("restore_files_", *POINT_SOURCE)
    play.adopt_settings(play.hosts, must_agree=False)
    options = play.options_for(RestoreFilesOptions)
    chosen = play.required("point", ChosenPoint)
    point = chosen.point
    selector = _checked_source(options)
    if selector is None:
        copies = [say.text(t"  {_describe_copy(point, copy)}") for copy in point.copies]
        heading = point_lines(play, chosen, point.copies, changes_services=False, has_title=True)
        return FilesPlan(lines=[*heading, "It has:", *(copies or ["  no data"])])
    choice = CopyChoice(point, play.shared.swarm_data_from)
    copy = choice.single(selector, _ATTEMPTED)
    paths = relative_paths(options.paths)
    lines = [
        *point_lines(play, chosen, [copy], changes_services=False),
        *choice.lines,
        say.text(t"Source: {_describe_copy(point, copy)}"),
        *_caveats(point, copy),
    ]
    if options.directory or options.as_volume:
        return FilesPlan(
            lines=lines, action="extract", chosen=copy, paths=paths, extract=extract_step(play, point, copy)
        )
    if copy.method == "dump":
        remedy = t"To build its files, {_TO_RESTORE}"
        raise Refused(t"list the files of {point.describe(copy)}", "it is a dump, which has no list of files", remedy)
    return FilesPlan(lines=lines, action="list", chosen=copy, paths=paths)


def _checked_source(options: RestoreFilesOptions) -> Selector | None:
    """Parse restore_files_source. Raises Refused for options that contradict each other."""
    selectors = Selector.parse([options.source], "restore_files_source")
    has_destination = options.directory or options.as_volume
    if options.directory and options.as_volume:
        raise Refused(_ATTEMPTED, "restore_files_directory and restore_files_as_volume are both set", "Set only one")
    if options.raw_dump and (options.paths or not options.directory):
        remedy = t"Omit restore_files_paths and restore_files_as_volume, and add {say.options({'restore_files_directory': 'DIRECTORY'})}"
        raise Refused(_ATTEMPTED, "restore_files_raw_dump writes one file into a directory", remedy)
    if len(selectors) > 1 or (not selectors and (has_destination or options.paths)):
        remedy = (
            t"Add {say.options({'restore_files_source': 'NAME'})}. To list the names: {say.playbook('restore_files')}"
        )
        raise Refused(_ATTEMPTED, "restore_files_source must name one volume or bind mount", remedy)
    if options.max_entries < 1:
        raise Refused(_ATTEMPTED, f"restore_files_max_entries is {options.max_entries}", "Set it to 1 or more")
    return selectors[0] if selectors else None


def _describe_copy(point: Point, copy: Copy) -> str:
    return say.text(t"{point.describe(copy)} ({size_text(copy.size)}, {ORIGINS[copy.method]} of {copy.created})")


def _caveats(point: Point, copy: Copy) -> t.Iterator[str]:
    if copy.method == "live":
        yield say.warning(f"{copy.data} was copied while in use, and may be inconsistent")
    if copy.excludes:
        yield f"Its backup excluded: {', '.join(copy.excludes)}"
    for inner in PathIndex((other.path, other) for other in point.copies if other.node_id == copy.node_id).below(
        copy.path
    ):
        yield say.warning(
            f"{inner.data} is inside {copy.data}, and has a copy of its own. Take those files from that copy"
        )


@PLANNER.phase(required=["__restore_files_point", "__restore_files_listed", "__restore_files_extracted"])
def report(play: Play) -> FilesReport:
    planned = plan(play)
    point = play.required("point", ChosenPoint).point
    copy = planned.chosen
    step = planned.extract
    sources = sorted({stored.source for stored in point.copies})
    result = FilesReport(recovery_point=(copy and copy.point) or point.id, sources=sources)
    if copy and step:
        extracted = play.outcome("extracted", Extracted)
        if extracted.value is None:
            result.failures = _failures(extracted, copy, step.host)
            result.verdict = [f"The files of {copy.data} were NOT restored."]
        else:
            _add_extracted(result, extracted.value, copy, step, is_done=not play.check)
    elif copy:
        listed = play.outcome("listed", StoredFiles)
        if listed.value is None:
            result.failures = _failures(listed, copy, "The controller")
        else:
            _add_listed(result, listed.value, copy)
    else:
        result.verdict = [f"Recovery point {point.id} has no data."]
        if sources:
            option = say.options({"restore_files_source": sources[0] if len(sources) == 1 else "NAME"})
            result.verdict = [say.text(t"Nothing was restored. To list the files of a volume or path, add {option}")]
    result.stats = result.result_fields()
    return result


def _failures(outcome: Outcome[t.Any], copy: Copy, host: str) -> list[str]:
    failures = [say.text(t"{host}: {outcome.cause or 'the host did not answer'}.")]
    if outcome.unreachable:
        option = say.options({"restore_files_host": "HOST"})
        failures.append(say.text(t"To restore on another host, or on localhost for the controller, add {option}"))
    for path in outcome.read_as(_ExtractionFailure).error_details.missing:
        patterns = [pattern for pattern in copy.excludes if path in Excludes([pattern])]
        if patterns:
            failures.append(f"{path} was excluded from the backup by the pattern {patterns[0]}.")
    return failures


def _add_extracted(result: FilesReport, extracted: Extracted, copy: Copy, step: ExtractStep, *, is_done: bool) -> None:
    result.host = step.host
    result.path = extracted.destination
    result.volume = extracted.volume
    result.size = extracted.size
    place = f"the new volume {extracted.volume}" if extracted.volume else extracted.destination
    host = "the controller" if step.is_controller else step.host
    result.verdict = [
        f"{'Restored' if is_done else 'Will restore'} {size_text(extracted.size)} of {copy.data} from recovery point "
        f"{result.recovery_point} to {place} on {host}."
    ]
    if extracted.volume and is_done:
        result.verdict.append(
            f"  Its files are in {extracted.destination}. Backups ignore this volume until a container mounts it"
        )
    result.lines += [detail(line.strip()) for line in result.verdict]
    if not extracted.has_owners:
        result.lines.append(
            say.warning("without root, the files do not get their former owners. To keep them, restore on a node")
        )


def _add_listed(result: FilesReport, listed: StoredFiles, copy: Copy) -> None:
    result.files = listed.files
    result.total = listed.total
    result.size = listed.size
    for file in listed.files:
        size = size_text(file.size) if file.type == "file" else file.type
        result.lines.append(f"{file.mode} {file.owner:<11} {size:>8}  {file.modified}  {file.path}")
    result.verdict = [
        f"Listed {len(listed.files)} of {listed.total} entries of {copy.data} in recovery point {result.recovery_point}, "
        f"which have {size_text(listed.size)} in total. Nothing was restored."
    ]
    if listed.total > len(listed.files):
        result.verdict.append("  To list all, add " + say.options({"restore_files_max_entries": listed.total}))
        result.verdict.append("  To list one directory, add " + say.options({"restore_files_paths": "DIRECTORY"}))
    result.verdict.append(say.text(t"  To restore these files, {_TO_RESTORE}"))
    result.lines += [detail(line.strip()) for line in result.verdict]
