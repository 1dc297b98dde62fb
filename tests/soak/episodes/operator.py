# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What an operator does in many episodes."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from helpers.backup import is_healthy
from soak import papers, promises
from soak.applications import DUMP_LOCK
from soak.problems import DOWN, LEFT
from soak.promises import Run, Violation
from soak.records import Record
from soak.replacement import Content, furnished
from soak.services import FRONT, GLOBAL, Service
from soak.session import Abandoned, Request, Session
from soak.world import World, within

from quorate_lab.kinds import Kind
from quorate_lab.profiles import USERNS


def mend(session: Session) -> None:
    """Do what an operator does after an incident. The applications must work afterwards."""
    world = session.world
    world.settle()
    if not world.problems(patience=10) and not world.drained and not world.leftovers():
        return
    was_drained = bool(world.drained)
    advice = consult_health(session)
    world.activate()
    world.settle()
    down = {problem.service for problem in world.problems() if problem.kind == DOWN} if was_drained else set()
    if any(world.services[name].mode == GLOBAL for name in down):  # it lacked no task while the node was drained
        advice = consult_health(session)
    destroyed = _give_up_unsaved(session)
    if destroyed:
        for command in promises.playbook_commands(advice, "restore_data")[:1]:
            session.plan(Request("restore_data", command=command))
        stacks = sorted({world.services[record.service].stack for record in destroyed})
        nodes = ",".join(f"{name}={name}" for name in world.lab.hosts)
        request = data_restore(session, stacks)
        session.play(request.given(restore_data_nodes=nodes))
    if world.problems(patience=10) or world.leftovers():
        _bring_nodes_back(session, advice)
    problems = world.problems(patience=30)
    if problems:
        session.report(Violation(8, f"after every remedy, {problem.message}") for problem in problems)
        raise Abandoned


def _bring_nodes_back(session: Session, advice: Run) -> None:
    """Paste each printed command. Only the last one has to leave all services working."""
    requests = []
    for command in promises.playbook_commands(advice, "bring_nodes_back") or [""]:
        services = ",".join(promises.services_to_send_back(replace(advice, output=command)))
        variables = {"bring_nodes_back_send_back": services} if services else {}
        requests.append(Request("bring_nodes_back", variables, command=command))
    for request in requests[:-1]:
        session.play(replace(request, must_succeed=False))
    run = session.play(replace(requests[-1], asked=everything(session.world)))
    _paste_docker_commands(session, run)


def _give_up_unsaved(session: Session) -> list[Record]:
    """Returns what a restore owes of the destroyed data. A host's own data may have begun after the last backup."""
    world, latest = session.world, session.latest()
    owed = []
    for record in world.destroyed():
        if record.stream not in latest and world.services[record.service].has_data_per_host:
            world.ledger.forget(record.stream)
        else:
            owed.append(latest.get(record.stream, record))
    return owed


def consult_health(session: Session) -> Run:
    """Run `health`, and paste its docker commands."""
    request = Request("health", {"health_fault_tolerance": 0}, must_succeed=False)
    run = session.play(request)
    has_moved = _paste_docker_commands(session, run)
    return session.play(request) if has_moved else run


def _paste_docker_commands(session: Session, run: Run) -> bool:
    """Paste the commands of a run, and end their pins with a deployment. Returns whether that took a task from its data."""
    world = session.world
    sound = [name for name, service in world.services.items() if not service.is_broken]
    commands = promises.remedies(run, [*sound, *world.lab.hosts])
    for command in commands:
        session.paste(command)
    if commands:
        known = {problem.subject for problem in world.problems() if problem.kind == LEFT}
        world.deploy()
        world.settle()
        if any(problem.kind == LEFT and problem.subject not in known for problem in world.problems()):
            session.note("the deployment has moved a task away from its data")
            return True
    return False


def everything(world: World) -> list[str]:
    """The services that a recovery brings back. A global one starts on a fresh host without its data, as documented."""
    return [name for name, service in world.services.items() if not (service.data and service.has_data_per_host)]


def data_stacks(world: World) -> list[str]:
    return sorted({service.stack for service in world.services.values() if service.data})


