# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Write the Ansible inventory of a lab, and tell how ssh reaches a host."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path

from . import profiles
from .kinds import Kind
from .state import Files, HostState, LabState

#: The swarm_backup_password in every inventory of a lab.
BACKUP_PASSWORD = "kept-from-everybody-backups"
SSH_OPTIONS = (
    "-o",
    "StrictHostKeyChecking=no",
    "-o",
    "UserKnownHostsFile=/dev/null",
    "-o",
    "LogLevel=ERROR",
    "-o",
    "IdentitiesOnly=yes",
    "-o",
    "ConnectTimeout=10",
)


def default_groups(names: Sequence[str]) -> dict[str, list[str]]:
    """Return the groups that follow from the names: m1, m2 ... are managers, w1, w2 ... workers."""
    return {
        "swarm_managers": [name for name in names if re.fullmatch(r"m\d+", name)],
        "swarm_workers": [name for name in names if re.fullmatch(r"w\d+", name)],
    }


def render(files: Files, state: LabState, groups: Mapping[str, Sequence[str]] | None = None) -> str:
    """Return the inventory of a lab in INI form; *groups* maps group names to host names (`default_groups`)."""
    lines = [
        host_line(name, {**_host_variables(files, host), "ansible_control_path": files.control_socket(name)})
        for name, host in state.hosts.items()
    ]
    for group, members in (default_groups(list(state.hosts)) if groups is None else groups).items():
        lines += ["", f"[{group}]", *members]
    lines += [
        "",
        "[all:vars]",
        "ansible_user=root",
        f"ansible_ssh_private_key_file={files.key}",
        f"ansible_ssh_common_args='{' '.join(SSH_OPTIONS)}'",
        "ansible_python_interpreter=/usr/bin/python3",
        "ansible_pipelining=true",
        f"swarm_backup_password={BACKUP_PASSWORD}",
    ]
    return "\n".join(lines) + "\n"


def host_line(name: str, variables: Mapping[str, object]) -> str:
    """Return the line of a host in an inventory."""
    return " ".join([name, *(f"{key}={shlex.quote(str(value))}" for key, value in variables.items())])


def required_variables(files: Files, profile: profiles.Profile) -> dict[str, object]:
    """Return what Ansible must know about a host of this profile, and no ssh configuration can tell."""
    if profile is profiles.HARDENED:
        return {"ansible_password": profiles.PASSWORD, "ansible_become_password": profiles.PASSWORD}
    if profile.has_own_tools:
        return {"ansible_python_interpreter": profile.tools_directory(files.home) / "bin/python3"}
    return {}


def bastion_command(key: Path) -> str:
    """Return the ProxyCommand for a hardened host."""
    return shlex.join(["ssh", "-F", "none", *SSH_OPTIONS, "-i", str(key), "-W", "%h:%p", "root@%h"])


def _host_variables(files: Files, host: HostState) -> dict[str, object]:
    """A host with a profile has Ansible's defaults instead of the lab's conveniences."""
    profile = Kind.parse(host.engine).profile
    if not profile.name:
        return {"ansible_host": host.address, "swarm_advertise_address": host.address}
    variables: dict[str, object] = {
        "ansible_host": host.address,
        "ansible_user": profiles.USER,
        "ansible_python_interpreter": "auto_silent",
        "ansible_pipelining": False,
    }
    if profile is profiles.HARDENED:
        arguments = shlex.join([*SSH_OPTIONS, "-o", f"ProxyCommand={bastion_command(files.key)}"])
        variables |= {"ansible_port": profiles.HARDENED_PORT, "ansible_ssh_common_args": arguments}
    return variables | required_variables(files, profile)
