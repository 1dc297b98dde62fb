# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a module that transfers data, with the access to the repository that its options call for."""

import dataclasses
import typing as t

from ...module_utils.encoding import Json
from ...module_utils.errors import Refused
from .points.access import route_trial, tunnel
from .points.access.repository import VOLUMES, Repository
from .points.access.stores import current_stores_of
from .points.access.tunnel import Grant, Transfer
from .points.stored import grants
from .points.stored.stores import all_stores
from .points.verification.lost_copies import with_proven_losses


@dataclasses.dataclass(frozen=True, repr=False)
class NodeTask:
    """The repository, host and connection of one task that transfers data."""

    repository: Repository
    host: str  #: its name in the inventory
    connection: t.Any
    check_mode: bool

    def run(self, grant: Grant, options: Json, execute: Transfer) -> Json:
        return tunnel.run_with_grant(
            self.repository, grant, self.connection, lambda access: execute({**access, **options})
        )


def run_with_repository(module: str, options: Json, task: NodeTask, execute: Transfer) -> Json:
    """Run a module such as `data_restore` through `execute`, with the repository access that it needs. Raises SwarmError."""
    if module == "route_info":
        return _try_route(options, task, execute)
    repository = task.repository
    if module == "data_backup":
        grant = grants.upload_grant(repository, task.host, options.get("store") or "", options.get("tags") or ())
        return task.run(grant, options, execute)
    if options.get("in_place") and repository.is_copy:
        cause = f"it stores the current data first, and the nodes cannot write to {repository.label}"
        raise Refused("restore in place", cause, "Give that copy as swarm_data_repository for this run")
    needed = grants.needed_snapshots(options)
    if options.get("undo") and options.get("cluster_id"):
        needed, further = grants.undo_options(repository, task.host, options)
        needed |= grants.needed_snapshots({"images": options.get("images")})
        options = {**options, **further}
    writes = bool(options.get("in_place")) and not task.check_mode
    with grants.download_grant(
        repository, task.host, needed, options.get("cluster_id"), writes=writes, undoes=bool(options.get("undo"))
    ) as grant:
        result = task.run(grant, options, execute)
    if module == "data_verify" and not task.check_mode:
        return with_proven_losses(repository, options, result, [grant.store or VOLUMES])
    return result


def _try_route(options: Json, task: NodeTask, execute: Transfer) -> Json:
    repository = task.repository
    exists = route_trial.repository_exists(repository)
    stores = current_stores_of(task.host, all_stores(repository)) if exists and repository.nodes else []
    result = task.run(route_trial.trial_grant(repository, task.host, stores), options, execute)
    if stores and result.get("exists") is False:
        raise route_trial.missed_store(repository)
    return {**result, "exists": exists} if "exists" in result else result
