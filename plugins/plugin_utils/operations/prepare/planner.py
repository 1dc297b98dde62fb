# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the installation of what the collection needs on each host."""

import collections
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged
from ....module_utils.parsing.destinations import NODE_KEYS
from ....module_utils.results.requirements import RequirementsResult, RouteResult
from ...framework.planning.lines import detail, to_do
from ...framework.planning.options.swarm import SwarmOptions
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...stores.archives.copies import parse_copy_entry
from ...stores.archives.setup_review import SetupReview

PLANNER = Planner(settings=["copy", "fetch", "repository"], subject=EACH_SWARM)
#: What Python 3.6 says about Ansible's code, and what Ansible says about Python 3.7 and 3.8.
_OLD_PYTHON = ("future feature annotations is not defined", "Ansible requires Python")


@dataclasses.dataclass(kw_only=True)
class PreparePlan(Plan):
    steps: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the optional programs, by host
    may_move_data: list[str] = dataclasses.field(default_factory=list)  #: the hosts that should have rsync
    with_data: list[str] = dataclasses.field(default_factory=list)  #: the hosts that must reach the data repository
    reviewing: list[str] = dataclasses.field(default_factory=list)  #: one host for each set of backup destinations


@dataclasses.dataclass(frozen=True)
class CrashOutput:
    """What Ansible returns when a module cannot start."""

    module_stdout: str | None = None
    module_stderr: str | None = None


@PLANNER.phase()
def plan(play: Play) -> PreparePlan:
    """Decide which optional programs, such as restic or age, each host needs for the configured copies and data backups."""
    decided = PreparePlan(steps={host: [] for host in play.hosts})
    programs: set[tuple[str, str]] = set()
    destinations = []
    for host in play.hosts:
        site = play.adopt_settings([host], must_agree=False).shared
        managers = play.groups.get(site.swarm_managers_group, ())
        nodes = {*managers, *play.groups.get(site.swarm_workers_group, ())}
        if host in nodes and len(nodes) > 1:
            decided.may_move_data.append(host)
        if host in nodes and (site.swarm_data_repository or site.swarm_data_use_copy):
            decided.with_data.append(host)
        own = [_without_node_access(site.swarm_data_repository), site.swarm_data_copies, site.swarm_copies]
        if host in managers and any(own) and own not in destinations:
            destinations.append(own)
            decided.reviewing.append(host)
        programs.update(_programs_of_copies(site, [host] if host in managers else []))
        programs.update(_programs_of_data(site, [host] if host in nodes else []))
    for host, program in sorted(programs):
        if host in decided.steps:
            decided.steps[host].append(program)
        elif host == "localhost" and decided.with_data:  # the trial of the routes checks it
            decided.lines.append(f"The controller uses {program} for data backups")
        else:
            name = "The controller" if host == "localhost" else host
            decided.lines.append(f"{name} needs {program}, but is not a host of this run and will not be checked")
    return decided


def _programs_of_copies(site: SwarmOptions, managers: list[str]) -> t.Iterator[tuple[str, str]]:
    """Yield a pair of host and program for each program needed to make or fetch an archive's copy. Any manager may hold the archive."""
    entries = [*site.swarm_copies, site.swarm_archive_restic]
    for copy in (parse_copy_entry(entry) for entry in entries if entry and isinstance(entry, dict)):
        if copy.get("recipients"):
            yield from ((host, "age") for host in managers)
        if not copy.get("directory"):
            hosts = [copy["host"]] if copy.get("host") else managers
            yield from ((host, "restic") for host in hosts)


def _programs_of_data(site: SwarmOptions, nodes: list[str]) -> t.Iterator[tuple[str, str]]:
    """Yield a pair of host and program for each program that backing up or restoring data needs. A task may move to any node."""
    if not site.swarm_data_repository and not site.swarm_data_copies:
        return
    yield from ((host, "restic") for host in ("localhost", *nodes))


def _without_node_access(repository: t.Any) -> t.Any:
    """Return the value of swarm_data_repository without the keys in which the hosts of a swarm may differ."""
    if not isinstance(repository, dict):
        return repository
    return {key: value for key, value in repository.items() if key not in NODE_KEYS}


