# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decision for one snapshot. Each row is named after the passage of the manual that gives its expected value."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data.restore_choice import (
    DataDecision,
    FoundContent,
    SnapshotOptions,
    decide,
)

#: No choice, swarm_data_take_backup and swarm_data_keep_content, as the module's option other_content has them.
CHOICES = ("fail", "set_aside", "keep")
RESTORE = DataDecision("restore")
REPLACE = DataDecision("restore", sets_aside=True)
ASK = DataDecision("ask")
FAIL = DataDecision("fail")
LEAVE = DataDecision("leave")
WARN = DataDecision("leave", differs=True)
ADD = DataDecision("add")
CHOSEN = DataDecision("keep", "chosen")
SURVIVED = DataDecision("keep", "survived")
RESTORED = DataDecision("keep", "restored")
IDENTICAL = DataDecision("keep", "identical")


def content(**facts):
    return FoundContent(is_occupied=True, **facts)


#: docs/runbooks/restore.md, "Content that a host already has". The decisions are in the order of CHOICES.
ORDINARY = {
    "a blank host": (FoundContent(), [RESTORE] * 3),
    "has survived: neither option affects it": (content(proof="survived"), [SURVIVED] * 3),
    "is already restored: neither option affects it": (content(proof="restored"), [RESTORED] * 3),
    "has all files of the backup": (content(proof="identical", containers=["web.1"]), [IDENTICAL] * 3),
    "for any other content, you choose": (content(), [ASK, REPLACE, CHOSEN]),
    "kept content stays, until you take the backup": (content(proof="chosen"), [CHOSEN, REPLACE, CHOSEN]),
    "a service is stopped for the swap": (content(containers=["proxy.1"]), [ASK, REPLACE, CHOSEN]),
    "it cannot be stopped with nested mounts": (
        content(containers=["proxy.1"], stands_alone=False),
        [ASK, FAIL, CHOSEN],
    ),
    "nor can a container without a service": (
        content(containers=["editor"], has_only_tasks=False),
        [ASK, FAIL, CHOSEN],
    ),
    "nested mounts that nothing uses": (content(stands_alone=False), [ASK, REPLACE, CHOSEN]),
    "other content on a disk inside the data": (FoundContent(has_other_mounts=True), [ASK, REPLACE, RESTORE]),
    "a mounted /etc/passwd stays": (content(controls_logins=True), [DataDecision("keep")] * 3),
    "also that of a surviving node": (content(controls_logins=True, proof="survived"), [SURVIVED] * 3),
}
#: roles/backup_data/README.md, "what happens to an optional copy" in restore and replay.
OPTIONAL = {
    "restored where it is missing or empty": (FoundContent(), [RESTORE] * 3),
    "an existing directory gets the files that it lacks": (content(missing=["a"]), [ADD] * 3),
    "unless it is the original": (content(proof="survived", missing=["a"]), [SURVIVED] * 3),
    "the same files": (content(), [IDENTICAL] * 3),
    "a warning names the files that differ": (content(different=["a"]), [WARN, REPLACE, LEAVE]),
    "some differ, and some are missing": (
        content(different=["a"], missing=["b"]),
        [DataDecision("add", differs=True), REPLACE, ADD],
    ),
    "unless Ansible logs in through it": (content(different=["a"], controls_logins=True), [LEAVE] * 3),
    "if it is in use": (content(different=["a"], containers=["proxy.1"]), [WARN, WARN, LEAVE]),
    "or nested": (content(different=["a"], stands_alone=False), [WARN, WARN, LEAVE]),
}
#: The documentation of the options of swarm_data_restore.
BY_OPTION = {
    "existing=keep leaves content as it is": (content(), SnapshotOptions(), LEAVE),
    "and that of an optional copy": (content(), SnapshotOptions(is_optional=True), LEAVE),
    "postponed": (FoundContent(), SnapshotOptions(is_postponed=True), DataDecision("postpone")),
    "one that shares a path is restored at once": (
        FoundContent(stands_alone=False),
        SnapshotOptions(is_postponed=True),
        RESTORE,
    ),
    "postponed can wait for containers to stop": (
        content(containers=["proxy.1"]),
        SnapshotOptions("set_aside", is_postponed=True),
        DataDecision("postpone", sets_aside=True),
    ),
    "postponed does not answer the question": (content(), SnapshotOptions("fail", is_postponed=True), ASK),
    "in_place overwrites a directory": (
        FoundContent(is_overwritable=True),
        SnapshotOptions(in_place=True),
        DataDecision("overwrite"),
    ),
    "dumps are still set aside": (FoundContent(), SnapshotOptions(in_place=True), RESTORE),
    "no data is deleted, except with in_place": (FoundContent(is_overwritable=True), SnapshotOptions(), RESTORE),
}


@pytest.mark.parametrize(("found", "expected"), ORDINARY.values(), ids=ORDINARY)
def test_an_ordinary_copy_with_each_choice(found, expected):
    assert [decide(found, SnapshotOptions(choice)) for choice in CHOICES] == expected


@pytest.mark.parametrize(("found", "expected"), OPTIONAL.values(), ids=OPTIONAL)
def test_an_optional_copy_with_each_choice(found, expected):
    assert [decide(found, SnapshotOptions(choice, is_optional=True)) for choice in CHOICES] == expected


@pytest.mark.parametrize(("found", "options", "expected"), BY_OPTION.values(), ids=BY_OPTION)
def test_the_other_options_of_the_module(found, options, expected):
    assert decide(found, options) == expected
