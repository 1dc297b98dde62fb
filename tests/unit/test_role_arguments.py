# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the collection says in two places has to be the same in both: roles and README files."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import INCLUDED_ROLES, spec_of
from ansible_collections.quorate.swarm.tests.unit.documented import parse_yaml

COLLECTION = Path(__file__).resolve().parents[2]
ROLES = sorted(path.name for path in (COLLECTION / "roles").iterdir() if path.is_dir())
#: Roles that other roles include. They have no playbook.
HELPER_ROLES = {"swarm"}
#: Names that are no options, such as the results that roles leave for the user.
PUBLISHED_NAMES = {
    "backup_result",
    "bring_nodes_back_problem",
    "copy_archive_result",
    "health_archives",
    "health_info",
    "health_result",
    "list_backups_result",
    "restore_files_result",
    "unlock_key_fingerprint",
    "verify_backup_result",
}
#: A setting alone is handed on as it is, and what takes it has options with a type.
HANDED_ON = re.compile(r"\{\{ lookup\('quorate.swarm.setting', '\w+'\) \}\}")


def load(*parts: str) -> Any:
    return parse_yaml(COLLECTION.joinpath(*parts).read_text(encoding="utf-8"))


def options_of(role: str) -> dict[str, Any]:
    """The options of a role, of all its entry points."""
    entry_points = load("roles", role, "meta", "argument_specs.yml")["argument_specs"].values()
    return {name: option for entry_point in entry_points for name, option in entry_point["options"].items()}


def code_of(role: str) -> str:
    """The tasks, variables and templates of a role, and the full names of the options that its planners read."""
    parts = ("tasks/*.yml", "handlers/*.yml", "vars/*.yml", "templates/*.j2")
    files = (path for part in parts for path in (COLLECTION / "roles" / role).glob(part))
    planners = planners_of(role)
    read = {f"{role}_{name}" for name in re.findall(r'(?:options\.|Options\)\.|options\[")(\w+)', planners)}
    read.update(re.findall(r"\bswarm_\w+", planners))
    if "intent" in planners:
        read.add(f"{role}_confirmed")  # without it, swarm_plan refuses to go on
    known = {*options_of(role), *options_of("swarm")}  # the type checker rejects any other option
    return "\n".join([*(path.read_text() for path in files), *sorted(read & known)])


@functools.cache
def planners_of(role: str) -> str:
    """The controller code that is named after a role or imports its options."""
    sources = {path: path.read_text() for path in (COLLECTION / "plugins/plugin_utils").rglob("*.py")}
    return "".join(
        text
        for path, text in sources.items()
        if f"/operations/{role}/" in str(path) or f"/swarm/{role}/" in str(path) or f".options.{role} import" in text
    )


@pytest.mark.parametrize("role", ROLES)
def test_variables_of_a_role_bear_its_name(role: str) -> None:
    others = [name for name in options_of(role) if not f"{name}_".startswith(f"{role}_")]
    assert others == (["unlock_key_escrow_vault_id"] if role == "swarm" else [])


@pytest.mark.parametrize("role", ROLES)
def test_secrets_are_marked(role: str) -> None:
    marked = {name for name, option in options_of(role).items() if option.get("no_log")}
    texts = {name for name, option in options_of(role).items() if option["type"] != "bool"}
    assert marked == {
        name for name in texts if re.search("_(key|token|password|(heartbeat|heartbeat_failure|notify)_url)s?$", name)
    }


@pytest.mark.parametrize("role", [role for role in ROLES if role != "swarm"])
def test_every_variable_is_used(role: str) -> None:
    tasks = code_of(role)
    assert [name for name in options_of(role) if not re.search(rf"\b{name}\b", tasks)] == []


