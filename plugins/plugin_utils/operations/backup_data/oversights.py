# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warn of what a user has probably overlooked when selecting data. These are guesses, and change no backup. Pure."""

import json
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import BACKUP, is_named
from ...stores.points.sources.selection import DataSelection
from ...stores.points.sources.swarm_data import DataItem, SwarmData


def label_notes(swarm: SwarmData) -> t.Iterator[str]:
    for name, service in swarm.services.items():
        for label in service.facts.stray_labels:
            remedy = f"Did you mean {label.meant}?"
            if label.is_on_container:
                remedy = f"It is a container label. Set {label.meant} under deploy.labels, or with --label"
            yield say.text(t"The label {label.name} of service {name} has no effect. {remedy}")


def standalone_notes(selection: DataSelection) -> t.Iterator[str]:
    """Name the paths that standalone containers write to, and that `all` leaves out."""
    if not any(selector.is_all for selector in selection.selectors):
        return
    swarm = selection.swarm
    policy = swarm.workloads.policy
    selected = [selector.text for selector in selection.selectors]
    for node_id, facts in swarm.facts.items():
        stored = (item.path for item in (*selection.wanted, *selection.optional) if item.node.id == node_id)
        settled = [*stored, *facts.remotes, *policy.disposable, *policy.shared]
        for container in facts.standalone:
            for path in (mount.source for mount in container.mounts if not mount.read_only):
                is_settled = is_named(path, settled) or is_named(facts.links.get(path, ""), settled)
                if path.startswith("/") and not is_settled and not swarm.is_system_path(path, node_id):
                    entry = f"{path}/." if swarm.has_mount_in(path) else path
                    entries = json.dumps([*selected, entry], ensure_ascii=False)  # a new list replaces the default
                    yield say.text(
                        t"{path} on {say.node(swarm.nodes[node_id].hostname)}, to which the standalone container {container.name} "
                        t"can write, is not backed up. Add {entry} to swarm_data_select, as in {say.literal(entries)}, or list the "
                        t"path in swarm_disposable_volumes"
                    )


def recipe_hint(selection: DataSelection, item: DataItem) -> str:
    """Suggest the recipe for the files of PostgreSQL, unless the user has commands or a recipe for them."""
    facts = selection.swarm.facts.get(item.node.id)
    writers = {use.service for use in item.writers}
    if not facts or item.data.source not in facts.postgresql_volumes or len(writers) != 1:
        return ""
    (name,) = writers
    settings = selection.settings[name]
    if settings.recipe or settings.dump or settings.check:
        return ""
    return say.text(
        t"The {item} has a PostgreSQL database. To dump it without a pause, and to let verify_backup check it, "
        t"give service {name} the label {BACKUP}.recipe=postgresql (with the official image, or one built on it)"
    )
