# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record the repositories of a swarm in its labels."""

from __future__ import annotations

from ... import say
from ...data.store.repository_labels import PREFIX, VERSION
from ...errors import Refused, SwarmError
from ...module import Host
from ...results.repository_labels import RepositoryLabelsResult
from ...workloads.overrides.record_label import labels_of


def add_repository_labels(host: Host) -> RepositoryLabelsResult:
    """Record the repositories in the swarm's labels. Unless `required` is set, a failure only warns: the backup itself is stored."""
    attempted = "record the repositories in the labels of the swarm"
    wanted = dict.fromkeys(host.params["labels"], VERSION)
    if not all(label.startswith(PREFIX) for label in wanted):
        raise Refused(attempted, f"a label does not start with {PREFIX}", "Use the labels of swarm_recovery_point")
    try:
        is_lacking = not wanted.keys() <= labels_of(host.engine.swarm()["Spec"]).keys()
        if is_lacking and not host.check:
            host.engine.update_swarm(
                lambda spec: {**spec, "Labels": {**wanted, **labels_of(spec)}}, attempted=attempted
            )
    except SwarmError as error:
        if host.params["required"]:
            raise
        host.warn(say.text("{} Until a backup has recorded them, a repository that vanishes is created again.", error))
        return RepositoryLabelsResult(changed=False)
    return RepositoryLabelsResult(changed=is_lacking)
