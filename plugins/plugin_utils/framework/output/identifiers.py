# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shortens the IDs of swarms and nodes, and the fingerprints of keys. Commands and file names keep them."""

from __future__ import annotations

import re
import typing as t

_SWARM = re.compile(r"\b[Ss]warm ([a-z0-9]{25})\b")
#: A label such as "swarm ID: " or "swarm ID on m1: ", which only tells the lines of several swarms apart.
_LABEL = re.compile(r"^(\s*(?:[A-Z]+: |To do: )?)swarm [a-z0-9]{25}(?:: | on (?=\S+: ))")
_MENTION = re.compile(r"\b(?P<article>(?:[Tt]he|[Tt]his|[Aa]nother|[Aa]|[Ii]ts) )?(?P<noun>[Ss]warm) [a-z0-9]{25}\b")
_AFTER_NAME = re.compile(r" \(([\w-]+)\)")
_FINGERPRINT = re.compile(r"(?<![^\s(])uk1:([0-9a-f]{8})[0-9a-f]{24}\b")


class Identifiers:
    """The swarms and nodes that a run has seen or mentioned so far."""

    def __init__(self) -> None:
        self._swarms: set[str] = set()
        self._nodes: set[str] = set()

    def learn_nodes(self, node_ids: t.Iterable[str]) -> None:
        """Add nodes that their names identify, so that "NAME (ID)" needs no ID."""
        self._nodes.update(node_ids)

    def learn(self, cluster_ids: t.Iterable[str], texts: t.Iterable[str] = ()) -> None:
        """Add swarms by their IDs, and those that the texts mention."""
        self._swarms.update(cluster_ids)
        for text in texts:
            self._swarms.update(_SWARM.findall(text))

    def shorten(self, text: str) -> str:
        """Cut fingerprints to eight digits. Call a swarm "the swarm" if no other one is known."""
        self.learn((), [text])
        text = _FINGERPRINT.sub(r"\1", text)
        text = _AFTER_NAME.sub(lambda match: "" if match[1] in self._nodes else match[0], text)
        if len(self._swarms) > 1:
            return text
        return _MENTION.sub(_without_id, _LABEL.sub(r"\1", text))


def _without_id(mention: re.Match[str]) -> str:
    article = mention["article"] or ("The " if mention["noun"] == "Swarm" else "the ")
    return f"{article}swarm"