@pytest.mark.parametrize("role", [role for role in ROLES if role != "swarm"])
def test_no_other_variable_is_used(role: str) -> None:
    tasks = code_of(role)
    used = set(re.findall(rf"(?<![\w.]){role}_[a-z0-9_]+", tasks)) - PUBLISHED_NAMES
    of_others = {name for other in ROLES if other.startswith(f"{role}_") for name in options_of(other)}
    playbook = COLLECTION / "playbooks" / f"{role}.yml"
    of_the_playbook = set(re.findall(rf"\b{role}_host\b", playbook.read_text())) if playbook.exists() else set()
    assert used - set(options_of(role)) - of_others - of_the_playbook == set()


def tasks_of(content: Any) -> Iterator[dict[str, Any]]:
    """All tasks in a file of tasks, those in blocks included."""
    for task in content:
        yield task
        for part in ("block", "rescue", "always"):
            yield from tasks_of(task.get(part, ()))


def expressions_of(content: Any, condition: bool = False) -> Iterator[str]:
    """The conditions in some tasks, and the expressions in their templates."""
    if isinstance(content, dict):
        for key, value in content.items():
            yield from expressions_of(value, condition=key in ("when", "that", "until", "changed_when", "failed_when"))
    elif isinstance(content, list):
        for value in content:
            yield from expressions_of(value, condition)
    elif condition:
        yield str(content)
    else:
        yield from (part.strip() for part in re.findall(r"\{[{%](.*?)[}%]\}", str(content), re.DOTALL))


@pytest.mark.parametrize("role", ROLES)
def test_yes_and_no_count_as_they_are_meant(role: str) -> None:
    """The command line gives text (-e NAME=false). For Jinja all text is true, and as a condition Ansible refuses it."""
    flags = "|".join(name for name, option in options_of(role).items() if option["type"] == "bool")
    unclear = [
        expression
        for path in sorted((COLLECTION / "roles" / role / "tasks").glob("*.yml"))
        for expression in expressions_of(parse_yaml(HANDED_ON.sub("", path.read_text(encoding="utf-8"))))
        if flags and re.search(rf"\b({flags})\b(?!('\))? \| bool\b)", expression)
    ]
    assert unclear == []


@pytest.mark.parametrize("role", sorted(set(ROLES) - HELPER_ROLES))
def test_every_role_has_a_playbook_that_runs_it(role: str) -> None:
    (play,) = load("playbooks", f"{role}.yml")
    (block,) = play["tasks"]
    (task,) = block["block"]
    assert [ending["name"] for ending in block["always"]] == ["Print the verdict"]
    assert task["ansible.builtin.import_role"] == {"name": f"quorate.swarm.{role}", "rolespec_validate": False}
    first = load("roles", role, "tasks", "main.yml")[0]
    first = first["block"][0] if "block" in first else first  # the block of the heartbeat
    assert first["ansible.builtin.import_tasks"] == "../../swarm/tasks/enter.yml"


def task_files_of(role: str) -> list[Any]:
    return [parse_yaml(path.read_text()) for path in (COLLECTION / "roles" / role / "tasks").rglob("*.yml")]


@pytest.mark.parametrize("role", sorted(set(ROLES) - HELPER_ROLES | {"swarm"}))
def test_tasks_read_settings_through_the_lookup(role: str) -> None:
    """The variable itself may be empty, or our default where a wrapper role has another."""
    settings = {*options_of(role), *options_of("swarm")}
    code = " ".join(re.sub(r"'[^']*'", "", expression) for expression in expressions_of(task_files_of(role)))
    assert settings.intersection(re.findall(r"(?<![\w.])\w+", code)) == set()


@pytest.mark.parametrize("role", ROLES)
def test_tasks_define_only_private_or_published_variables(role: str) -> None:
    """Any other would hide a user's variable that a setting refers to. ansible-lint checks loop_var."""
    defined = set()
    for content in task_files_of(role):
        for task in tasks_of(content):
            defined.update(task.get("vars", ()), task.get("ansible.builtin.set_fact", ()))
            defined.update(filter(None, [task.get("register"), task.get("loop_control", {}).get("index_var")]))
    public = {name for name in defined - PUBLISHED_NAMES if not name.startswith(("__", "ansible_"))}
    assert {name for name in public if not spec_of(name)} == set()


