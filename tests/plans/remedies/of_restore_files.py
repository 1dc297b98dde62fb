# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies of restore_files."""

from __future__ import annotations

from unittest import mock

from simulated_modules import MODULES
from test_restore_files import restored

from remedies.listing import remedy
from remedies.of_restore_data import back_up

PLAN = "plugin_utils/operations/restore_files/planner.py"
EXTRACTING = "plugin_utils/operations/restore_files/extracting.py"
QUEUE = {"source": "queue-1"}
DIRECTORY = {"directory": "/srv/out"}


def _run(user, **options):
    if not user.inventory:
        back_up(user)
    return user.run("restore_files", **{f"restore_files_{name}": value for name, value in options.items()})


def _add(user, attempt, words, **placeholders):
    followed = user.add_options(attempt, attempt.after(words), **placeholders)
    assert not followed.failed, followed.output
    return followed


@remedy(PLAN, "To list the files of a volume or path")
def each_listing_leads_to_the_next_step(user, words):
    listed = _add(user, _run(user), words, NAME="queue-1")
    done = _add(user, listed, "To restore these files", DIRECTORY="/srv/out")
    assert "Restored 11 B of volume queue-1 from recovery point" in done.output
    assert restored(user) == [("m1", "first queue")]


@remedy(PLAN, "To list all")
def a_listing_is_cut(user, words):
    assert "Listed 2 of 2" in _add(user, _run(user, **QUEUE, max_entries=1), words).output


@remedy(PLAN, "To list one directory")
def a_listing_is_too_long(user, words):
    cut = _run(user, **QUEUE, max_entries=1)
    listing = mock.Mock(wraps=MODULES["swarm_data_files_info"])
    with mock.patch.dict(MODULES, swarm_data_files_info=listing):
        _add(user, cut, words, DIRECTORY="content")
    assert listing.call_args.args[0].options["paths"] == ["content"]


@remedy(PLAN, "add -e restore_files_directory=DIRECTORY, or for a new volume")
def a_dump_cannot_be_listed(user, words):
    refused = _run(user, source="db")
    _add(user, refused, words, DIRECTORY="/srv/out")
    _add(user, refused, "for a new volume")
    assert restored(user) == [("w1", "orders")] * 2


@remedy(PLAN, "Add -e restore_files_source=NAME")
@remedy(PLAN, "restore_files_source must name one")
def no_source_is_named(user, words):
    refused = _run(user, **DIRECTORY)
    assert "volume queue-1" in user.paste(refused.after(words)).output
    _add(user, refused, words, NAME="queue-1")
    assert restored(user) == [("m1", "first queue")]


@remedy(PLAN, "restore_files_raw_dump writes one file")
@remedy(PLAN, "Omit restore_files_paths and restore_files_as_volume")
def a_dump_cannot_be_a_volume(user, words):
    advice = _run(user, source="db", raw_dump=True, as_volume=True).after(words)
    followed = user.add_options(_run(user, source="db", raw_dump=True), advice, DIRECTORY="/srv/out")
    assert not followed.failed and restored(user) == [("w1", "orders")]


def _corrected(file, words, wrong, right):
    @remedy(file, words)
    def a_variable_is_corrected(user, words):
        assert _run(user, **QUEUE, **DIRECTORY, **wrong).after(words) and not restored(user)
        assert not _run(user, **QUEUE, **DIRECTORY, **right).failed
        assert restored(user) == [("m1", "first queue")]


_corrected(PLAN, "restore_files_as_volume are both set", {"as_volume": True}, {})
_corrected(PLAN, "restore_files_max_entries is", {"max_entries": 0}, {"max_entries": 1})
_corrected(EXTRACTING, "Omit restore_files_raw_dump", {"raw_dump": True}, {})


@remedy(PLAN, "To restore on another host")
def the_node_does_not_answer(user, words):
    back_up(user)
    user.world.hosts["w1"]["unreachable"] = "it is off"
    _add(user, _run(user, source="queue-2", **DIRECTORY), words, HOST="localhost")
    assert restored(user) == [("localhost", "second queue")]


@remedy(EXTRACTING, "-e restore_files_host=HOST")
def the_host_cannot_take_the_files(user, words):
    _add(user, _run(user, **QUEUE, **DIRECTORY, host="m9"), words, HOST="m1")
    _add(user, _run(user, **QUEUE, as_volume=True, host="localhost"), words, HOST="m2")
    _add(user, _run(user, source="db", **DIRECTORY, host="localhost"), words, HOST="m3")
    assert restored(user) == [("m1", "first queue"), ("m2", "first queue"), ("m3", "orders")]


@remedy(EXTRACTING, "To get the dump itself")
def the_controller_cannot_build_a_dump(user, words):
    _add(user, _run(user, source="db", **DIRECTORY, host="localhost"), words)
    assert restored(user) == [("localhost", "orders")]