def back_up(session: Session, *, anew: bool = False) -> None:
    """Make a recovery point, unless all data is in one."""
    if anew or session.world.ledger.due().keys() - session.latest().keys():
        known = {point.id for point in session.points}
        run = session.play(Request("backup_data"))
        has_point = any(each.is_complete and each.id not in known for each in session.points)
        session.require(run.status != 0 or has_point, "there is a point")


def data_restore(session: Session, stacks: Sequence[str]) -> Request:
    services = session.world.of_stack(*stacks)
    due = session.world.ledger.due()
    records = [each for each in session.latest().values() if each.service in services and each.stream in due]
    selection = ",".join(f"stack/{stack}" for stack in stacks)
    return Request("restore_data", {"restore_data": selection}, asked=services, restores=records)


def fresh_engine(session: Session) -> str:
    """The kind of a new host. The collection refuses to bring data into or out of a remapped range of IDs."""
    kind = Kind.parse(session.world.lab.engine)
    if kind.profile is USERNS:
        return session.world.lab.engine
    store = "" if kind.engine == "20.10" else session.rng.choice(("", "+containerd"))
    return kind.engine + store + session.rng.choice(("", "+readme", "+hardened", "+old"))


def replace_hosts(session: Session, names: Sequence[str], *, keep_addresses: bool) -> None:
    """Destroy hosts and boot fresh ones, which may have the other image store and another profile."""
    world = session.world
    engine = fresh_engine(session)
    is_provisioned = session.rng.random() < 0.5
    where = "the same" if keep_addresses else "new"
    session.note(f"lose {', '.join(names)}; fresh hosts have engine {engine} and {where} addresses")
    world.destroy([name for name in names if name in world.lab.hosts])
    for name in names:
        world.add(name, engine, keeps_address=keep_addresses)
        if is_provisioned:
            world.provision(name)


def replace_for_restore(session: Session, names: Sequence[str], *, keep_addresses: bool) -> Content:
    """Replace hosts by ones that may have content where the data belongs."""
    content = session.rng.choice(list(Content))
    with furnished(session.world, names, content):
        replace_hosts(session, names, keep_addresses=keep_addresses)
    session.note(f"the fresh hosts have {content}")
    return content


def take_backup(session: Session, request: Request, content: Content) -> Run:
    """Run a restore or replay. If it asks about other content, in its plan or after a first run, take the backup."""
    world = session.world
    lost = {record.service for record in world.destroyed()}
    # The volumes of a dump belong together, so those on an old disk are given up if another one is lost.
    dumped = [name for name in lost if world.services[name].has_dump and len(world.services[name].data) > 1]
    if content == Content.BLANK or (content == Content.OLD_DISK and not dumped):
        return session.operate(request)
    due = world.ledger.due()
    given_up = [record for record in session.latest().values() if record.service in dumped and record.stream in due]
    request = replace(request, restores=[*request.restores, *given_up])
    run = session.plan(request) if session.rng.random() < 0.5 else session.play(replace(request, must_succeed=False))
    if run.other_content:
        return session.operate(request.given(swarm_data_take_backup=run.other_content))
    if run.status > 0 and "was not confirmed" not in run.output:
        session.report(promises.explains_itself(run, must_succeed=True))
    return session.operate(request) if run.status else run


def restore(
    session: Session, names: Sequence[str], *, keep_addresses: bool, moved: Collection[str] = (), **source: object
) -> Run:
    """Lose these hosts, among them all managers, and restore `latest` without the inventory's declarations.

    The services *moved* have got another home since the last backup.
    """
    world = session.world
    variables: dict[str, object] = {"swarm_recovery_point": "latest", "swarm_disposable_volumes": None, **source}
    if not keep_addresses:
        variables["restore_move_address"] = True
        variables["restore_lost_managers"] = [world.addresses[name] for name in world.managers]
    former = world.swarm().settings
    world.has_quorum = False
    content = replace_for_restore(session, names, keep_addresses=keep_addresses)
    records = _give_up_unsaved(session)
    session.restored = {record.service for record in records}
    request = Request("restore", variables, asked=world.services, restores=records, joins=names, moves=moved)
    run = take_backup(session, request, content)
    swarm = world.swarm()
    session.require(swarm.settings["ID"] == former["ID"], "the swarm has its former ID")
    are_new = set(former["JoinTokens"].values()).isdisjoint(swarm.settings["JoinTokens"].values())
    session.require(are_new, "both join tokens are new")
    specs = {name: service["Spec"] for name, service in swarm.services.items()}
    session.report(promises.archive_is_newest(specs, session.revisions))
    for name, revision in session.revisions.items():
        world.redefine(name, revision=revision)
    require_quorum(session)
    return run


