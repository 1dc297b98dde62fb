# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose which copies of archives to keep, by their names and the rules under which they were stored. Pure."""

from __future__ import annotations

import collections
import dataclasses
import posixpath
import time
import typing as t

from ..errors import Refused
from ..moment import is_past, moment
from ..parsing.destinations import DEFAULT_RETENTION
from .manifest import cluster_of_name, plain_name, time_of_name

#: The retention rules, named as in restic, each with the strftime format of its period.
KEEP: dict[str, str] = {
    "keep_last": "",
    "keep_hourly": "%Y-%m-%d %H",
    "keep_daily": "%Y-%m-%d",
    "keep_weekly": "%G-%V",
    "keep_monthly": "%Y-%m",
    "keep_yearly": "%Y",
}
#: The series of what was stored before rules were recorded.
UNRECORDED = "unrecorded"
#: Until release 1.5.0, the default retention and an explicit keep_last: 14 shared this series. Both go on pruning it,
#: and neither adds to it: the default would otherwise thin out what the explicit rule has stored since.
_FORMER_DEFAULT = "last14"
_EXPLICIT_LAST_14 = "last14-only"


@dataclasses.dataclass(frozen=True)
class Pruning:
    """The archives in a place that a run's retention rules cover, remove, or leave to other series."""

    own: list[str]  #: those that its rules apply to
    removed: list[str]  #: newest first
    other_series: dict[str, int]  #: how many archives of each other series it leaves alone


def keep_rules(given: t.Mapping[str, t.Any], *, attempted: str = "parse the retention rules") -> dict[str, int]:
    """Parse the retention rules that are set. Without rules, everything is kept. Non-numeric values are refused."""
    rules = {}
    for name in KEEP:
        value = given.get(name) or 0
        if not str(value).strip().isdecimal():
            raise Refused(attempted, f"{name} is {value!r}", f"Set {name} to a number")
        rules[name] = int(value)
    return {name: number for name, number in rules.items() if number}


def rules_of(keep: t.Any) -> dict[str, int]:
    """Parse the option `keep` of a backup into retention rules: auto, a number of the newest archives, or rules by name."""
    if keep == "auto":
        return dict(DEFAULT_RETENTION)
    attempted = "parse the option keep"
    given = keep if isinstance(keep, dict) else {"keep_last": keep}
    unknown = sorted(str(name) for name in given if name not in KEEP)
    if unknown:
        raise Refused(attempted, f"there is no rule {', '.join(unknown)}", f"Use {', '.join(KEEP)}")
    rules = keep_rules(given, attempted=attempted)
    if keep is not None and not rules:
        raise Refused(attempted, f"keep is {keep!r}, but the new archive must be kept", "Give 1 or more")
    return rules


def series_of(rules: t.Mapping[str, int]) -> str:
    """Return the series name of these retention rules, such as last8-hourly24-daily7. It is valid in tags and file names."""
    parts = [f"{name[len('keep_') :]}{rules[name]}" for name in KEEP if rules.get(name)]
    name = "-".join(parts) or "all"
    return _EXPLICIT_LAST_14 if name == _FORMER_DEFAULT else name


def series_pruned_by(rules: t.Mapping[str, int]) -> set[str]:
    """Return the names of the series to which a run applies these rules: their own, and any that they have inherited."""
    own = series_of(rules)
    return {own, _FORMER_DEFAULT} if own in (series_of(DEFAULT_RETENTION), _EXPLICIT_LAST_14) else {own}


def adopts_unrecorded(rules: t.Mapping[str, int], created: t.Mapping[str, str], has_other_series: bool) -> bool:
    """Whether a run may prune the backups that have no recorded retention rules, as part of its own series.

    It does if its rules would keep all of it, which was then kept under rules at least as strict, and if no other series
    could claim it.

    Args:
        rules: The rules of this run.
        created: The time of each name that has no recorded rules, ISO 8601, in any order.
        has_other_series: Something is recorded under other rules than these.
    """
    if has_other_series:
        return False
    newest_first = dict(sorted(created.items(), key=lambda item: (item[1], item[0]), reverse=True))
    return len(kept_by(rules, newest_first)) == len(created)