def _shared_credentials(play: Play) -> t.Iterator[str]:
    """Yield a to-do for hosts that share credentials for the storage, and so could delete each other's backups."""
    by_access = collections.defaultdict(list)
    for host in play.hosts:
        repository = play.for_host(host).shared.swarm_data_repository
        if repository != _without_node_access(repository):
            by_access[repr([repository.get(key) for key in NODE_KEYS])].append(host)
    for hosts in by_access.values():
        if len(hosts) > 1:
            yield (
                f"give {abridged(hosts)} different credentials, which reach only their own store. Or remove "
                f"{' and '.join(NODE_KEYS)}, so that the controller passes their data on"
            )


@PLANNER.phase(required=["__prepare_installed", "__prepare_reviewed", "__prepare_routes"])
def report(play: Play) -> Plan:
    """Report what was installed on each host, and fail if a host is not ready."""
    decided = Plan()
    outcomes = play.outcomes("installed", RequirementsResult)
    routes: dict[str, list[str]] = {}
    for host, outcome in outcomes.items():
        result = outcome.read_as(RequirementsResult)
        route = play.outcome("routes", RouteResult, host)
        if result.changed:
            found = say.text(t" (found: {say.join('; ', result.problems)})") if result.problems else ""
            decided.lines.append(say.text(t"{host}: {_changes(result, play.check)}{found}"))
        elif not outcome.cause and not route.cause:
            where = f" (libraries in {result.environment})" if result.environment else ""
            decided.lines.append(detail(f"{host}: all requirements are met{where}"))
        decided.lines += [say.prefixed(f"{host}: ", say.warning(limitation)) for limitation in result.limitations]
        if route.value:
            place = "the data repository" if route.value.exists else "the storage, which has no data repository yet"
            decided.lines.append(detail(f"{host}: restic reaches {place}"))
            routes.setdefault(place, []).append(host)
        if outcome.cause or route.cause:
            decided.failures.append(say.text(t"{host}: {_cause(outcome) or route.cause}."))
    ready = len(outcomes) - len(decided.failures)
    verdict = f"{ready} of {len(outcomes)} hosts {'would be' if play.check else 'are'} ready."
    if not decided.failures and not any(outcome.changed for outcome in outcomes.values()):
        verdict += " Nothing had to be installed."
    decided.verdict = [verdict, *(f"  {abridged(hosts)}: restic reaches {place}" for place, hosts in routes.items())]
    _add_reviews(play, decided)
    return decided


def _add_reviews(play: Play, decided: Plan) -> None:
    """Report the changes of passwords, and all that must be done before the next backup."""
    steps = list(_shared_credentials(play))
    for outcome in play.outcomes("reviewed", SetupReview).values():
        review = outcome.read_as(SetupReview)
        decided.verdict += [say.text(t"  {line}") for line in review.lines]
        decided.failures += [say.text(t"A password may be unchanged: {failure}") for failure in review.failures]
        steps += [
            *review.to_do,
            *([say.text(t"correct this, or backups will fail. {outcome.cause}")] if outcome.cause else []),
        ]
    decided.closing_warnings += map(to_do, dict.fromkeys(steps))


def _changes(result: RequirementsResult, check: bool) -> str:
    install, remove = ("would install", "would remove") if check else ("installed", "removed")
    changes = []
    if result.packages:
        changes.append(f"{install} {', '.join(result.packages)}")
    if result.restic:
        changes.append(f"{install} {result.restic}")
    if result.environment_changed and result.environment:
        changes.append(f"{install} the Python libraries into {result.environment}")
    elif result.environment_changed:
        changes.append(f"{remove} the virtual environment")
    if result.leftovers:
        changes.append(f"{remove} what killed runs have left: {abridged(result.leftovers)}")
    return "; ".join(changes)


def _cause(outcome: Outcome[RequirementsResult]) -> str:
    crash = outcome.read_as(CrashOutput)
    output = f"{outcome.message} {crash.module_stdout} {crash.module_stderr}"
    if any(sign in output for sign in _OLD_PYTHON):
        return (
            "Python is too old. Install a newer one (Enterprise Linux 8: dnf install python3.11) and set "
            "ansible_python_interpreter to its path"
        )
    last_words = f"{crash.module_stdout or ''}\n{crash.module_stderr or ''}".splitlines()
    denied = next((line.strip() for line in last_words if line.rstrip().endswith("Permission denied")), "")
    return (
        say.text(t"{say.quoted(denied)}. Check the interpreter's permissions, and sudo's option noexec")
        if denied
        else outcome.cause
    )
