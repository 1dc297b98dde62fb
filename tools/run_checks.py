# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the checks of the collection, one line a step, and counts what passed and what failed.

Usage: .venv/bin/python tools/run_checks.py [STEP...] [-- PYTEST_ARGUMENT...]

Without a STEP all of them run but "long" and "long-alone". "lint" stands for the steps that only read the files. With arguments behind
"--", pytest runs with them on real hosts, and nothing else. The exit status is 0 when nothing failed.

Steps do not depend on each other. The scenarios mostly wait for their hosts, so the other steps run beside them, with
what the processors have left.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

import environments
import yaml
from environments import CORES, available_cores, core_environment, search_path
from links import make_links_absolute
from stage import COLLECTIONS, COPY, ROOT, stage

BUILD = ROOT / "build"
#: The home directory of the tools: their caches stay in the tree, and the configuration of the user out of the result.
HOME = BUILD / "home"
VENV_BIN = Path(sys.executable).parent

#: All that an installed collection may rely on; the inclusion rules of the Ansible community demand it.
RUNTIME_DIRECTORIES = ("meta", "playbooks", "plugins", "roles")
#: Development code that is not part of the built collection. ruff checks it; ansible-test has other rules.
DEVELOPMENT_DIRECTORIES = (
    "tools",
    "tests/faults",
    "tests/interface",
    "tests/kernel",
    "tests/lab",
    "tests/plans",
    "tests/playbooks",
    "tests/scenarios",
    "tests/soak",
    "benchmarks",
    "docs/site",
)

#: The directories with tests on real hosts.
REAL_HOSTS = ("tests/lab", "tests/scenarios")
#: Test files there that run at the same time. They mostly wait, for elections, tasks and time-outs.
TOGETHER = (f"--numprocesses={1 + (os.cpu_count() or 1)}", "--dist=loadfile", "--no-loadscope-reorder")

#: What pip and ansible-test say while they install the tools of a test; it would bury the findings.
INSTALLATION = re.compile(
    r"( |Collecting |Processing |Installing |Successfully |Looking in |Using cached |Requirement already |Running sanity "
    r"|WARNING: (Skipping sanity|Location|Reviewing|Using locale))"
)


@dataclass(frozen=True)
class Outcome:
    """What a step did: numbers of checks or test cases, and the output to show when one failed."""

    passed: int = 1
    failed: int = 0
    skipped: int = 0
    output: str = ""


class StepFailed(Exception):
    """A step did not pass; the text is its output."""


def tool_environment() -> dict[str, str]:
    """Return the environment for the tools: the same on every machine, whatever is set up for the user."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHON"))}
    environment.update(
        ANSIBLE_COLLECTIONS_PATH=str(COLLECTIONS),
        ANSIBLE_NOCOLOR="1",
        LC_ALL="C.UTF-8",
        NO_COLOR="1",
        PATH=f"{VENV_BIN}{os.pathsep}{search_path()}",
        PYTHONUNBUFFERED="1",
    )
    return environment


def prepare_home() -> None:
    """Create the home directory of the tools, with the user's pip configuration and cache in it."""
    HOME.mkdir(parents=True, exist_ok=True)
    for name in (".cache", ".config", ".pip"):
        link = HOME / name
        if not link.is_symlink() and (Path.home() / name).is_dir():
            link.symlink_to(Path.home() / name)


def provide_pip_bootstrap(environment: Path = VENV_BIN.parent) -> None:
    """Put a stand-in for the script get-pip.py where the ansible-test of a virtual environment looks before it downloads it.

    ansible-test fetches that script from a server of its own, by the version of pip it wants. The stand-in installs the
    same version from the package index, with the pip of .venv.
    """
    (requirements,) = environment.glob("lib/python*/site-packages/ansible_test/_internal/python_requirements.py")
    cache = HOME / ".ansible" / "test" / "cache"
    cache.mkdir(parents=True, exist_ok=True)
    for version in re.findall(r"\bpip='([0-9.]+)'", requirements.read_text()):
        (cache / f"get_pip_{version.replace('.', '_')}.py").write_text(
            "import subprocess, sys, sysconfig\n"
            "wanted = [word for word in sys.argv[1:] if word not in ('--no-setuptools', '--no-wheel')]\n"
            "install = ['install', '--no-compile', '--target', sysconfig.get_path('purelib')]\n"
            f"sys.exit(subprocess.call({list(environments.PIP)} + install + wanted))\n"
        )