def lose_all_hosts(session: Session) -> Run:
    return restore(session, list(session.world.lab.hosts), keep_addresses=session.rng.random() < 0.5)


def require_quorum(session: Session) -> None:
    hosts = session.world.lab.hosts
    is_whole = within(30, lambda: all(is_healthy(hosts[name]) for name in session.world.managers))
    session.require(is_whole, "every manager is reachable and every node is ready")


def cold_backup() -> Request:
    return Request("backup", {"backup_method": "cold", "backup_allow_control_plane_outage": True})


def check_health(session: Session) -> None:
    """Run `health` with its defaults on a swarm that works as intended. It has a repository if it has made a backup."""
    if session.points and session.newest_backup_is_partial:
        back_up(session, anew=True)
    session.play(Request("health", {} if session.points else {"swarm_data_repository": None}))


def ordinary_day(session: Session) -> None:
    """The scheduled jobs run, and new versions are deployed of services that cannot leave their data by that."""
    world = session.world
    safe = [name for name, each in world.services.items() if each.runs and (each.pin or not each.data)]
    names = sorted({FRONT, session.rng.choice(safe)})
    session.note(f"run the scheduled jobs, and deploy new versions of {', '.join(names)}")
    redeploy(world, names, world.start_scheduled_jobs)


def redeploy(world: World, names: Collection[str], meanwhile: Callable[[], None] = lambda: None) -> None:
    """Deploy new versions of these services, and wait for their new tasks."""
    former = {task.container for task in world.observe().tasks if task.service in names}
    for name in names:
        world.redefine(name, revision=world.services[name].revision + 1)
    world.deploy(names)
    meanwhile()
    within(90, lambda: not any(task.container in former for task in world.observe().tasks))
    world.settle()
    world.problems(patience=30)


def run_in(session: Session, service: Service, script: str) -> str:
    """Run a script among the mounts of each task of a service. Returns its output."""
    tasks = [task for task in session.world.observe().tasks if task.service == service.name]
    assert len(tasks) == service.replicas, tasks
    outputs = []
    for task in tasks:
        enter = ["nsenter", f"--target={task.pid}", "--mount", "/bin/sh", "-ec", script]
        outputs.append(session.world.lab.hosts[task.host].run(enter).stdout)
    return "".join(outputs)


def break_dump(session: Session, service: Service) -> None:
    """With userns-remap, only the container's own users can create the lock."""
    session.note(f"the dump of {service.name} fails")
    task = next(task for task in session.world.observe().tasks if task.service == service.name)
    session.world.lab.hosts[task.host].docker("exec", task.container, "touch", DUMP_LOCK)


def papers_of(session: Session, service: Service) -> dict[str, str]:
    """The checksums of each paper, one for each task of a service that sees it."""
    checksums: dict[str, str] = {}
    for line in sorted(run_in(session, service, papers.listing(service)).splitlines()):
        checksum, path = line.split()
        checksums[path] = checksums.get(path, "") + checksum
    return checksums


def outlast_retention(session: Session, *, must_succeed: bool = True) -> list[Run]:
    """Make so many nightly backups that the rules alone would remove every earlier point, and at least two."""
    nightly = Request("backup_data", must_succeed=must_succeed)
    return [session.play(nightly) for dummy in range(max(2, session.repository.keep_last))]


def pass_time(session: Session) -> None:
    """Up to three nightly backups. The last one may be older than the last deployment."""
    back_up(session, anew=True)
    for dummy in range(session.rng.choice((0, 1, 1, 2))):
        ordinary_day(session)
        back_up(session, anew=True)
    if session.rng.random() < 0.5:
        ordinary_day(session)
