# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that confirms a plan repeats the whole run, or is not printed."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.confirming_command import repeated_command


def command(*extra_vars, access=("-i", "hosts"), **given):
    arguments = {"args": ("quorate.swarm.restore",), "tags": ("all",), "forks": 5, "extra_vars": extra_vars, **given}
    return repeated_command(arguments, access)


def test_it_repeats_what_decides_the_plan():
    assert command("swarm_recovery_point=latest", '{"restore_nodes": {"a": "b"}}', subset="prod,!m3") == (
        "ansible-playbook -i hosts --limit 'prod,!m3' quorate.swarm.restore -e swarm_recovery_point=latest "
        """-e '{"restore_nodes": {"a": "b"}}'"""
    )


def test_it_repeats_the_address_that_a_remedy_has_given():
    assert command("swarm_advertise_address=10.0.0.11").endswith(" -e swarm_advertise_address=10.0.0.11")


@pytest.mark.parametrize(
    "argument",
    [
        "swarm_unlock_keys=hunter2",
        "swarm_advertise_address=me:hunter2@10.0.0.11",
        "restore_host=m1 ansible_become_password=hunter2",
        "my_own=hunter2",
        "swarm_data_repository=rest:https://me:hunter2@localhost/",
        '{"swarm_data_repository": {"password": "hunter2"}}',
        '{"swarm_copies": [{"password": "hunter2"}]}',
        "swarm_heartbeat_url=https://localhost/hunter2",
        "@/dev/stdin",
    ],
)
def test_it_is_withheld_if_an_argument_cannot_be_printed(argument):
    assert command(argument) == ""


def test_it_is_withheld_if_ssh_arguments_are_masked():
    assert command(access=["--ssh-common-args=REPEAT_YOURS"]) == ""
