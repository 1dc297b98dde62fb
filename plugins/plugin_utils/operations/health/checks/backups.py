# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the backup archives."""

from .....module_utils import say
from .....module_utils.archive.manifest import ENCRYPTED, cluster_of_name, time_of_name
from .....module_utils.errors import BadArchive
from .....module_utils.listing import abridged
from .....module_utils.moment import moment
from .....module_utils.results.backup_info import ArchiveInfo
from ....framework.planning.plan import Play
from ....swarm.health.finding import Finding, Findings
from ....swarm.repair.advice import newest_of
from ..archives import created_at, future_archives, newest_archive, stored_archives
from ..context import Context
from ..options import HealthOptions


def check_replaced_swarm(context: Context) -> Findings:
    """Detect that a host's swarm was replaced by a new swarm.

    Some installers run `docker swarm leave --force` and `docker swarm init`. Only the archives show that.
    """
    if context.cluster is None or not context.cluster.created:
        return
    created = f"{context.cluster.created[:19]}Z"  # without the fraction of a second, as in a manifest
    hosts = {info.hostname: host for host, info in context.swarm.infos.items() if info.hostname}
    in_use = {info.cluster_id for info in context.troubles.infos.values()}
    former = newest_of(
        archive
        for archive in stored_archives(context.play)
        if archive.manifest.cluster.id not in in_use
        and archive.manifest.node.hostname in hosts
        and archive.manifest.created <= created
    )
    if former is None:
        return
    host = hosts[former.manifest.node.hostname]
    what = (
        f"this swarm was created at {created}, and before that {host} was a manager of swarm "
        f"{former.manifest.cluster.id}, whose newest archive is {former.path} on {former.host}"
    )
    remedy = (
        "If the new swarm is intended, back it up. Otherwise, to see the plan for restoring the earlier one, run: "
    ) + say.command(t"{former.command(host)} {say.options({'restore_allow_other_cluster': 'true'})}")
    is_adopted = newest_archive(context.archives, context.play.now) is not None
    yield Finding("swarm_replaced", "info" if is_adopted else "warning", what, host, remedy=remedy)


def check_workers(context: Context) -> Findings:
    """Find the archives that a demotion has left on a worker."""
    workers = {node.id for node in context.nodes if node.role == "worker" and not node.manager}
    for host, info in sorted(context.swarm.infos.items()):
        archives = info.facts.held_state.archives if info.facts.held_state else []
        if archives and (info.node_id in workers or (not context.nodes and info.state == "worker")):
            what = f"this worker has archives with the swarm's secrets: {abridged([archive.path for archive in archives], 3)}"
            variables = {"remove_node_node": host, "remove_node_archives_only": "true"}
            remedy = say.text(
                t"If it was a manager, move them to a manager: {say.playbook('remove_node', variables)}. "
                t"Otherwise delete them"
            )
            yield Finding("archives_on_worker", "error", what, host, remedy=remedy)


def archive_hours(play: Play) -> float:
    """Return the age limit in hours for a swarm's newest archive; 0 for none. By default only a swarm set up for backups has one."""
    options = play.options_for(HealthOptions)
    if options.backup_hours is not None:
        return options.backup_hours
    return options.data_hours if play.is_set("swarm_copies") or play.is_set("swarm_data_repository") else 0


def check_archives(context: Context) -> Findings:
    limit = archive_hours(context.play)
    now = context.play.now
    if not limit:
        return
    newest = newest_archive(context.archives, now)
    future = future_archives(context.archives, now)
    if future:
        what = f"{len(future)} archive(s), such as {future[0].path}, are dated in the future: a clock was ahead"
        remedy = "Correct the clocks, and make a new backup. Then delete these archives, because retention will not"
        yield Finding("backup_from_future", "warning", what, remedy=remedy)
    if unopened := _unopened_archive(context):
        yield Finding(
            "backup_missing",
            "error",
            f"{unopened.path} was not checked",
            remedy=say.text(t"{unopened.problem}").rstrip("."),
        )
    elif newest:
        yield from check_age(created_at(newest), newest.path, "backup", limit=limit, now=now)
    elif not future:
        invalid = sum(not archive.good for archive in context.archives)
        what = "the swarm has no valid archive" + (f" ({invalid} invalid)" if invalid else "")
        yield Finding("backup_missing", "error", what, remedy="Back it up: " + say.playbook("backup"))


def _unopened_archive(context: Context) -> ArchiveInfo | None:
    """Return the swarm's newest archive if it is encrypted, and the controller could not open it."""
    own = [archive for archive in context.archives if cluster_of_name(archive.path) == context.swarm.cluster_id]
    newest = max(own, key=lambda archive: time_of_name(archive.path), default=None)
    return (
        newest if newest and newest.path.endswith(ENCRYPTED) and newest.error not in (None, BadArchive.kind) else None
    )


def check_age(created: str, place: str, playbook: str, *, limit: float, now: float) -> Findings:
    """Report an archive that is older than `limit` hours; 0 disables the check. The remedy names `playbook`."""
    age = (now - moment(created)) / 3600
    if limit and age > limit:
        what = f"the newest valid archive is {age:.1f} hours old ({place}); the limit is {limit:g} hours"
        remedy = say.text(t"Find out why no backup has run since, and make one: {say.playbook(playbook)}")
        yield Finding("backup_old", "error", what, remedy=remedy)
