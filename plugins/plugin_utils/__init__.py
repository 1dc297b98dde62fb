# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse a controller that is too old, before it reads code that it cannot run.

The __init__.py of each kind of plugin calls the check. So this file must load with any Python 3 and ansible-core.
"""

from __future__ import annotations

import multiprocessing
import platform
import sys

from ansible import context
from ansible.errors import AnsibleError
from ansible.release import __version__ as ansible_version


def require_current_controller() -> None:
    """End a run unless it has at least Python 3.15 and ansible-core 2.22. Tools that run no task, such as ansible-doc, go on."""
    core = tuple(map(int, ansible_version.split(".")[:2]))
    python = tuple(sys.version_info[:2])
    if (core >= (2, 22) and python >= (3, 15)) or "forks" not in context.CLIARGS:
        return
    message = (
        "quorate.swarm needs ansible-core 2.22 or newer on Python 3.15 or newer, but this is "
        f"ansible-core {ansible_version} on Python {platform.python_version()}. Install Python 3.15, run "
        "\"python3.15 -m venv ~/ansible && ~/ansible/bin/pip install 'ansible-core>=2.22' apprise jmespath pyrage\", "
        "and use ~/ansible/bin/ansible-playbook. For a timer, run the playbook schedule again with that program."
    )
    if multiprocessing.parent_process():  # the process of a task must not exit
        raise AnsibleError(message)
    sys.exit(f"[ERROR]: {message}")  # Ansible would turn an exception into a warning for each plugin, and go on