def run(*command: str | Path, cwd: Path = ROOT, environment: Mapping[str, str] | None = None) -> str:
    """Run a command and return what it printed. Raises StepFailed with that when its exit status is not 0.

    It leaves the processors to the scenarios, whose hosts would lose their quorum without them.
    """
    # Not a pipe: a process that outlives the command would keep it open, and this one waiting.
    with tempfile.TemporaryFile() as printed:
        done = subprocess.run(
            ["nice", *map(str, command)],
            cwd=cwd,
            env={**tool_environment(), "HOME": str(HOME), **(environment or {})},
            stdin=subprocess.DEVNULL,
            stdout=printed,
            stderr=subprocess.STDOUT,
            check=False,
        )
        printed.seek(0)
        output = printed.read().decode(errors="replace")
    if done.returncode != 0:
        raise StepFailed(f"{output}{Path(command[0]).name}: exit status {done.returncode}\n")
    return output


def count_cases(reports: Iterable[Path]) -> Outcome:
    """Return the numbers of test cases in pytest's JUnit reports."""
    passed = failed = skipped = 0
    for report in reports:
        for suite in ElementTree.parse(report).getroot().iter("testsuite"):
            bad = int(suite.get("failures", 0)) + int(suite.get("errors", 0))
            left_out = int(suite.get("skipped", 0))
            failed += bad
            skipped += left_out
            passed += int(suite.get("tests", 0)) - bad - left_out
    return Outcome(passed=passed, failed=failed, skipped=skipped)


def checked(outcome: Outcome, *, status: int, output: str) -> Outcome:
    """Return the outcome of a run of pytest: one without any test case, or that broke down, counts as a failure."""
    broken = (status != 0 or outcome.passed == 0) and outcome.failed == 0
    return Outcome(
        passed=outcome.passed, failed=outcome.failed + broken, skipped=outcome.skipped, output=output if status else ""
    )


# The steps


def ruff() -> Outcome:
    """Style and likely mistakes in all Python code."""
    run("ruff", "check", "--quiet", ".")
    return Outcome()


def ruff_format() -> Outcome:
    """Layout of all Python code."""
    run("ruff", "format", "--check", "--quiet", ".")
    return Outcome()


def mypy() -> Outcome:
    """Types of the plugins, under the name they have when installed."""
    try:
        run("mypy", COPY / "plugins")
    except StepFailed as failed:
        raise StepFailed(str(failed).replace(f"{COPY.relative_to(ROOT)}/", "")) from failed
    return Outcome()


def layers() -> Outcome:
    """Imports point down the layers that pyproject.toml lists."""
    run("lint-imports", "--no-cache", environment={"PYTHONPATH": str(BUILD)})
    return Outcome()


def yamllint() -> Outcome:
    """All YAML files."""
    run("yamllint", "--strict", ".")
    return Outcome()


def ansible_lint() -> Outcome:
    """Roles, playbooks and metadata, by the profile that certified content has to pass."""
    run("ansible-lint", "--offline", "--profile", "production", "--strict", "--nocolor", "-q", cwd=COPY)
    return Outcome()


def generated() -> Outcome:
    """What is written from the specifications of the roles: their defaults, and the tables of their README files."""
    run(sys.executable, "tools/generate.py", "--check")
    return Outcome()


def workflows() -> Outcome:
    """What GitHub runs: known keys, and no way for a pull request to do more than it may."""
    schema = ("check-jsonschema", "--builtin-schema")
    run(*schema, "vendor.github-workflows", *(ROOT / ".github/workflows").iterdir())
    run(*schema, "vendor.renovate", ROOT / ".github/renovate.json")
    run("zizmor", "--quiet", "--offline", ".github")
    jobs = yaml.safe_load((ROOT / ".github/workflows/test.yml").read_text())["jobs"]
    if jobs["core"]["strategy"]["matrix"]["core"] != list(CORES):
        raise StepFailed(f".github/workflows/test.yml: the job core has to run with ansible-core {', '.join(CORES)}.\n")
    return Outcome()


