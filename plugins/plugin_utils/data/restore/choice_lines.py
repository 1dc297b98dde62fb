# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say in a plan which recovery points its copies come from, and why. Pure."""

from __future__ import annotations

import collections
import dataclasses
import json
import shlex
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.listing import size_text
from ansible_collections.quorate.swarm.plugins.module_utils.moment import age_text, moment
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import Revision, ServiceDataInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.judgement import copied_together
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.manifest import (
    Copy,
    CopyBaseline,
    Point,
    Review,
    WriterState,
    created_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.point.points import format_points
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.lines import warning, with_brief
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Play


def point_lines(
    play: Play, chosen: ChosenPoint, copies: t.Sequence[Copy], *, changes_services: bool = True
) -> list[str]:
    """Name the point, what it lacks, those of these copies that are older or suspect, and the other points."""
    point = chosen.point
    others = [listed for listed in chosen.points if listed.id != chosen.point.id]
    title = f"Recovery point {point.id} of swarm {point.cluster_id}"
    lines = [with_brief(title, title, node_names=[(node.hostname, node.host) for node in point.nodes])]
    lines += [warning(f"it is INCOMPLETE. {failure}") for failure in point.failures]
    lines += [warning(text) for text in chosen.problems]
    lines += choice_lines(play, chosen, copies)
    lines += _untested_warnings(point, copies)
    if changes_services:
        lines += dict.fromkeys(warning(text) for copy in copies for text in older_data(point, copy).values())
    lines += [] if chosen.is_exact or play.shared.swarm_data_points else _kept_lines(play, chosen, copies)
    lines += [warning(text) for text in dataclasses.replace(point, copies=list(copies)).caveats]
    return lines + ([f"Other recovery points: {format_points(others)}"] if others else [])


def choice_lines(play: Play, chosen: ChosenPoint, copies: t.Sequence[Copy]) -> list[str]:
    """Explain where the archive or these copies are suspect, or do not come from the newest point."""
    point = chosen.point
    by_lineage = {copy.lineage: copy for copy in copies}
    lines = []
    if chosen.archive_point:
        lines.append(
            warning(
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
        lines.append(f"From the {order} recovery point {key} ({_age(play, key)}): {', '.join(own)}")
    passed_over = [newer for newer in chosen.passed_over if newer.instead in by_lineage]
    for newer in passed_over:
        taken = by_lineage[newer.instead]
        lines.append(
            warning(
                f"{point.describe(taken)} comes from {_version(play, taken, taken.point)}. Its newer copy in "
                f"{_version(play, newer.copy, newer.point)} is not used: {newer.reason}"
            )
        )
    if passed_over:
        named = {newer.copy.selector: newer.point for newer in passed_over}
        lines.append(f"To take the newer copies instead, {_command(play, named, list(named))}")
    other = ", or take the newest usable copy with -e swarm_recovery_point=latest" if chosen.is_exact else ""
    for copy in copies:
        if not copy.suspect:
            continue
        lines.append(
            warning(
                f"the copy of {point.describe(copy)} in {_version(play, copy, copy.point or point.id)} is SUSPECT: "
                f"{copy.suspect}. Check the restored data{other}"
            )
        )
    for group in copied_together(dataclasses.replace(point, copies=list(copies))):
        if len({copy.point for copy in group}) > 1:
            names = " and ".join(map(point.describe, group))
            lines.append(warning(f"{names} are used together, but their copies are of different times"))
    return lines


def _untested_warnings(point: Point, copies: t.Iterable[Copy]) -> t.Iterator[str]:
    """Warn of the copies that are newer than the last checked one, while their data fails verification."""
    for copy in copies:
        baseline = (point.review or Review()).of(copy.lineage)
        is_checked = baseline.checked and (copy.point or point.id) <= baseline.checked.point
        if baseline.failing_since and not (is_checked or copy.suspect):
            yield warning(
                f"the copy of {point.describe(copy)} in {baseline.failing_since} failed verification, and the one in "
                f"{copy.point or point.id} may have the same defect. Check the restored data"
            )


def older_data(point: Point, copy: Copy) -> dict[str, str]:
    """If a copy is older than its point, a sentence for each of its services, by name."""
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
    """A warning for each service in `live` that has changed since one of these copies of its data was made."""
    warnings = {}
    for copy in copies:
        for name in sorted({use.service for use in copy.uses}.intersection(live)):
            if change := _change_since(point, copy, name, live[name]):
                warnings[name] = warning(
                    f"service {name} has changed since its data was copied: {change}. To undo an upgrade, deploy the "
                    "former version before you restore the data, or the new one may migrate it again"
                )
    return list(warnings.values())


def _change_since(point: Point, copy: Copy, name: str, service: ServiceDataInfo) -> str:
    """How a service differs from that of a copy, as a clause. Of another point, only the revision is known."""
    if not copy.point and point.services[name].image != service.image:
        return f"its image was {point.services[name].image}, and is now {service.image}"
    then = (copy.revisions if copy.point else point.revisions).get(name)
    parts = _changed_parts(then, service.revision) if then else ""
    return f"it differs in its {parts}" if parts else ""


def _changed_parts(then: Revision, now: Revision) -> str:
    """Name what has provably changed. The digests of releases before 1.4.0 also differ without a change."""
    if not (then.normal_spec and now.normal_spec):
        return ""
    changes = {"spec": then.normal_spec != now.normal_spec, "secrets": then.secret_names != now.secret_names}
    return " and ".join(part for part, has_changed in changes.items() if has_changed)


def _kept_lines(play: Play, chosen: ChosenPoint, copies: t.Sequence[Copy]) -> t.Iterator[str]:
    """Offer each copy from before a possible loss. Only the user knows which of them has the wanted data."""
    point = dataclasses.replace(chosen.point, copies=list(copies))
    review = point.review or Review()
    stored = {listed.id for listed in chosen.points}
    offered = set()
    has_hidden = False
    for group in copied_together(point):
        restored = [copy.selector for copy in group]
        for copy in group:
            baseline = review.of(copy.lineage)
            for kept in baseline.kept:
                if kept.point not in stored or kept.point >= (copy.point or point.id):
                    continue
                if kept.is_precaution and not (play.is_verbose or _may_need_precautions(baseline)):
                    has_hidden = True
                    continue
                offered.add(copy.lineage)
                named = {copy.selector: kept.point}
                is_plan = not play.options.get("confirmed")
                how = f"add {_points_option(named)}" if is_plan else _command(play, named, restored)
                yield (
                    f"{point.describe(copy)} has a kept copy in {kept.point} ({size_text(kept.size)}, "
                    f"{_age(play, kept.point)}), from before {kept.reason}. To take it, {how}"
                )
        if len(group) > 1 and any(copy.lineage in offered for copy in group):
            yield f"{' and '.join(map(point.describe, group))} were copied together, so an option for one also takes the rest from its point"
    if len(offered) > 1 and not play.options.get("confirmed"):
        yield "To take the kept copies of several volumes, join their entries with commas in one option"
    if has_hidden and not play.options.get("confirmed"):
        yield "To see the older copies that are kept only as a precaution, add -v"


def _may_need_precautions(baseline: CopyBaseline) -> bool:
    """Whether a precaution may be the only sound copy: the data fails verification, or a loss has followed a crash."""
    return bool(baseline.failing_since) or any(kept.writers is not WriterState.WELL for kept in baseline.losses)


def _points_option(named: t.Mapping[str, str]) -> str:
    return _option("swarm_data_points", named, [f"{name}={identifier}" for name, identifier in named.items()])


def _command(play: Play, points: t.Mapping[str, str], restored: t.Sequence[str]) -> str:
    """How to take other copies. It repeats the user's earlier choices, because the last -e replaces the others."""
    option = _points_option({**play.shared.swarm_data_points, **points})
    if not play.options.get("confirmed"):
        return f"run {play.command} {option}" if play.command else f"add {option}"
    options = [_option("restore_data", restored, restored), option]
    if secondary := play.shared.swarm_data_use_copy:
        options.append(_option("swarm_data_use_copy", secondary, [secondary]))
    return f"afterwards run ansible-playbook quorate.swarm.restore_data {' '.join(options)}"


def _option(variable: str, value: t.Collection[str], entries: t.Sequence[str]) -> str:
    is_plain = all(shlex.quote(entry) == entry for entry in entries) and not set(",=").intersection("".join(value))
    return f"-e {variable}={','.join(entries)}" if is_plain else f"-e {shlex.quote(json.dumps({variable: value}))}"


def _version(play: Play, copy: Copy, identifier: str) -> str:
    return (
        f"{identifier} ({'dump of ' if copy.method == 'dump' else ''}{size_text(copy.size)}, {_age(play, identifier)})"
    )


def _age(play: Play, identifier: str) -> str:
    return f"{age_text(play.now - moment(created_of(identifier)))} old"
