# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists recovery points on the controller; documented as the module of the same name."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import (
    USE_COPY,
    copies_of,
    main_repository,
    repository_in_use,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import MAIN, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.overview import (
    Overviews,
    RepositoryOverview,
    read_overview,
)

ARGUMENTS: Json = {
    "with_copies": {"type": "bool", "default": True},
    "names_only": {"type": "bool", "default": False},
    "inspect": {"type": "int", "default": 20},
}


class ActionModule(ActionBase):
    """Lists the recovery points in the repositories that the task's host has configured."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        dummy, args = self.validate_argument_spec(ARGUMENTS)
        settings = Settings.of(self, task_vars)
        cluster_id = settings.get("swarm_archive_cluster_id") or ""
        try:
            if args["with_copies"] and not settings.get(USE_COPY):
                configured = _all_repositories(settings)
            else:
                configured = [(MAIN, "", repository_in_use(settings))]
        except Refused as error:
            return {**result, **failure(error)}
        overviews = []
        for name, use_copy, repository in configured:
            if isinstance(repository, SwarmError):
                overviews.append(RepositoryOverview(name, [], [str(repository)]))
            elif args["names_only"]:
                overviews.append(RepositoryOverview(str(repository), [], []))
            else:
                overview = read_overview(repository, inspect=args["inspect"], cluster_id=cluster_id)
                overviews.append(dataclasses.replace(overview, use_copy=use_copy))
        return {**result, **encode(Overviews(overviews))}


def _all_repositories(settings: Settings) -> list[tuple[str, str, Repository | SwarmError]]:
    """Return the label, the value for swarm_data_use_copy, and the repository or its error, for each configured repository.

    An invalid repository, such as one without its password file, does not hide the others.
    """
    copies = [(copy.label, copy.selector, copy.parsed) for copy in copies_of(settings)]
    if not settings.get(MAIN):
        return copies
    try:
        return [(MAIN, "", main_repository(settings)), *copies]
    except Refused as error:
        return [(MAIN, "", error), *copies]
