# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the unlock key and its escrow."""

from .....module_utils import say
from .....module_utils.moment import days_since
from ....framework.keys.rotation import ROTATE_KEY, STORE_KEY
from ....swarm.health.finding import Finding, Findings
from ..context import Context

KEY_UNCHECKED = "unlock_key_unchecked"


def check_escrowed(context: Context) -> Findings:
    if not context.cluster or not context.cluster.autolock:
        return
    key = context.key
    if key is None:
        what = "autolock is on, but without an escrow there is no way to check that the unlock key is stored"
        remedy = say.text(
            t"Set swarm_escrow_file or swarm_escrow_program in the inventory, and store the key: {STORE_KEY}"
        )
        yield Finding("escrow_not_configured", "info", what, remedy=remedy)
    elif not key.unlock_key_fingerprint:
        what = say.text(t"could not check whether the unlock key is in the escrow: {key.msg or 'no answer'}")
        yield Finding(KEY_UNCHECKED, "warning", what, remedy="Fix this, then run again")
    elif key.current_entry is None:
        what = say.text(
            t"the current unlock key {say.key(key.unlock_key_fingerprint)} is not in the escrow: managers that restart may stay locked"
        )
        yield Finding("unlock_key_not_in_escrow", "error", what, remedy=say.text(t"Store it: {STORE_KEY}"))


def check_age(context: Context) -> Findings:
    entry = context.key.current_entry if context.key else None
    if entry is None or not entry.created:
        return
    age = days_since(entry.created, context.play.now)
    limit = context.options.trust_days
    if 0 < limit < age:
        what = f"the unlock key has been in the escrow for {age:.1f} days; the limit is {limit:g} days"
        remedy = say.text(t"Rotate it: {context.limited(ROTATE_KEY)}")
        yield Finding("unlock_key_old", "warning", what, remedy=remedy)
