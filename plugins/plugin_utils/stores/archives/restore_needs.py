# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Word the report lines on the keys and passwords that a restore needs. Pure."""

import typing as t

from ....module_utils import say
from ....module_utils.parsing.destinations import shares_password
from ....module_utils.results.manifest import Manifest
from ...framework.planning.plan import Play
from ...framework.settings.backup_password import PASSWORD
from ..points.results import RepositorySummary
from .copies import CopyDestination, parse_copy_entry
from .sheet.facts import needed_key


def unlock_key_lines(play: Play, manifest: Manifest | None) -> t.Iterator[str]:
    if manifest is None or not needed_key(manifest):
        return
    if play.shared.swarm_escrow_file:
        advice = f"Keep a current copy of {play.shared.swarm_escrow_file} and its vault password outside the controller"
    elif play.shared.swarm_escrow_program:
        advice = "Make sure that the escrow can be read without the controller"
    else:
        advice = say.text(
            t"Keep the output of {say.command('docker swarm unlock-key')} outside the swarm and the controller"
        )
    key = say.key(needed_key(manifest)) if manifest.unlock_key_fingerprint else needed_key(manifest)
    yield say.text(
        t"A restore of {say.swarm(manifest.cluster.id)} needs the unlock key {key}, which is not in the "
        t"backup. {advice}"
    )


def password_line(place: RepositorySummary) -> str:
    password = "its password" if place.has_own_password else "swarm_backup_password"
    secrets = password if place.directory else f"{password} and its credentials"
    return f"A restore from {place.label} needs {secrets}. Keep a copy outside the controller"


def archive_copy_lines(play: Play, destinations: t.Iterable[CopyDestination]) -> t.Iterator[str]:
    for destination in destinations:
        entry = parse_copy_entry(play.shared.swarm_copies[destination.place])
        if destination.is_encrypted_by_controller or shares_password(entry):
            yield f"A restore from {destination.target} needs {PASSWORD}. Keep a copy outside the controller"
        elif destination.recipients:
            yield f"A restore from {destination.target} needs the age identity of a recipient"
        elif "directory" not in entry:
            yield f"A restore from {destination.target} needs its password"
