# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognize the errors of tasks, on a node and on the controller, and name the command that shows them."""

from __future__ import annotations

from ... import say

#: What Docker says of an image that a node neither has nor can pull. From 29.7 on, a task has the error of the pull itself
#: (moby daemon/cluster/executor/container). The pattern also matches a message that a finding quotes.
MISSING_IMAGE = (
    "No such image|pull access denied|manifest unknown|no matching manifest|failed to resolve reference"
    "|error from registry|error pulling image"
    '|(^|")(unauthorized|denied:|toomanyrequests|(Get|Head) "https?://[^/]+/v2/|received unexpected HTTP status)'
)


def show_tasks(*services: str) -> str:
    """Build the command that lists the tasks of these services with their whole errors."""
    return say.command("docker service ps --no-trunc {}", say.words(services))
