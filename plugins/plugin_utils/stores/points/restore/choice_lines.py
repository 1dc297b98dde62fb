# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say in a plan which recovery points its copies come from, and why. Pure."""

import collections
import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.listing import size_text
from .....module_utils.moment import age_text, moment
from .....module_utils.results.data_info import Revision, ServiceDataInfo
from ....framework.planning.lines import brief_of, detail, with_brief
from ....framework.planning.plan import Play
from ....framework.planning.repetition import repetition
from ..point.judgement import copied_together
from ..point.manifest import Copy, CopyBaseline, KeptCopy, Point, Review, WriterState, created_of
from ..point.points import format_points
from ..results import ChosenPoint
from .commands import restore_data_command

_POINTS = "swarm_data_points"


def point_lines(
    play: Play, chosen: ChosenPoint, copies: t.Sequence[Copy], *, changes_services: bool = True, has_title: bool = False
) -> list[str]:
    """Return the plan's lines on the chosen point, on what it lacks, on older or suspect copies, and on the other points.

    Without `has_title`, the line with the point's ID is a detail, because the caller names the point itself.
    """
    point = chosen.point
    others = [listed for listed in chosen.points if listed.id != chosen.point.id]
    title = say.text(t"Recovery point {point.id} of {say.swarm(point.cluster_id)}")
    node_names = [(node.hostname, node.host) for node in point.nodes]
    lines = [with_brief(title, *([title] if has_title else []), node_names=node_names)]
    lines += [say.warning(t"recovery point {point.id} is INCOMPLETE. {failure}") for failure in point.printed_failures]
    lines += [say.warning(text) for text in chosen.problems]
    lines += choice_lines(play, chosen, copies)
    lines += _untested_warnings(point, copies)
    if changes_services:
        lines += dict.fromkeys(say.warning(text) for copy in copies for text in older_data(point, copy).values())
    lines += [] if chosen.is_exact or play.shared.swarm_data_points else _kept_lines(play, chosen, copies)
    lines += [say.warning(text) for text in dataclasses.replace(point, copies=list(copies)).caveats]
    if others:
        listed = f"Other recovery points: {format_points(others)}"
        lines.append(detail(listed) if play.options.get("confirmed") else listed)
    return lines


def details_among(lines: t.Iterable[str]) -> list[str]:
    """Return the lines that only -v prints. A registered result loses that mark, which with_details() puts back."""
    return [line for line in lines if not brief_of(line)]


def with_details(lines: t.Iterable[str], details: t.Container[str]) -> list[str]:
    return [detail(line) if line in details else line for line in lines]


def choice_lines(play: Play, chosen: ChosenPoint, copies: t.Sequence[Copy]) -> list[str]:
    """Return plan lines on the archive and the copies that are suspect, or do not come from the newest point."""
    point = chosen.point
    by_lineage = {copy.lineage: copy for copy in copies}
    lines = []
    if chosen.archive_point:
        lines.append(
            say.warning(
                f"the newest good archive is that of the older recovery point {chosen.archive_point} "
                f"({_age(play, chosen.archive_point)}). It lacks later changes to services, secrets and configs"
            )
        )
    origins = collections.defaultdict(list)
    for copy in copies:
        if copy.point:
            origins[copy.point].append(point.describe(copy))
    for key, own in origins.items():
        order = "older" if key < point.id else "newer"
        lines.append(say.text(t"From the {order} recovery point {key} ({_age(play, key)}): {say.join(', ', own)}"))
    passed_over = [newer for newer in chosen.passed_over if newer.instead in by_lineage]
    for newer in passed_over:
        taken = by_lineage[newer.instead]
        lines.append(
            say.warning(
                t"{point.describe(taken)} comes from {_version(play, taken, taken.point)}. Its newer copy in "
                t"{_version(play, newer.copy, newer.point)} is not used: {newer.reason}"
            )
        )
    if passed_over:
        named = {newer.copy.selector: newer.point for newer in passed_over}
        how = _command(play, point, named, [newer.copy for newer in passed_over])
        lines.append(say.text(t"To take the newer copies instead, {how}"))
    latest = say.options({"swarm_recovery_point": "latest"})
    other = ", or take the newest usable copy with " + latest if chosen.is_exact else ""
    for copy in copies:
        if not copy.suspect:
            continue
        lines.append(
            say.warning(
                t"the copy of {point.describe(copy)} in {_version(play, copy, copy.point or point.id)} is SUSPECT: "
                t"{copy.suspect}. Check the restored data{other}"
            )
        )
    for group in copied_together(dataclasses.replace(point, copies=list(copies))):
        if len({copy.point for copy in group}) > 1:
            names = say.join(" and ", map(point.describe, group))
            lines.append(say.warning(t"{names} are used together, but their copies are of different times"))
    return lines


