# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host says is data, whatever it says: it runs nothing on the controller, and breaks no file that is written."""

from __future__ import annotations

from pathlib import Path

import pytest
from cases import CASES
from simulated_site import Site

pytestmark = pytest.mark.slow

TRAPS = {
    "template": "{{ lookup('pipe', 'touch TRAP') }}",
    "rubbish": "{% raw %} {{ '\"`$(touch TRAP)` \\ \n - x: y \x07\x1b[31m <script>touch</script> é\u202e "
    + 10000 * "x",
}

#: These write archives, manifests, reports and plans. "make thorough" tries the other playbooks.
WRITERS = ("backup", "backup_data", "health", "report", "restore")

each_trap_and_playbook = pytest.mark.parametrize(
    ("playbook", "trap"),
    [
        pytest.param(playbook, trap, marks=[] if playbook in WRITERS else pytest.mark.thorough)
        for playbook in CASES
        for trap in TRAPS
    ],
)


def trap_of(site: Site, trap: str) -> tuple[str, Path]:
    """The text, and the file that is there when it was taken for more than a text."""
    sprung = site.controller / "TRAP"
    return TRAPS[trap].replace("TRAP", str(sprung)), sprung


@each_trap_and_playbook
def test_names_are_data(site: Site, playbook: str, trap: str) -> None:
    site.world.ending, sprung = trap_of(site, trap)
    case = CASES[playbook](site)
    run = site.play(playbook, **case.options)
    assert not sprung.exists()
    assert run.status == 0, run.output
    assert case.done(), run.output
    assert "<script>touch" not in "".join(page.read_text() for page in site.controller.glob("*.html"))


@each_trap_and_playbook
def test_messages_are_data(site: Site, playbook: str, trap: str) -> None:
    """Where no host says anything else: a text from elsewhere beside it can hide that it is taken for a template."""
    case = CASES[playbook](site)
    text, sprung = trap_of(site, trap)
    for host in site.world.hosts.values():
        host["fails"] = text
    run = site.play(playbook, **case.options)
    assert not sprung.exists()
    assert "touch" in run.output or case.done()
