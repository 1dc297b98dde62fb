# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of swarm_engine."""

from __future__ import annotations

import dataclasses

from .. import say
from ..encoding import OMIT_NONE
from ..errors import EngineError


@dataclasses.dataclass
class ContainerStarts:
    """What happened to the recorded standalone containers, by name. Those that were already running are omitted."""

    started: list[str] = dataclasses.field(default_factory=list)
    removed: list[str] = dataclasses.field(default_factory=list)  #: they no longer exist
    waiting: dict[str, str] = dataclasses.field(default_factory=dict)  #: why each cannot start yet; still recorded
    failed: dict[str, str] = dataclasses.field(default_factory=dict)  #: the engine's error for each; still recorded

    def require_started(self) -> None:
        """Raise EngineError if the engine has refused to start a container."""
        if self.failed:
            start = say.command("docker start {}", say.words(self.failed))
            raise EngineError(
                "start all standalone containers again",
                say.join("; ", (say.text("{}: {}", name, cause) for name, cause in self.failed.items())),
                say.text("Fix the cause, then run on this host: {}", start),
            )


@dataclasses.dataclass
class EngineResult:
    """The result of swarm_engine. The optional fields are None for the states stopped and prepared, and for a start in check mode."""

    changed: bool = False
    data_mounts: list[str] | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: only for the state prepared
    healed: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    containers: ContainerStarts | None = dataclasses.field(default=None, metadata=OMIT_NONE)