def changelog() -> Outcome:
    """The changelog fragments."""
    run("antsibull-changelog", "lint", cwd=COPY)
    return Outcome()


def documentation() -> Outcome:
    """The documentation inside the plugins and roles: markup, links, options."""
    run("antsibull-docs", "lint-collection-docs", "--plugin-docs", "--skip-rstcheck", ".", cwd=COPY)
    return Outcome()


def sanity(environment: Path = VENV_BIN.parent, copy: Path = COPY) -> Outcome:
    """ansible-test sanity: the rules for collections, on the oldest and the newest Python, and for the matrix on all."""
    provide_pip_bootstrap(environment)
    exclude = [word for name in DEVELOPMENT_DIRECTORIES if (copy / name).is_dir() for word in ("--exclude", f"{name}/")]
    # Programs, whose first line sanity does not want where no module is.
    programs = (path.relative_to(copy) for path in copy.glob("docs/examples/**/*.py"))
    exclude += [f"--exclude={program}" for program in programs]
    # ansible-core 2.22.0 has pylint with a package from GitHub.
    needed = environment.glob("lib/python*/site-packages/ansible_test/_data/requirements/sanity.*.txt")
    skip = [f"--skip-test={path.name.split('.')[1]}" for path in needed if "@ https:" in path.read_text()]
    ends = (environments.PYTHONS["python-3.8"], CORES[available_cores()[-1]]) if copy == COPY else ()
    pythons = [f"--target-python={python}" for python in ends]
    try:
        run(environment / "bin/ansible-test", "sanity", "--color", "no", *exclude, *skip, *pythons, cwd=copy)
    except StepFailed as failed:
        lines = str(failed).splitlines(keepends=True)
        raise StepFailed("".join(line for line in lines if not INSTALLATION.match(line))) from failed
    return Outcome()


def units(core: str = "") -> Outcome:
    """The unit tests with an ansible-core, or with the newest, and those of what runs on managed nodes on their oldest Python."""
    runs = {core_environment(core or available_cores()[-1]): ["tests/unit"]}
    if not core:
        of_modules = ["tests/unit/plugins/modules", "tests/unit/plugins/module_utils"]
        runs[environments.environment("python-3.8")] = of_modules
    reports, output = [], ""
    for place, tests in runs.items():
        reports.append(BUILD / f"units-{place.name}.xml")
        reports[-1].unlink(missing_ok=True)
        pytest = (place / "bin/python", "-m", "pytest", "-q", "-p", "no:cacheprovider", "--numprocesses=2")
        arguments = ("--dist=loadfile", f"--junitxml={reports[-1]}", *tests)
        try:
            run(*pytest, *arguments, cwd=COPY, environment={"PYTHONPATH": str(BUILD)})
        except StepFailed as failed:
            output += f"{place.name}:\n{failed}"
    return checked(count_cases(filter(Path.exists, reports)), status=bool(output), output=output)


def playbooks(core: str = "") -> Outcome:
    """Every playbook on simulated swarms, all tests with an ansible-core, or those that "make test" has with two.

    They are the oldest and the newest that this machine has a Python for.
    """
    cores = [core] if core else sorted({available_cores()[0], available_cores()[-1]})
    path = os.pathsep.join(str(ROOT / name) for name in ("build", "tools", "tests", "tests/playbooks"))
    command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--numprocesses=2", "tests/playbooks"]
    marks = [""] if core else ["not thorough", "not thorough and not trap"]
    reports, output = [BUILD / f"playbooks-{core}.xml" for core in cores], ""
    for core, mark, report in zip(cores, marks, reports):  # noqa: B905 -- there may be one core alone
        report.unlink(missing_ok=True)
        try:
            run(*command, f"--junitxml={report}", "-m", mark, environment={"PYTHONPATH": path, "QUORATE_CORE": core})
        except StepFailed as failed:
            output += f"ansible-core {core}:\n{failed}"
    return checked(count_cases(filter(Path.exists, reports)), status=bool(output), output=output)


