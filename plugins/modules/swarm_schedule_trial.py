#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_schedule_trial
short_description: "Internal: try out a schedule"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - It runs C(ansible-playbook) twice, as the timer or cron would. The first run loads the playbook without running a task.
    The second one logs in to the hosts, and runs M(quorate.swarm.swarm_preflight).
  - It changes no schedule. Without O(command), it runs in check mode too.
extends_documentation_fragment:
  - quorate.swarm.attributes
options:
  enabled:
    description: With V(false), the action plugin only chooses the playbook and the directory, and runs nothing.
    type: bool
    default: true
    version_added: 2.0.0
  method:
    description: What will start the command.
    type: str
    choices: [systemd, cron]
    required: true
  user:
    description: User who runs the playbook.
    type: str
    required: true
  directory:
    description: Working directory. If it is empty, the action plugin chooses one.
    type: str
    required: true
  environment:
    description: Environment variables, each as C(NAME=VALUE).
    type: list
    elements: str
    default: []
  environment_file:
    description: File with environment variables, for systemd.
    type: str
    default: ""
  program:
    description: The C(ansible-playbook) to run.
    type: str
    required: true
  inventory:
    description: Absolute path of the inventory.
    type: str
    required: true
  playbook:
    description: Fully qualified name or absolute path of the playbook. If it is empty, the action plugin chooses one.
    type: str
    required: true
  arguments:
    description: The arguments that follow the playbook.
    type: list
    elements: str
    default: []
  command:
    description: The whole command of an installed schedule. It is run once, for real, in place of the two trial runs.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  preflight:
    description: The arguments that replace the playbook in the second run. The action plugin sets them.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Try the command of the nightly backup
  quorate.swarm.swarm_schedule_trial:
    method: systemd
    user: ansible
    directory: /etc/quorate
    program: ansible-playbook
    inventory: /etc/quorate/inventory.yml
    playbook: quorate.swarm.backup
"""

RETURN = r"""
lines: {description: What the trial has shown., returned: success, type: list, elements: str}
has_data_repository: {description: Whether C(swarm_data_repository) is set., returned: success, type: bool, version_added: 1.2.0}
omits_remote_copies:
  description: Whether C(swarm_copies) has a destination away from the controller, which the chosen playbook does not fill.
  returned: if the trial has chosen C(backup_data)
  type: bool
  version_added: 2.0.0
has_alerts: {description: Whether a failure is reported to people or a monitor., returned: after a trial, type: bool, version_added: 2.0.0}
has_offsite: {description: False if all data stays on the controller., returned: after a trial, type: bool, version_added: 2.0.0}
secondary: {description: The first secondary repository that all swarms have., returned: for the run's own inventory, type: str, version_added: 2.0.0}
playbook: {description: The given or chosen playbook., returned: success, type: str, version_added: 2.0.0}
directory: {description: The given or chosen directory., returned: success, type: str, version_added: 2.0.0}
"""

import functools
import itertools
import typing as t

from ..module_utils.host.scheduled_command import ScheduledCommand
from ..module_utils.module import Host, run
from ..module_utils.results.schedule_trial import ScheduleTrialResult, TrialRun

ARGUMENTS: dict[str, t.Any] = {
    "enabled": {"type": "bool", "default": True},
    "method": {"type": "str", "choices": ["systemd", "cron"], "required": True},
    "user": {"type": "str", "required": True},
    "directory": {"type": "str", "required": True},
    "environment": {"type": "list", "elements": "str", "default": []},
    "environment_file": {"type": "str", "default": ""},
    "program": {"type": "str", "required": True},
    "inventory": {"type": "str", "required": True},
    "playbook": {"type": "str", "required": True},
    "arguments": {"type": "list", "elements": "str", "default": []},
    "command": {"type": "list", "elements": "str", "default": []},
    "preflight": {"type": "list", "elements": "str", "default": []},
}
#: flock starts the program as in the schedule, but does not wait for a running backup.
LAUNCHER = ["timeout", "--verbose", "--kill-after=10", "600", "/usr/bin/flock", "--close", "--shared", "/dev/null"]
#: By default Ansible only warns of an inventory that it cannot read.
STRICT_INVENTORY = "ANSIBLE_INVENTORY_UNPARSED_FAILED=true"


def try_out(host: Host) -> ScheduleTrialResult:
    params = host.params
    verbatim = functools.partial(host.module.run_command, expand_user_and_vars=False)
    environment = [*params["environment"], STRICT_INVENTORY]
    command = ScheduledCommand(verbatim, params["user"], params["directory"], environment, params["environment_file"])
    start = command.by_cron if params["method"] == "cron" else command.by_systemd
    if params["command"]:
        return ScheduleTrialResult(TrialRun(0, "") if host.check else TrialRun(*start(params["command"])), None)
    program = [*LAUNCHER, params["program"], "-i", params["inventory"], "--check"]
    loading = TrialRun(*start([*program, "--list-hosts", params["playbook"], *params["arguments"]]))
    if loading.rc != 0:
        return ScheduleTrialResult(loading, None)
    # Words before the first option are further playbooks, which must not run.
    options = itertools.dropwhile(lambda word: not word.startswith("-"), params["arguments"])
    return ScheduleTrialResult(loading, TrialRun(*start([*program, *params["preflight"], *options])))


def main() -> None:
    run(try_out, ARGUMENTS)


if __name__ == "__main__":
    main()
