# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the tasks that failed while a backup had paused containers, as a client does whose health check needs them. Pure."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.model import Task
from ....module_utils.listing import abridged
from ....module_utils.moment import seconds_of
from ....module_utils.results.data_backup import PauseSpan

#: Swarm reports an unhealthy task as failed once it has stopped, which takes up to ten seconds by default.
_SECONDS_TO_STOP = 15
#: A shorter pause is within the ordinary delays of a request.
_NOTICEABLE_SECONDS = 1


def pause_victims(
    pauses: t.Sequence[PauseSpan], before: t.Sequence[Task], after: t.Iterable[Task], names: t.Mapping[str, str]
) -> t.Iterator[str]:
    """Yield a warning for each task that ran before the backup and failed during a pause. `names` maps service IDs to names."""
    running = {task.id for task in before if task.state == "running"}
    for task in after:
        if task.state != "failed" or task.id not in running:
            continue
        for pause in pauses:
            if pause.seconds < _NOTICEABLE_SECONDS:
                continue
            if pause.ended - pause.seconds <= seconds_of(task.since) <= pause.ended + _SECONDS_TO_STOP:
                name = names.get(task.service_id, task.service_id)
                yield say.text(
                    t"Task {name}.{task.slot or task.node_id} failed during or just after the pause of "
                    t"{abridged(pause.containers)}, which took {pause.seconds:.0f} s. If its health check needs that "
                    t"container, give the check more retries, or use a dump. See: {say.command(t'docker service ps --no-trunc {name}')}"
                )
                break
