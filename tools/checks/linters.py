# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks that only read the files, and ansible-test sanity."""

from __future__ import annotations

import re
import shutil
import sys

import yaml
from environments import NODE_PYTHON, PIP, PYTHON, search_path
from long_tests import SHARDS
from stage import COPY, ROOT

from checks.running import BUILD, HOME, VENV_BIN, Outcome, StepFailed, run

ANSIBLE_TEST = VENV_BIN.parent / f"lib/python{PYTHON}/site-packages/ansible_test"
NODE_CODE = ("plugins/modules/", "plugins/module_utils/")
UTILITIES = ("plugins/module_utils/", "plugins/plugin_utils/")
NO_NODE_PYTHON = Outcome(skipped=1, skip_reasons={f"Python {NODE_PYTHON} is not installed": 1})
MANUAL = ("docs/**/*.md", "roles/*/README.md")
MANUAL_WORDS = 62_000
#: What pip and ansible-test say while they install the tools of a test; it would bury the findings.
INSTALLATION = re.compile(
    r"( |Collecting |Processing |Installing |Successfully |Looking in |Using cached |Requirement already |Running sanity "
    r"|WARNING: (Skipping sanity|Location|Reviewing|Using locale))"
)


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
    """What is written from the specifications of the roles, and from the results of the benchmarks."""
    run(sys.executable, "tools/generate.py", "--check")
    run(sys.executable, "benchmarks/page.py", "--check")
    return Outcome()


def workflows() -> Outcome:
    """What GitHub runs: known keys, and no way for a pull request to do more than it may."""
    schema = ("check-jsonschema", "--builtin-schema")
    run(*schema, "vendor.github-workflows", *(ROOT / ".github/workflows").iterdir())
    run(*schema, "vendor.renovate", ROOT / ".github/renovate.json")
    run("zizmor", "--quiet", "--offline", ".github")
    jobs = yaml.safe_load((ROOT / ".github/workflows/long.yml").read_text())["jobs"]
    if jobs["shard"]["strategy"]["matrix"]["shard"] != list(SHARDS):
        raise StepFailed(f".github/workflows/long.yml: the job shard has to run {', '.join(SHARDS)}.\n")
    return Outcome()


def changelog() -> Outcome:
    """The changelog fragments."""
    run("antsibull-changelog", "lint", cwd=COPY)
    return Outcome()


def documentation() -> Outcome:
    """The length of the manual, and the documentation inside the plugins and roles: markup, links, options."""
    pages = (page for pattern in MANUAL for page in ROOT.glob(pattern))
    words = sum(len(page.read_text(encoding="utf-8").split()) for page in pages)
    if words > MANUAL_WORDS:
        raise StepFailed(f"docs/ and the role READMEs have {words:,} words. The limit is {MANUAL_WORDS:,}.\n")
    run("antsibull-docs", "lint-collection-docs", "--plugin-docs", "--skip-rstcheck", ".", cwd=COPY)
    return Outcome()


def sanity() -> Outcome:
    """ansible-test sanity: the rules for collections, on the Python of the controller and on the oldest of a node.

    The test "import" loads each plugin with all that it uses, but not each utility by itself.
    """
    # ansible-core 2.22 has pylint with a package from GitHub.
    needed = ANSIBLE_TEST.glob("_data/requirements/sanity.*.txt")
    skip = [f"--skip-test={path.name.split('.')[1]}" for path in needed if "@ https:" in path.read_text()]
    plugins_only = [f"--exclude={path}" for path in UTILITIES]
    _ansible_test_sanity(PYTHON, *skip, "--skip-test=import")
    _ansible_test_sanity(PYTHON, "--test=import", *plugins_only)
    if not shutil.which(f"python{NODE_PYTHON}", path=search_path()):
        return NO_NODE_PYTHON
    _ansible_test_sanity(NODE_PYTHON, "--test=compile", *NODE_CODE)
    _ansible_test_sanity(NODE_PYTHON, "--test=import", "plugins/modules/")
    return Outcome()


def utility_imports() -> Outcome:
    """The sanity test "import" for each utility by itself. It compiles all that a file uses anew, so it is slow."""
    _ansible_test_sanity(PYTHON, "--test=import", *UTILITIES)
    if not shutil.which(f"python{NODE_PYTHON}", path=search_path()):
        return NO_NODE_PYTHON
    _ansible_test_sanity(NODE_PYTHON, "--test=import", "plugins/module_utils/")
    return Outcome()


def _ansible_test_sanity(python: str, *arguments: str) -> None:
    """Run ansible-test sanity. Raises StepFailed with its findings."""
    provide_pip_bootstrap()
    try:
        run("ansible-test", "sanity", "--color=no", f"--python={python}", *arguments, cwd=COPY)
    except StepFailed as failed:
        lines = str(failed).splitlines(keepends=True)
        raise StepFailed("".join(line for line in lines if not INSTALLATION.match(line))) from failed


def provide_pip_bootstrap() -> None:
    """Put a stand-in for the script get-pip.py where ansible-test looks before it downloads it.

    ansible-test fetches that script from a server of its own, by the version of pip it wants. The stand-in installs the
    same version from the package index, with the pip of .venv.
    """
    requirements = ANSIBLE_TEST / "_internal/python_requirements.py"
    cache = HOME / ".ansible" / "test" / "cache"
    cache.mkdir(parents=True, exist_ok=True)
    for version in re.findall(r"\bpip='([0-9.]+)'", requirements.read_text()):
        (cache / f"get_pip_{version.replace('.', '_')}.py").write_text(
            "import subprocess, sys, sysconfig\n"
            "wanted = [word for word in sys.argv[1:] if word not in ('--no-setuptools', '--no-wheel')]\n"
            "install = ['install', '--no-compile', '--target', sysconfig.get_path('purelib')]\n"
            f"sys.exit(subprocess.call({list(PIP)} + install + wanted))\n"
        )
