# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remedies of copy_archive, and of verify_backup for archives."""

from __future__ import annotations

import contextlib
import re
from unittest import mock

from cases import RED
from interpreter import Run
from simulated_site import Site

from remedies.listing import no_remedy, remedy, tested_by

COPY = "plugin_utils/operations/copy_archive/planner.py"
VERIFY = "plugin_utils/operations/verify_backup/planner.py"
COPIES = "plugin_utils/stores/archives/copies.py"

no_remedy("what was attempted, for refusals that name a key of an entry", COPIES, "use swarm_copies")
no_remedy("likewise", "plugin_utils/stores/archives/shared_repository.py", "use swarm_copies")
WITH_RESTIC = (
    "tests/playbooks/test_encrypted_archives.py::test_only_the_controller_opens_a_repository_without_a_password"
)
tested_by(WITH_RESTIC, COPIES, "swarm_backup_password stays on the controller")
tested_by(WITH_RESTIC, "plugin_utils/stores/archives/shared_repository.py", "Remove host and swarm_archive_on")
tested_by(
    "tests/playbooks/test_encrypted_archives.py::test_an_archive_for_recipients_needs_no_password",
    "plugin_utils/stores/archives/encryption.py",
    "swarm_archive_age_identity",
)
tested_by(
    "tests/playbooks/test_encrypted_archives.py::test_an_operation_with_a_backup_refuses_first_and_can_go_on_without_copies",
    "plugin_utils/stores/archives/protection.py",
    "To go on without off-site archives",
)


def with_manager(user):
    user.world.add_swarm(RED, ["m1"])
    user.inventory = {"swarm_copies": [str(user.controller)], "backup_allow_control_plane_outage": True}


def is_copied(attempt):
    return not attempt.failed and "The archive of m1 was copied to 1 of 1 destination." in attempt.output


@remedy(COPY, "add -e swarm_copies=DIRECTORY")
def no_destination_is_set(user, words):
    with_manager(user)
    Site.add_archive(user, "m1")
    user.inventory = {}
    refused = user.run("copy_archive")
    assert is_copied(user.add_options(refused, refused.after(words), DIRECTORY=str(user.controller)))


@remedy(COPIES, "validate swarm_copies")
def a_destination_is_named_twice(user, words):
    with_manager(user)
    Site.add_archive(user, "m1")
    assert "List each destination once" in user.run("copy_archive", swarm_copies=[str(user.controller)] * 2).after(
        words
    )
    assert is_copied(user.run("copy_archive"))


@remedy(COPY, "To make one")
def there_is_no_archive_to_copy(user, words):
    with_manager(user)
    assert not user.paste(user.run("copy_archive").after(words)).failed
    assert is_copied(user.run("copy_archive"))


@remedy(COPY, "To copy another archive")
def the_newest_archive_is_damaged(user, words):
    with_manager(user)
    sound = Site.add_archive(user, "m1")
    sound.with_name("swarm_z.tar.gz").write_text("damaged")
    refused = user.run("copy_archive")
    path = f"/var/backups/quorate-swarm/{sound.name}"
    assert is_copied(user.add_options(refused, refused.after(words), PATH=path))


@remedy("plugin_utils/stores/archives/copy_outcomes.py", "correct the cause, and run")
def a_destination_was_down(user, words):
    real = Run._module

    def full(run, name, *arguments):
        return {"failed": True, "msg": "no space left"} if name == "swarm_archive_copy" else real(run, name, *arguments)

    with_manager(user)
    Site.add_archive(user, "m1")
    with mock.patch.object(Run, "_module", full):
        failed = user.run("copy_archive")
    assert failed.failed and "copied to 0 of 1 destination" in failed.output
    assert is_copied(user.paste(failed.after(words)))


@contextlib.contextmanager
def listed_archives():
    """List archives as the action plugin of swarm_archive_fetch does: for an empty name, in swarm_backup_directory."""
    real = Run._module

    def module(run, name, options, host, check):
        if name == "swarm_archive_fetch" and options.get("archive") == "":
            options = {"directory": run.options.get("swarm_backup_directory", "/var/backups/quorate-swarm")}
        return real(run, name, options, host, check)

    with mock.patch.object(Run, "_module", module):
        yield


@remedy(VERIFY, "For another directory")
def the_archives_are_in_another_directory(user, words):
    with_manager(user)
    archives = Site.add_archive(user, "m1").parent
    archives.rename(archives.with_name("other"))
    with listed_archives():
        refused = user.run("verify_backup")
        verified = user.add_options(refused, refused.after(words), PATH="/var/backups/other")
    assert "The verification passed.\n  1 of 1 archives good" in verified.output


@remedy(VERIFY, "make a new one")
def the_archive_is_damaged(user, words):
    with_manager(user)
    archive = Site.add_archive(user, "m1")
    archive.write_text("damaged")
    archive.rename(re.sub(r"_\d{4}(?=\d{4}T)", "_2020", str(archive)))
    with listed_archives():
        assert not user.paste(user.run("verify_backup").after(words)).failed
        again = user.run("verify_backup")
    assert "1 of 2 archives good" in again.output and words not in again.output


@remedy("plugin_utils/operations/verify_backup/teams.py", "Include a manager")
def no_manager_answers_a_verification(user, words):
    user.world.add_swarm(RED, ["m1"], ["w1"])
    Site.add_archive(user, "m1")
    user.world.hosts["m1"]["unreachable"] = "no route"
    with listed_archives():
        assert words in user.run("verify_backup").output
        user.world.hosts["m1"]["unreachable"] = ""
        assert not user.run("verify_backup").failed
