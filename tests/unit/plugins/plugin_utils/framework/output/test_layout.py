# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tables and line breaks."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.layout import table, wrap

COMMANDS = [
    "docker service update --constraint-add 'node.hostname == w1' --label-add 'note=a, b. C' db",
    "ansible-playbook -i a,b, --vault-id x quorate.swarm.restore -e restore_lost_managers=m1,m2",
    "ansible-playbook -i a,b, quorate.swarm.health",
    "ansible m1 --become -a 'timedatectl set-ntp true'",
    "RESTIC_PASSWORD_FILE=/srv/password restic -r /srv/volumes repair index && restic check; restic prune",
    "cp -a /srv/old/. /srv/a/new/directory/with/a/long/name",
    "ethtool -K eth0 tx-checksum-ip-generic off rx-checksumming off",
    'constraints: ["node.hostname==m2", "node.labels.zone == a"]',
]


@pytest.mark.parametrize("command", COMMANDS)
def test_a_command_is_never_broken(command):
    text = say.warning(
        say.text(
            "the node's engine is not what the managers expect. To repair it: {}. Then wait.", say.command(command)
        )
    )
    for width in range(20, len(text)):
        assert any(command in line for line in wrap(text, width)), width


def test_a_long_command_gets_its_own_line_without_the_full_stop():
    assert wrap(
        "  It may move. Pin it: " + say.command("docker service update --constraint-add node.id==x db") + ". Or not.",
        50,
    ) == [
        "  It may move. Pin it:",
        "      docker service update --constraint-add node.id==x db",
        "      Or not.",
    ]


def test_prose_fits_and_loses_no_word():
    text = "the last backup of the node's volumes is older than 26 hours, and nobody has verified it since. " * 6
    lines = wrap(text, 80)
    assert max(map(len, lines)) <= 80
    assert " ".join(lines).split() == text.split()
    assert wrap(text, 0) == [text]


def test_prose_with_the_name_of_a_program_keeps_its_clauses_and_commas():
    assert wrap("Will back up bind mount /srv/a, bind mount /srv/b, bind mount /srv/c", 40) == [
        "Will back up bind mount /srv/a,",
        "    bind mount /srv/b, bind mount /srv/c",
    ]


def test_a_clause_that_is_too_long_for_its_column_goes_below_its_row():
    assert table([["worker1", "docker service scale database=0 web=0"]], 42) == [
        "worker1",
        "    docker service scale database=0 web=0",
    ]


def test_the_last_column_wraps_below_itself():
    rows = [["NODE", "NOTES"], ["worker1", "one two three four five six, seven eight nine ten"]]
    assert table(rows, 40) == [
        "NODE     NOTES",
        "worker1  one two three four five six,",
        "         seven eight nine ten",
    ]


@pytest.mark.parametrize("width", [0, 30, 60, 200])
@pytest.mark.parametrize("command", ["ansible-playbook quorate.swarm.unlock", "docker service ps db"])
def test_a_suggested_command_at_the_end_of_a_line_can_be_pasted(command, width):
    lines = wrap(
        say.text("The manager is locked, and so the service has no task. To go on, run: {}.", say.command(command)),
        width,
    )
    assert lines[-1].endswith(command)


@pytest.mark.parametrize(
    "line",
    [
        "The host has no restic.",
        "Run: " + say.command("cp -a /srv/old /srv/new/."),
        "Run: " + say.command("docker build ."),
        "It said: " + say.quoted("no") + ".",
    ],
)
def test_other_final_dots_stay(line):
    assert wrap(line, 100) == [line]


def test_no_sentence_follows_a_command_on_its_line():
    command = "ansible-playbook -i inventory quorate.swarm.unlock"
    assert wrap(say.text("Unlock it: {}. Then run again.", say.command(command)), 1000) == [
        f"Unlock it: {command}",
        "    Then run again.",
    ]


def test_a_quoted_error_stays_on_one_line():
    error = "rpc error: code = Unknown, desc = The swarm does not have a leader. It's possible that"
    assert wrap("The engine answered: " + say.quoted(error), 30) == ["The engine answered:", f"    {error}"]


def test_a_path_at_the_end_of_a_line_can_be_copied():
    assert wrap("It is in " + say.literal("/srv/a, b") + ".", 12) == ["It is in /srv/a, b"]
