# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the name of a task of the collection into a line that says what was done."""

from __future__ import annotations

import re

_REGULAR = """
    add apply archive back boot change check clean complete copy create decrypt demote download drain fetch force free
    heal install issue join mark merge move open power-cycle prepare promote pull rebalance reboot reconnect record
    release remove rename renew repair replace restart restore return rotate start store test unlock update upgrade
    upload verify wait
""".split()
_IRREGULAR = {
    "bring": "brought",
    "hold": "held",
    "keep": "kept",
    "leave": "left",
    "let": "let",
    "make": "made",
    "put": "put",
    "read": "read",
    "rewrite": "rewrote",
    "send": "sent",
    "set": "set",
    "stop": "stopped",
    "submit": "submitted",
    "swap": "swapped",
    "take": "took",
    "transfer": "transferred",
    "try": "tried",
    "write": "wrote",
}
_PAST = {verb: re.sub(r"(?<=[^aeiou])y$", "i", verb).removesuffix("e") + "ed" for verb in _REGULAR} | _IRREGULAR
#: A name begins with a verb. Further verbs follow a comma or "and".
_VERB = re.compile(r"(?:^|(?<=, )|(?<= and )|(?<= or ))[A-Za-z][a-z-]+")


def in_past_tense(name: str) -> str:
    """Return "Stopped Docker, and archived the state" for "Stop Docker, and archive the state"."""
    return _VERB.sub(_past, name)


def _past(verb: re.Match[str]) -> str:
    past = _PAST.get(verb[0].lower(), verb[0])
    return past.capitalize() if verb.start() == 0 else past
