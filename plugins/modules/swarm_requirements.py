#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_requirements
short_description: Install what the modules need
version_added: 1.0.0
description:
  - Tests the Docker SDK for Python, cryptography, PyNaCl and crc32c, looks for the required programs, and installs what is missing.
  - The other modules of this collection find the virtual environment in C(/opt/quorate-swarm) automatically.
  - Also installs dnspython, which only the check of service names needs. If that fails, RV(limitations) says so.
  - Deletes the modules and archives of this collection that killed runs have left in Ansible's temporary directories.
  - Never installs, upgrades or restarts Docker Engine.
extends_documentation_fragment:
  - quorate.swarm.attributes
attributes:
  check_mode:
    support: partial
    details:
      - Refreshes the package lists if something is missing. Cannot predict whether downloads succeed and libraries then work.
requirements:
  - Python 3.9 or newer on the managed node
options:
  method:
    description:
      - Where the Python libraries come from. Programs come from apt or dnf.
      - V(auto) uses apt or dnf, and a virtual environment if the distribution's packages are unavailable or broken.
      - V(packages) never runs pip. It removes the virtual environment once the distribution's packages work.
      - V(venv) always uses a virtual environment.
    type: str
    choices: [auto, packages, venv]
    default: auto
  programs:
    description: Optional programs to install as well. The task fails if restic is older than 0.14.
    type: list
    elements: str
    choices: [age, restic, rsync, zstd]
    default: []
  recommended_programs:
    description: Like O(programs), but one that cannot be installed is only named in RV(limitations).
    type: list
    elements: str
    choices: [age, restic, rsync, zstd]
    default: []
    version_added: 1.1.0
  wheels:
    description: A directory on this host with wheels for the virtual environment. By default, pip uses its package index.
    type: path
  restic_source:
    description:
      - What the controller supplies if this host needs restic, and its distribution has none or one that is too old.
      - V(official) for restic's own release, a URL, or a path on the controller. The file may be compressed with bzip2.
    type: str
    version_added: 1.2.0
  restic_sha256:
    description: The SHA-256 of O(restic_source). A URL needs it, and so does V(official) on other machines than amd64 and arm64.
    type: str
    version_added: 1.2.0
  restic_file:
    description: A binary on this host that is installed as C(/usr/local/bin/restic) if restic is needed, and is missing or too old.
    type: path
    version_added: 1.2.0
"""

EXAMPLES = r"""
- name: Install the requirements and restic
  quorate.swarm.swarm_requirements:
    programs: [restic]

- name: Install the libraries on a host without internet access
  quorate.swarm.swarm_requirements:
    method: venv
    wheels: /srv/wheels
"""

RETURN = r"""
problems: {description: What was missing or broken before., returned: success, type: list, elements: str}
packages: {description: "Packages installed with apt or dnf, without their dependencies.", returned: success, type: list, elements: str}
environment: {description: Path of the virtual environment. Null if the host has none., returned: success, type: str}
environment_changed: {description: "Whether the environment was created, changed or removed.", returned: success, type: bool}
machine: {description: The architecture of the host., returned: success, type: str, version_added: 1.2.0}
restic: {description: Where a given restic was installed. Empty if none was., returned: success, type: str, version_added: 1.2.0}
leftovers: {description: The temporary files that killed runs had left., returned: success, type: list, elements: str, version_added: 2.0.0}
limitations: {description: Unsupported setups and missing recommended programs., returned: success, type: list, elements: str}
"""

import typing as t

from ..module_utils.host.software.requirements import OPTIONAL_PROGRAMS
from ..module_utils.module import run
from ..module_utils.operations.hosts.prepare import Preparation

ARGUMENTS: dict[str, t.Any] = {
    "method": {"type": "str", "choices": ["auto", "packages", "venv"], "default": "auto"},
    "programs": {"type": "list", "elements": "str", "choices": list(OPTIONAL_PROGRAMS), "default": []},
    "recommended_programs": {"type": "list", "elements": "str", "choices": list(OPTIONAL_PROGRAMS), "default": []},
    "wheels": {"type": "path"},
    "restic_source": {"type": "str"},
    "restic_sha256": {"type": "str"},
    "restic_file": {"type": "path"},
}


def main() -> None:
    run(lambda host: Preparation(host).run(), ARGUMENTS)


if __name__ == "__main__":
    main()
