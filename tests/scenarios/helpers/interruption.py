# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs of ansible-playbook that are killed or halted at a step, by the callbacks beside this file."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from quorate_lab.process import wait_until

from .backup import meanwhile
from .runner import AnsibleRun


def interruption(callback: str, **env: str) -> dict[str, str]:
    """The environment of a run that one of these callbacks interrupts, with what it needs to know."""
    callbacks = str(Path(__file__).parent / "callback")
    return {"ANSIBLE_CALLBACK_PLUGINS": callbacks, "ANSIBLE_CALLBACKS_ENABLED": callback, **env}


@contextmanager
def halted_before(
    step: str, run: Callable[..., AnsibleRun], directory: Path
) -> Iterator[tuple[int, Callable[[], AnsibleRun]]]:
    """Run a playbook up to a step in the background, in an environment that *run* is given as *env*. *directory* is for the callback.

    Gives the process ID of the controller, and a function that lets it go on to its end.
    """
    there = directory / "halt"
    there.mkdir()
    env = interruption("halt_before", QUORATE_HALT_BEFORE=step, QUORATE_HALT_IN=str(there))
    with meanwhile(lambda: run(env=env)) as result:
        wait_until((there / "halted").exists, timeout=180, what=f"the controller before {step}")

        def go_on() -> AnsibleRun:
            (there / "go").touch()
            ended: AnsibleRun = result()
            return ended

        try:
            yield int((there / "halted").read_text()), go_on
        finally:
            (there / "go").touch()
