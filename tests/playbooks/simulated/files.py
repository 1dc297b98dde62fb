# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_archive_info, swarm_data_files_info and swarm_data_extract. Each volume has one file, C(content)."""

from __future__ import annotations

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import cluster_of_name, time_of_name
from ansible_collections.quorate.swarm.plugins.module_utils.data.staged.staging import unused_path
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_info import StoredArchive, StoredArchives
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_files import Extracted, StoredFile, StoredFiles
from simulated.call import Call, Failed
from simulated.data import CREATED, _repository


def swarm_archive_info(call: Call) -> Json:
    """A restic repository is a directory too."""
    directory = call.path(call.options["directory"] or call.options["repository"])
    archives = [
        StoredArchive(file.name, cluster_of_name(file.name), time_of_name(file.name), file.stat().st_size)
        for file in sorted(directory.glob("swarm_*"), reverse=True)
    ]
    return encode(StoredArchives(archives, exists=directory.exists()))


def _content(call: Call, snapshot: str) -> str:
    missing = [path for path in call.options["paths"] if path != "content"]
    if missing:
        raise Failed(f"Could not find {', '.join(missing)}.", error_details={"missing": missing})
    return _repository(call).read([snapshot, "content"]).decode()


def swarm_data_files_info(call: Call) -> Json:
    size = len(_content(call, call.options["snapshot"]))
    files = [
        StoredFile(".", "dir", 0, "0:0", "0755", CREATED),
        StoredFile("content", "file", size, "0:0", "0644", CREATED),
    ]
    return encode(StoredFiles(files[: call.options["max_entries"]], len(files), size))


def swarm_data_extract(call: Call) -> Json:
    """C(commands) of the host records the restore commands."""
    (snapshot,) = call.options["snapshots"]
    content, directory = _content(call, snapshot["snapshot"]), call.options["directory"] or "/volumes"
    path = unused_path(str(call.path(directory) / call.options["name"]))
    if not call.check:
        path.mkdir(parents=True)
        (path / "content").write_text(content)
        call.world.changes += 1
        if snapshot["restore"]:
            call.host.setdefault("commands", []).append(snapshot["restore"])
    volume = "" if call.options["directory"] else path.name
    return encode(Extracted(f"{directory}/{path.name}", volume, len(content), has_owners=call.name != "localhost"))