def _untested_warnings(point: Point, copies: t.Iterable[Copy]) -> t.Iterator[str]:
    """Warn of the copies that are newer than the last checked one, while their data fails verification."""
    for copy in copies:
        baseline = (point.review or Review()).of(copy.lineage)
        is_checked = baseline.checked and (copy.point or point.id) <= baseline.checked.point
        if baseline.failing_since and not (is_checked or copy.suspect):
            yield say.warning(
                t"the copy of {point.describe(copy)} in {baseline.failing_since} failed verification, and the one in "
                t"{copy.point or point.id} may have the same defect. Check the restored data"
            )


def older_data(point: Point, copy: Copy) -> dict[str, str]:
    """Return a warning for each service that gets a copy older than the restored point, by the service's name."""
    sentences = {}
    for name in sorted({use.service for use in copy.uses}) if "" < copy.point < point.id else ():
        change = "It is not known whether its spec or secrets changed since"
        if (then := copy.revisions.get(name)) and (now := point.revisions.get(name)):
            if parts := _changed_parts(then, now):
                change = f"Its {parts} changed since"
            elif (then.spec, then.secrets) == (now.spec, now.secrets):
                change = "Its spec and secrets are the same as then"
        sentences[name] = f"service {name} gets older data, of {copy.point}. {change}"
    return sentences


def changed_services(point: Point, copies: t.Iterable[Copy], live: t.Mapping[str, ServiceDataInfo]) -> list[str]:
    """Return a warning for each service in `live` that has changed since one of these copies of its data was made."""
    warnings = {}
    for copy in copies:
        for name in sorted({use.service for use in copy.uses}.intersection(live)):
            if change := _change_since(point, copy, name, live[name]):
                warnings[name] = say.warning(
                    f"service {name} has changed since its data was copied: {change}. To undo an upgrade, deploy the "
                    "former version before you restore the data, or the new one may migrate it again"
                )
    return list(warnings.values())


def _change_since(point: Point, copy: Copy, name: str, service: ServiceDataInfo) -> str:
    """Say how a service has changed since a copy was made. For a copy from another point, only the revision is known."""
    if not copy.point and point.services[name].image != service.image:
        return f"its image was {point.services[name].image}, and is now {service.image}"
    then = (copy.revisions if copy.point else point.revisions).get(name)
    parts = _changed_parts(then, service.revision) if then else ""
    return f"it differs in its {parts}" if parts else ""


def _changed_parts(then: Revision, now: Revision) -> str:
    """Say whether a service's spec or secrets have provably changed. Digests from before 1.4.0 also differ without a change."""
    if not (then.normal_spec and now.normal_spec):
        return ""
    changes = {"spec": then.normal_spec != now.normal_spec, "secrets": then.secret_names != now.secret_names}
    return " and ".join(part for part, has_changed in changes.items() if has_changed)


