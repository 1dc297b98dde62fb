# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether one variable name is a misspelling of another.

Names are compared word by word. A similarity ratio would take backup_user or restore_port, which belong to other roles,
for ours because of the common prefix.
"""

import re

#: Words that people write for one of ours.
_SYNONYMS = {"time": "at", "timestamp": "at"}
#: In a shorter word, one other letter usually makes another word.
_SHORTEST_WORD = 4


def is_near_miss(typed: str, known: str) -> bool:
    """Whether the names differ only in case, separators, word order, a swarm_ prefix, or slips within their words."""
    words = re.split(r"[_-]", typed.lower())
    expected = known.split("_")
    if "".join(words) == "".join(expected) or words == ["swarm", *expected]:
        return True
    if len(words) != len(expected):
        return False
    if words[0] == expected[0] and sorted(words) == sorted(expected):
        return True
    if len(words) > 2 and typed.endswith("_dir") and known == f"{typed}ectory":
        return True
    return all(_is_same_word(word, expected[place]) for place, word in enumerate(words))


def _is_same_word(typed: str, known: str) -> bool:
    if known in (typed, _SYNONYMS.get(typed)):
        return True
    return len(known) >= _SHORTEST_WORD and (_stem(typed) == _stem(known) or _is_one_edit(typed, known))


def _stem(word: str) -> str:
    return re.sub(r"(ies|ys|y|ed|s|ation)$", "", word)


def _is_one_edit(first: str, second: str) -> bool:
    """Whether one letter was added, dropped, replaced or swapped with its neighbour."""
    while first and first[:1] == second[:1]:
        first = first[1:]
        second = second[1:]
    swapped = first[:2][::-1] + first[2:]
    return second in (first[1:], swapped) or second[1:] in (first, first[1:])
