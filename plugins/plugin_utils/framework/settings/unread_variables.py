# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds settings in a project's group_vars and host_vars that a run does not get.

Ansible reads these directories beside the inventory and beside the file with the play, which may be in this collection.
"""

import contextlib
import os
import typing as t
from pathlib import Path

from ansible import context
from ansible.errors import AnsibleError

from ....module_utils.listing import abridged
from .resolver import Settings
from .specs import spec_of


def project_directories() -> list[str]:
    """Return the working directory, and those of the playbooks on the command line."""
    playbooks = filter(os.path.isfile, context.CLIARGS.get("args") or ())
    return [os.getcwd(), *(os.path.dirname(os.path.abspath(playbook)) for playbook in playbooks)]


def describe_unread(settings: Settings, names: t.Iterable[str], directories: t.Iterable[str]) -> str:
    """Return a warning if these directories set variables for the host that the playbook does not get; else an empty string."""
    variables = settings.variables
    sources = map(Path, filter(os.path.exists, variables.get("ansible_inventory_sources") or ()))
    read = {(source if source.is_dir() else source.parent).resolve() for source in sources}
    read.add(Path(variables.get("playbook_dir", "")).resolve())
    wanted = set(names).difference(settings.extra_vars)
    for directory in sorted({Path(directory).resolve() for directory in directories} - read):
        with contextlib.suppress(AnsibleError, OSError):  # the run does not depend on these files
            values = _values_in(directory, settings)
            found = wanted.intersection(values).difference(settings.get("swarm_unrelated_variables"))
            if lost := [name for name in sorted(found) if _is_lost(name, values[name], variables)]:
                return (
                    f"This playbook does not get {abridged(lost)} from the group_vars or host_vars in {directory}. "
                    "Move them beside the inventory."
                )
    return ""


def _is_lost(name: str, value: t.Any, variables: t.Mapping[str, t.Any]) -> bool:
    default = spec_of(name).get("default", "")
    return bool(variables.get(name, default) == default and value not in (default, None))


def _values_in(directory: Path, settings: Settings) -> dict[str, t.Any]:
    """Return what a directory sets for the host, not rendered. A file that does not open is left out."""
    variables = settings.variables
    owners = [("group_vars", group) for group in ("all", *variables.get("group_names", ()))]
    values: dict[str, t.Any] = {}
    for kind, owner in (*owners, ("host_vars", variables["inventory_hostname"])):
        if not (directory / kind).is_dir():
            continue
        loader = settings.task.get_loader()
        for file in loader.find_vars_files(str(directory / kind), owner):
            with contextlib.suppress(AnsibleError):
                content = loader.load_from_file(file)
                values.update(content if isinstance(content, dict) else {})
    return values