def archive_copies(paths: t.Iterable[str], now: float | None = None) -> list[str]:
    """Return the paths that are named like plain or encrypted archives, newest first. Those dated in the future come last."""
    found = [path for path in paths if time_of_name(path)]
    return sorted(found, key=lambda path: (is_past(time_of_name(path), now), time_of_name(path), path), reverse=True)


def superseded_copies(paths: t.Iterable[str], like: str, keep: t.Mapping[str, t.Any]) -> list[str]:
    """Return the archives that no retention rule keeps, newest first, as restic forget would choose them.

    Each rule goes from the newest to the oldest, and keeps the newest of each hour, day, week, month or year (UTC;
    weeks begin on Monday) until it has kept as many as it says. Copies that claim to be newer than the new one were
    made while a clock was ahead. They are not chosen, and no older one goes because of them.

    Args:
        paths: The copies in a place.
        like: The new copy. Neither this one nor copies of other swarms are chosen. A plain and an encrypted copy of one
            archive count as one.
        keep: The rules, such as `{"keep_daily": 7}`; without any, nothing is chosen.
    """
    rules = keep_rules(keep)
    name = posixpath.basename(like)
    older = [path for path in paths if _has_same_swarm(path, name) and time_of_name(path) <= time_of_name(name)]
    newest_first = sorted(older, key=lambda path: (time_of_name(path), path), reverse=True)
    kept = kept_by(rules, {plain_name(path): time_of_name(path) for path in newest_first})
    return [path for path in newest_first if plain_name(path) not in kept and posixpath.basename(path) != name]


def plan_pruning(
    series: t.Mapping[str, str], like: str, rules: t.Mapping[str, int], *, all_series: bool, may_adopt: bool = True
) -> Pruning:
    """Plan which archives a run removes, by applying its retention rules to the archives of its own series.

    Args:
        series: The series of each archive in a place, by its path; UNRECORDED if it has none.
        like: The new archive.
        rules: The rules of this run.
        all_series: Apply them to the archives of all series together.
        may_adopt: False if an archive's series could not be read. The unrecorded ones may belong to that series.
    """
    comparable = {path: name for path, name in series.items() if _has_same_swarm(path, like)}
    names = series_pruned_by(rules)
    unrecorded = {
        path: time_of_name(path)
        for path, name in comparable.items()
        if name == UNRECORDED and time_of_name(path) <= time_of_name(like)
    }
    has_other_series = not {*names, UNRECORDED}.issuperset(comparable.values())
    if may_adopt and adopts_unrecorded(rules, unrecorded, has_other_series):
        names.add(UNRECORDED)
    if all_series:
        names.update(comparable.values())
    own = [path for path, name in comparable.items() if name in names]
    others = collections.Counter(name for name in comparable.values() if name not in names)
    # A run without rules prunes no series, so none is an exception.
    return Pruning(own, superseded_copies(own, like, rules), dict(sorted(others.items())) if rules else {})


def describe_other_series(other_series: t.Mapping[str, int]) -> str:
    """Describe the archives that were kept because they belong to other retention series."""
    counts = ", ".join(f"{name}: {number}" for name, number in other_series.items())
    return f"archives stored under other retention rules were left alone ({counts})"


def _has_same_swarm(path: str, like: str) -> bool:
    """Whether a path names an archive of the same swarm as the archive `like`."""
    return bool(time_of_name(path)) and cluster_of_name(path) == cluster_of_name(like)


def kept_by(rules: t.Mapping[str, int], created: t.Mapping[str, str]) -> set[str]:
    """Return the backups that any retention rule keeps; all without rules. `created` has the time of each name, newest first."""
    kept = set() if rules else set(created)
    for rule, number in rules.items():
        newest: dict[str, str] = {}
        for name, text in created.items():
            newest.setdefault(time.strftime(KEEP[rule], time.gmtime(moment(text))) or name, name)
        kept.update(list(newest.values())[:number])
    return kept
