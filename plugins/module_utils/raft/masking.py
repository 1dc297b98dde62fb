# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which values of labels and driver options may be printed. Pure."""

from __future__ import annotations

import re

#: Set by docker stack deploy.
_STACK_LABELS = ("com.docker.stack.namespace", "com.docker.stack.image")
_SECRET_WORDS = "pass|pw|secret|token|key|auth|cred|bearer|cookie|hash|salt|private|licen[cs]e|login|dsn|webhook"
_SECRET_NAME = re.compile(
    rf"{_SECRET_WORDS}|users|header|command|cmd|exec|(?<![a-z])(pin|psk|jwt)(?![a-z])", re.IGNORECASE
)
_SECRET_VALUE = re.compile(
    rf"""
    [:=@$]                                  # user:password, URLs, assignments, JSON, password hashes
    | (^|\s)--?[a-z]                        # options of a command
    | ({_SECRET_WORDS}|basic)\S*[\s,]+\S    # "password hunter2"
    | (?=[a-z+_-]*\d)[\w+-]{{20}}             # generated tokens
    """,
    re.IGNORECASE | re.VERBOSE,
)
_HARMLESS_OPTION = re.compile(
    r"type|size|encrypted|parent|mode|compress|max-(size|file|buffer-size)|com\.docker\.network\..*"
)


def is_public_label(name: str, value: str) -> bool:
    """Whether neither the name nor the value of a label suggests a credential."""
    return name in _STACK_LABELS or not (_SECRET_NAME.search(name) or _SECRET_VALUE.search(value))


def is_public_option(name: str) -> bool:
    """Whether a driver option is known to hold no credential. Every driver names its own, such as `o` or `splunk-token`."""
    return _HARMLESS_OPTION.fullmatch(name) is not None
