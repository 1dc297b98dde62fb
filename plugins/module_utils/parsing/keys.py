# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the unlock keys in what a user has typed or pasted. No error repeats the input."""

from __future__ import annotations

import re

from ..errors import WrongKey
from .text import trimmed

PREFIX = "SWMKEY-1-"
#: Stricter than Docker, which accepts appended characters. A key has no checksum, so only its form reveals a typing error.
_KEY = re.compile(r"(?:SWMKEY-1-)?([A-Za-z0-9+/]{43})")
_SEPARATORS = re.compile(r"""(?:\\[nrt]|[\s,;'"`\[\]])+""")
#: Parts of the sentences that the docker command prints before and after a key.
_DOCKER_TEXT = re.compile(r"swarm\s+unlock|following\s+key|store\s+this\s+key|restart\s+the\s+manager")
#: Masking anything shorter would garble ordinary output.
_KEY_MATERIAL = re.compile(r"(?i:SWMKEY-1-)?([A-Za-z0-9+/]{16,})")


def parse_unlock_keys(value: object) -> list[str]:
    """Return the keys in a string or a list of strings as `SWMKEY-1-...`, in their order, each once.

    Raises:
        WrongKey: Something in it is neither a key nor Docker's text around one.
    """
    candidates = split_unlock_keys(value)
    for place, candidate in enumerate(candidates, 1):
        if not _KEY.fullmatch(candidate):
            remedy = "Give the key as docker swarm unlock-key printed it"
            raise WrongKey(f"read unlock key {place} of {len(candidates)}", _defect(candidate), remedy, place=place)
    return list(dict.fromkeys(candidates))


def split_unlock_keys(value: object) -> list[str]:
    """Split user input into unlock keys: each valid key in its clean form, and each malformed key as it is. Never raises."""
    texts = _texts(value)
    words = [word for text in texts for word in _candidates(text)]
    if not words and any(map(_DOCKER_TEXT.search, texts)):
        return [" ".join(" ".join(texts).split())]  # Docker's text without its key counts as one malformed key
    return [_with_prefix(word) for word in words]


def _with_prefix(word: str) -> str:
    """Add the prefix to a key that lacks it. Any other word stays as it is."""
    return PREFIX + word if _KEY.fullmatch(word) and not word.startswith(PREFIX) else word


def secret_parts(value: object) -> list[str]:
    """Return what must be masked of this input: every key, even a damaged one, with and without its prefix. Never raises."""
    bodies = [body for text in _texts(value) for body in _KEY_MATERIAL.findall(_SEPARATORS.sub(" ", text))]
    return list(dict.fromkeys(part for body in bodies for part in (PREFIX + body, body)))


def _texts(value: object) -> list[str]:
    if isinstance(value, (list, tuple)):
        return [text for item in value for text in _texts(item)]
    return [trimmed(value)]


def _candidates(text: str) -> list[str]:
    """Return the words of a text that have to be keys."""
    words = [word for word in _SEPARATORS.split(text) if word]
    if _DOCKER_TEXT.search(text):
        return [word for word in words if "SWMKEY" in word.upper()]
    if words and not _KEY_MATERIAL.search(text):
        return [text]  # masking its words one by one would garble the error
    return words


def _defect(candidate: str) -> str:
    if candidate.startswith("SWMTKN-"):
        return "it is a join token, not an unlock key"
    if candidate.startswith("$ANSIBLE_VAULT"):
        return "it is still encrypted with Ansible Vault, because the value lacks the !vault tag"
    return "it is not what docker swarm unlock-key -q prints, 52 characters in all"