def test_loops_are_in_roles_only() -> None:
    """ansible-lint does not check the loop variables of playbooks."""
    playbooks = (COLLECTION / "playbooks").rglob("*.yml")
    assert [path.name for path in playbooks if re.search(r"(?m)^ +(loop|with_\w+):", path.read_text())] == []


def included_by(role: str) -> set[str]:
    direct = set(re.findall(r"name: quorate\.swarm\.(\w+)", code_of(role))) - HELPER_ROLES
    return direct.union(*map(included_by, direct))


@pytest.mark.parametrize("role", sorted(set(ROLES) - HELPER_ROLES))
def test_a_wrapper_can_set_the_options_of_every_included_role(role: str) -> None:
    assert set(INCLUDED_ROLES.get(role, ())) == included_by(role)


def stats_of(role: str) -> list[dict[str, Any]]:
    """The tasks of a role that hand something over to what runs next."""

    def tasks(entries: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
        for entry in entries:
            yield entry
            for part in ("block", "rescue", "always"):
                yield from tasks(entry.get(part, []))

    files = (COLLECTION / "roles" / role / "tasks").glob("*.yml")
    found = [task for path in files for task in tasks(parse_yaml(path.read_text()) or [])]
    return [task["ansible.builtin.set_stats"] for task in found if "ansible.builtin.set_stats" in task]


@pytest.mark.parametrize("role", ROLES)
def test_what_is_handed_over_has_one_name_that_no_role_reads(role: str) -> None:
    """A workflow makes it a variable of all later jobs that wins over every fact of that name."""
    for stats in stats_of(role):
        assert stats["aggregate"] is False
        assert list(stats["data"]) == [f"quorate_{role}"]
        assert "key" not in str(stats["data"]).replace(role, "")
        assert f"`quorate_{role}`" in (COLLECTION / "roles" / role / "README.md").read_text(encoding="utf-8")
    assert re.findall(r"(?<![\w.])quorate_\w+", code_of(role)) == [f"quorate_{role}"] * len(stats_of(role))


def plans_with_stats() -> set[str]:
    """The roles whose plan hands something over."""
    plans = (COLLECTION / "plugins/plugin_utils/operations").glob("*/*.py")
    return {path.parent.name for path in plans if re.search(r"\bstats ?=", path.read_text(encoding="utf-8"))}


@pytest.mark.parametrize("role", sorted(plans_with_stats()))
def test_what_a_plan_hands_over_is_documented_and_the_run_fails_afterwards(role: str) -> None:
    """Ansible drops the statistics of a task that fails."""
    assert f"`quorate_{role}`" in (COLLECTION / "roles" / role / "README.md").read_text(encoding="utf-8")
    plan = (COLLECTION / f"plugins/plugin_utils/operations/{role}/planner.py").read_text(encoding="utf-8")
    files = [parse_yaml(path.read_text(encoding="utf-8")) for path in (COLLECTION / "roles").glob("*/tasks/*.yml")]
    blocks = [task["block"] for tasks in files for task in tasks_of(tasks) if "block" in task]
    reports = [
        tasks[number + 1 :]
        for tasks in files + blocks
        for number, task in enumerate(tasks)
        if task.get("quorate.swarm.swarm_plan", {}).items() >= {("operation", role), ("phase", "report")}
    ]
    fails = [any("ansible.builtin.fail" in task for task in tasks) for tasks in reports]
    assert fails == [True] * ("def report(" in plan)


def test_the_operations_of_a_workflow_hand_something_over() -> None:
    handing = {role for role in ROLES if stats_of(role)} | plans_with_stats()
    assert handing >= {"backup", "health", "recover_quorum", "report", "restore", "rotate_unlock_key", "verify_backup"}


@pytest.mark.parametrize("role", ROLES)
def test_a_throttle_is_not_defeated_by_run_once(role):
    """Ansible ignores the throttle for the first host if run_once is a template, whatever its value."""
    tasks = [task for content in task_files_of(role) for task in tasks_of(content)]
    assert [task["name"] for task in tasks if "throttle" in task and isinstance(task.get("run_once"), str)] == []
