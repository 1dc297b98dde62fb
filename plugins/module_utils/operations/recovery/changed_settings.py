# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change swarm settings temporarily, in a way that can be undone after a power failure.

The same update stores the original values in a swarm label, from which the next run restores them.
"""

from __future__ import annotations

import contextlib
import json
import typing as t

from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import SETTINGS_NOTE
from ...errors import Refused
from ...parsing.json_documents import BadJson, parse_json


@contextlib.contextmanager
def change_settings_temporarily(engine: Engine, section: str, change: t.Mapping[str, t.Any]) -> t.Iterator[int]:
    """Change a section of the swarm's spec, such as `Raft`, for the duration of the block.

    If the block fails, the settings stay changed until put_back() is called.

    Yields: a raft index that was reached before the change.
    """

    def change_and_note(spec: Json) -> Json:
        usual = spec.get(section) or {}
        labels = {**(spec.get("Labels") or {}), SETTINGS_NOTE: json.dumps({section: usual})}
        return {**spec, section: {**usual, **change}, "Labels": labels}

    yield engine.update_swarm(change_and_note, attempted=f"change {section} of the swarm's settings")
    put_back(engine)


def parse_note(value: str) -> Json:
    """Parse the label with the usual settings, by their section of the spec. Raises Refused."""
    try:
        return dict(parse_json(value, {str: dict}, f"the label {SETTINGS_NOTE} of the swarm"))
    except BadJson as error:
        remedy = "Check the heartbeat period and the raft settings in docker info, and remove the label through the Engine API"
        raise Refused(error.attempted, error.cause, remedy) from None


def are_changed(engine: Engine) -> bool:
    """Whether an interrupted run has left settings changed."""
    return SETTINGS_NOTE in (engine.swarm()["Spec"].get("Labels") or {})


def put_back(engine: Engine) -> bool:
    """Restore the swarm settings that were changed temporarily. Returns whether there were any."""
    labels = dict(engine.swarm()["Spec"].get("Labels") or {})
    if SETTINGS_NOTE not in labels:
        return False
    usual = {**parse_note(labels.pop(SETTINGS_NOTE)), "Labels": labels}
    engine.update_swarm(lambda spec: {**spec, **usual}, attempted="restore the original swarm settings")
    return True
