# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What came of each seed, and the summary of a run."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, field
from pathlib import Path


@dataclass
class Step:
    """An event, or a playbook run with its exit status and the file of its output."""

    text: str
    playbook: str = ""
    mode: str = ""
    status: int = 0
    seconds: int = 0
    log: str = ""
    violations: list[str] = field(default_factory=list)

    def __str__(self) -> str:
        outcome = "killed" if self.status < 0 else f"exit {self.status}"
        return f"{self.text}: {outcome}, {self.seconds} s, {self.log}" if self.playbook else self.text


@dataclass
class Result:
    """
    Attributes:
        error: Why the soak itself could not go on.
    """

    seed: int
    history: str
    steps: list[Step] = field(default_factory=list)
    error: str = ""
    is_finished: bool = False
    seconds: int = 0

    @property
    def violations(self) -> list[str]:
        return [violation for step in self.steps for violation in step.violations]

    @property
    def has_passed(self) -> bool:
        return self.is_finished and not self.violations and not self.error

    def lines(self) -> Iterator[str]:
        for number, step in enumerate(self.steps, 1):
            yield f"  {number:2}. {step}"
            yield from (f"      VIOLATED {violation}" for violation in step.violations)
        if self.error:
            yield f"      ERROR of the soak: {self.error}"

    def save(self, directory: Path) -> None:
        (directory / "result.json").write_text(json.dumps(asdict(self), indent=1))
        (directory / "steps.txt").write_text("\n".join([self.history, *self.lines(), ""]))

    @classmethod
    def load(cls, directory: Path) -> Result | None:
        if not (directory / "result.json").exists():
            return None
        stored = json.loads((directory / "result.json").read_text())
        return cls(**{**stored, "steps": [Step(**step) for step in stored["steps"]]})


def summary(results: Sequence[Result]) -> Iterator[str]:
    runs = [step for result in results for step in result.steps if step.playbook]
    yield f"{'playbook':<20}{'runs':>6}{'rehearsed':>11}{'exit 0':>8}{'other exit':>12}{'killed':>8}{'violations':>12}"
    for playbook in sorted({step.playbook for step in runs}):
        steps = [step for step in runs if step.playbook == playbook]
        counts = Counter(_outcome(step) for step in steps)
        violations = sum(len(step.violations) for step in steps)
        yield (
            f"{playbook:<20}{len(steps):>6}{counts['rehearsed']:>11}{counts['done']:>8}{counts['failed']:>12}"
            f"{counts['killed']:>8}{violations:>12}"
        )
    failed = [str(result.seed) for result in results if not result.has_passed]
    violations = sum(len(result.violations) for result in results)
    yield f"{len(results)} seeds, {len(runs)} playbook runs, {violations} violations"
    if failed:
        yield f"Failed seeds: {', '.join(failed)}"


def _outcome(step: Step) -> str:
    if step.mode in ("check", "unconfirmed"):
        return "rehearsed"
    if step.status < 0:
        return "killed"
    return "failed" if step.status else "done"