def _kept_lines(play: Play, chosen: ChosenPoint, copies: t.Sequence[Copy]) -> t.Iterator[str]:
    """Yield plan lines that offer each kept copy from before a possible loss. Only the user knows which has the wanted data."""
    point = dataclasses.replace(chosen.point, copies=list(copies))
    review = point.review or Review()
    offered = set()
    has_hidden = False
    for group in copied_together(point):
        for copy in group:
            baseline = review.of(copy.lineage)
            for kept in _earlier_kept(chosen, copy):
                if kept.is_precaution and not (play.is_verbose or _may_need_precautions(baseline)):
                    has_hidden = True
                    continue
                offered.add(copy.lineage)
                named = {copy.selector: kept.point}
                is_plan = not play.options.get("confirmed")
                how = "add " + say.options({_POINTS: named}) if is_plan else _command(play, point, named, group)
                yield say.text(t"{_describe_kept(play, point, copy, kept)}. To take it, {how}")
        if len(group) > 1 and any(copy.lineage in offered for copy in group):
            yield say.text(
                t"{say.join(' and ', map(point.describe, group))} were copied together, so the option for one of them restores all of them"
            )
    if len(offered) > 1 and not play.options.get("confirmed"):
        yield "To take the kept copies of several volumes, join their entries with commas in one option"
    if has_hidden and not play.options.get("confirmed"):
        yield "To see further kept copies, such as those from before a restart, add -v"


def kept_copy_offers(play: Play, chosen: ChosenPoint, copies: t.Sequence[Copy]) -> dict[str, list[str]]:
    """Return by service the advice to restore the newest earlier kept copy, in case the service fails on these copies."""
    point = dataclasses.replace(chosen.point, copies=list(copies))
    offers = collections.defaultdict(list)
    for group in copied_together(point):
        candidates = [(copy, kept) for copy in group for kept in _earlier_kept(chosen, copy)]
        if not candidates:
            continue
        copy, kept = max(candidates, key=lambda candidate: candidate[1].point)
        command = _restore_command(play, point, {copy.selector: kept.point}, group)
        for name in sorted({use.service for member in group for use in member.uses}):
            offers[name].append(
                say.text(t"{_describe_kept(play, point, copy, kept)}. To print the plan that restores it: {command}")
            )
    return dict(offers)


def _earlier_kept(chosen: ChosenPoint, copy: Copy) -> list[KeptCopy]:
    """Return the kept copies of the same data that are older than this copy, and are still in the repository."""
    stored = {listed.id for listed in chosen.points}
    baseline = (chosen.point.review or Review()).of(copy.lineage)
    return [kept for kept in baseline.kept if kept.point in stored and kept.point < (copy.point or chosen.point.id)]


def _describe_kept(play: Play, point: Point, copy: Copy, kept: KeptCopy) -> str:
    details = f"{size_text(kept.size)}, {_age(play, kept.point)}"
    return say.text(t"{point.describe(copy)} has a kept copy in {kept.point} ({details}), from before {kept.reason}")


def _may_need_precautions(baseline: CopyBaseline) -> bool:
    """Whether a copy that is kept as a precaution may be the only good one: the data fails verification, or a loss has followed a crash."""
    return bool(baseline.failing_since) or any(kept.writers is not WriterState.WELL for kept in baseline.losses)


def _command(play: Play, point: Point, points: t.Mapping[str, str], restored: t.Sequence[Copy]) -> str:
    """Say how to take copies from other points. It repeats the user's earlier choices, because the last -e replaces the others."""
    named = {**play.shared.swarm_data_points, **points}
    if play.options.get("confirmed"):
        return say.text(t"afterwards run: {_restore_command(play, point, named, restored)}")
    return repetition(play, {_POINTS: named}) if play.command else say.text(t"add {say.options({_POINTS: named})}")


def _restore_command(play: Play, point: Point, points: t.Mapping[str, str], restored: t.Sequence[Copy]) -> str:
    """Return the restore_data command that takes data from other recovery points of the same swarm."""
    variables: dict[str, object] = {_POINTS: points}
    if any(copy.is_network for copy in restored):
        variables["restore_data_network"] = "true"
    cluster_ids = {info.cluster_id for info in play.infos.values()} if play.has_result("info") else set()
    if cluster_ids - {point.cluster_id, "", None}:
        variables["swarm_archive_cluster_id"] = point.cluster_id
    return restore_data_command((copy.data for copy in restored), variables)


def _version(play: Play, copy: Copy, identifier: str) -> str:
    return (
        f"{identifier} ({'dump of ' if copy.method == 'dump' else ''}{size_text(copy.size)}, {_age(play, identifier)})"
    )


def _age(play: Play, identifier: str) -> str:
    return f"{age_text(play.now - moment(created_of(identifier)))} old"