def plans() -> Outcome:
    """Every operation on simulated swarms, with trouble at each of its steps."""
    report = BUILD / "plans.xml"
    report.unlink(missing_ok=True)
    path = os.pathsep.join(str(ROOT / name) for name in ("build", "tools", "tests", "tests/playbooks"))
    python = core_environment(available_cores()[-1]) / "bin/python"
    command = (python, "-m", "pytest", "-q", "-p", "no:cacheprovider", "--numprocesses=2", f"--junitxml={report}")
    run(*command, "tests/plans", environment={"PYTHONPATH": path})
    return count_cases([report])


def interface() -> Outcome:
    """The public interface, compared with the records of the released commits."""
    report = BUILD / "interface.xml"
    run(sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", f"--junitxml={report}", "tests/interface")
    return count_cases([report])


def package() -> Outcome:
    """Build the collection, install it, and use it with nothing but its runtime directories."""
    target = BUILD / "package"
    shutil.rmtree(target, ignore_errors=True)
    tarball = build(target)
    # Found in its search path already, the collection would not be installed again.
    environment = {"ANSIBLE_COLLECTIONS_PATH": str(target / "installed")}
    install = ("ansible-galaxy", "collection", "install", "--offline", "-p", target / "installed")
    run(*install, tarball, environment=environment)
    name = Path("ansible_collections/quorate/swarm")
    if "/blob/main/docs/symptoms.md" not in (target / "installed" / name / "README.md").read_text():
        raise StepFailed("The packaged README has no absolute link to docs/symptoms.md, so Galaxy cannot follow it.\n")
    for directory in RUNTIME_DIRECTORIES:
        if (target / "installed" / name / directory).is_dir():
            shutil.copytree(target / "installed" / name / directory, target / "bare" / name / directory)
    bare = target / "bare" / name
    environment = {"ANSIBLE_COLLECTIONS_PATH": str(target / "bare"), "PYTHONWARNINGS": "ignore"}
    modules = [f"quorate.swarm.{path.stem}" for path in bare.glob("plugins/modules/*.py")]
    described = json.loads(run("ansible-doc", "--json", *modules, cwd=target, environment=environment)).values()
    connecting = sorted(entry["doc"]["module"] for entry in described if "docker_host" in entry["doc"]["options"])
    group = yaml.safe_load((bare / "meta/runtime.yml").read_text())["action_groups"]["swarm"]
    # The restic modules were released as members, although they connect to no engine.
    if [member for member in group if not member.startswith("swarm_restic_")] != connecting:
        raise StepFailed(
            f"meta/runtime.yml: the action group swarm is there for the connection options. It has {group}, but the "
            f"modules that take these options are {connecting}. Make them equal.\n"
        )
    for program, pattern in (
        ("ansible-doc --type=role", "roles/*"),
        ("ansible-playbook --syntax-check", "playbooks/*.yml"),
    ):
        names = [f"quorate.swarm.{path.stem}" for path in bare.glob(pattern)]
        run(*program.split(), *names, cwd=target, environment=environment)
    execution_environment(target)
    return Outcome()


def execution_environment(target: Path) -> None:
    """See that an execution environment gets what the installed collection needs, and that the example makes a context."""
    told = yaml.safe_load(run("ansible-builder", "introspect", "--sanitize", target / "installed"))
    for kind, name in (("python", "ee-requirements.txt"), ("system", "ee-bindep.txt")):
        wanted = [line for line in (COPY / "meta" / name).read_text().splitlines() if not line.startswith("#")]
        found = [re.sub(r"\s+#.*", "", line) for line in told[kind]]
        if sorted(found) != sorted(wanted):
            raise StepFailed(f"ansible-builder introspect: {kind} is {found}, but meta/{name} has {wanted}.\n")
    context = target / "context"
    example = COPY / "docs/examples/awx"
    run("ansible-builder", "create", "--file", "execution-environment.yml", "--context", context, cwd=example)
    if "quorate.swarm" not in (context / "_build/requirements.yml").read_text():
        raise StepFailed(f"ansible-builder create: {context} does not install the collection.\n")


def build(directory: Path) -> Path:
    """Build the collection from the copy into the directory and return the tarball."""
    galaxy = yaml.safe_load((COPY / "galaxy.yml").read_text())
    with tempfile.TemporaryDirectory() as temporary:
        source = Path(temporary, "swarm")
        shutil.copytree(COPY, source, ignore=shutil.ignore_patterns("__pycache__", ".ansible", "output"))
        make_links_absolute(source, galaxy["repository"])
        run("ansible-galaxy", "collection", "build", "--force", "--output-path", directory, source)
    return directory / f"quorate-swarm-{galaxy['version']}.tar.gz"


def docs() -> Outcome:
    """Build the documentation site: the pages of the tree, and the reference from modules, plugins and role options."""
    place = BUILD / "docs"
    source, reference, site = place / "source", place / "source/reference", place / "html"
    shutil.rmtree(source, ignore_errors=True)
    for pattern in ("docs/**/*", "roles/*/README.md", "benchmarks/results.md", "CONTRIBUTING.md", "galaxy.yml"):
        for path in COPY.glob(pattern):
            if path.is_file():
                copy = source / path.relative_to(COPY)
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(path, copy)
    for name, page in (("conf.py", "conf.py"), ("index.md", "index.md"), ("roles.md", "roles/index.md")):
        shutil.move(source / "docs/site" / name, source / page)
    reference.mkdir(mode=0o755)
    generate = ("antsibull-docs", "collection", "--use-current", "--squash-hierarchy", "--fail-on-error")
    run(*generate, "--dest-dir", reference, "quorate.swarm", cwd=COPY)
    run("sphinx-build", "-q", "-W", "--keep-going", "-d", place / "doctrees", source, site)
    print(f"The site is {site.relative_to(ROOT)}/index.html")
    return Outcome()


def scenarios(arguments: Sequence[str] = ()) -> Outcome:
    """The essential tests on real hosts, several files at the same time. Their progress goes to the terminal as it happens."""
    return pytest_run("scenarios", arguments or [*TOGETHER, "-m", "essential and not alone", *REAL_HOSTS])


def alone() -> Outcome:
    """Those of them that measure time, with nothing beside them."""
    return pytest_run("alone", ["-m", "essential and alone", *REAL_HOSTS])


def long_scenarios() -> Outcome:
    """All other tests on real hosts, which take hours."""
    arguments = [*TOGETHER, "-m", "not essential and not alone and not matrix", *REAL_HOSTS]
    return pytest_run("long", arguments, environment={"QUORATE_REUSE_MODULES": "1"})


def long_alone() -> Outcome:
    """Those of them that measure time."""
    return pytest_run("long-alone", ["-m", "alone and not essential and not matrix", *REAL_HOSTS])


def pytest_run(name: str, arguments: Sequence[str], environment: Mapping[str, str] | None = None) -> Outcome:
    """Run pytest on real hosts, with a report of this name."""
    report = BUILD / f"{name}.xml"
    report.unlink(missing_ok=True)
    command = [sys.executable, "-m", "pytest", "-v", "-p", "no:cacheprovider", f"--junitxml={report}", *arguments]
    status = as_root(*command, environment=environment)
    outcome = count_cases([report] if report.exists() else [])
    return checked(outcome, status=status, output=f"pytest: exit status {status}, see above\n")


def as_root(*command: str | Path, environment: Mapping[str, str] | None = None) -> int:
    """Run a command as root, what it says on the terminal, and return its exit status."""
    settings = {"PYTHONDONTWRITEBYTECODE": "1", "PYTHONUNBUFFERED": "1", **(environment or {})}
    variables = {**tool_environment(), **settings}
    words = [str(word) for word in command]
    if os.geteuid() != 0:
        if not shutil.which("sudo"):
            raise StepFailed("The tests on real hosts need root, and sudo is not installed. Run them as root.\n")
        kept = (*settings, "PATH", "LC_ALL", "ANSIBLE_COLLECTIONS_PATH")
        words = ["sudo", "env", *(f"{name}={variables[name]}" for name in kept), *words]
    return subprocess.run(words, cwd=ROOT, env=variables, check=False).returncode


Steps = Mapping[str, Callable[[], Outcome]]
LINT: Steps = {
    "ruff": ruff,
    "ruff-format": ruff_format,
    "yamllint": yamllint,
    "generated": generated,
    "workflows": workflows,
    "changelog": changelog,
    "layers": layers,
    "mypy": mypy,
    "documentation": documentation,
    "ansible-lint": ansible_lint,
}
#: One after the other, because both write to one place.
ANSIBLE_TEST: Steps = {"sanity": sanity, "units": units}
#: These lanes run at the same time, each one step after the other.
LANES: tuple[Steps, ...] = (
    {"scenarios": scenarios},
    ANSIBLE_TEST,
    {**LINT, "interface": interface, "package": package, "docs": docs, "plans": plans, "playbooks": playbooks},
)
#: These follow, with nothing beside them.
AFTERWARDS: Steps = {"alone": alone, "long": long_scenarios, "long-alone": long_alone}
#: Steps that only run when they are named.
LONG = {"long", "long-alone"}
STEPS: Steps = {**{name: action for lane in LANES for name, action in lane.items()}, **AFTERWARDS}


class Report:
    """Runs steps, prints a line for each, and keeps the sums."""

    def __init__(self) -> None:
        self.passed = 0
        self.failed = 0
        self.failed_steps: list[str] = []
        self._lock = threading.Lock()

    def step(self, name: str, action: Callable[[], Outcome]) -> None:
        """Run one step; whatever goes wrong in it is its failure and no other step's."""
        start = time.monotonic()
        try:
            outcome = action()
        except StepFailed as failed:
            outcome = Outcome(passed=0, failed=1, output=str(failed))
        except Exception as error:  # a defect of this script must not hide the other steps
            outcome = Outcome(passed=0, failed=1, output=f"{type(error).__name__}: {error}\n")
        seconds = time.monotonic() - start
        numbers = [f"{outcome.passed} passed"] if outcome.passed + outcome.failed > 1 else []
        numbers += [
            f"{count} {word}" for count, word in ((outcome.failed, "failed"), (outcome.skipped, "skipped")) if count
        ]
        verdict = "FAILED" if outcome.failed else "ok"
        line = f"{verdict:<7} {name:<14} {seconds:7.1f} s  {', '.join(numbers)}".rstrip()
        with self._lock:
            self.passed += outcome.passed
            self.failed += outcome.failed
            print(line, flush=True)
            if outcome.failed:
                self.failed_steps.append(name)
            if outcome.failed and outcome.output:
                print(outcome.output.rstrip("\n"), flush=True)

    def lane(self, steps: Mapping[str, Callable[[], Outcome]]) -> None:
        """Run the steps one after the other."""
        for name, action in steps.items():
            self.step(name, action)


def main() -> int:
    """Run what the command line asks for and return the exit status."""
    words = sys.argv[1:]
    cut = words.index("--") if "--" in words else len(words)
    arguments = words[cut + 1 :]
    parser = argparse.ArgumentParser(description="Run the checks of the collection.")
    parser.add_argument("steps", nargs="*", metavar="STEP", help=", ".join(["lint", *STEPS, "build"]))
    named = set(parser.parse_args(words[:cut]).steps)
    unknown = named - {"lint", *STEPS, "build"}
    if unknown:
        parser.error(f"unknown step {', '.join(sorted(unknown))}")

    prepare_home()
    stage()
    if named == {"build"}:
        print(build(BUILD).relative_to(ROOT))
        return 0

    wanted = (named or set(STEPS) - LONG) | (set(LINT) if "lint" in named else set())
    report = Report()
    if arguments:
        report.step("scenarios", lambda: scenarios(arguments))
        wanted = set()
    with ThreadPoolExecutor(max_workers=len(LANES)) as pool:
        for lane in LANES:
            pool.submit(report.lane, {name: action for name, action in lane.items() if name in wanted})
    report.lane({name: action for name, action in AFTERWARDS.items() if name in wanted})
    if report.failed_steps:
        print(f"Failed steps: {', '.join(report.failed_steps)}")
    print(f"{report.passed} passed, {report.failed} failed")
    return 1 if report.failed else 0


if __name__ == "__main__":
    sys.exit(main())
