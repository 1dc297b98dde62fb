# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds and checks what users get: the tarball and the documentation site."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path

import yaml
from stage import COPY, ROOT

from checks.running import BUILD, Outcome, StepFailed, run

#: All that an installed collection may rely on; the inclusion rules of the Ansible community demand it.
RUNTIME_DIRECTORIES = ("meta", "playbooks", "plugins", "roles")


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
    for directory in RUNTIME_DIRECTORIES:
        if (target / "installed" / name / directory).is_dir():
            shutil.copytree(target / "installed" / name / directory, target / "bare" / name / directory)
    bare = target / "bare" / name
    environment = {"ANSIBLE_COLLECTIONS_PATH": str(target / "bare"), "PYTHONWARNINGS": "ignore"}
    modules = [f"quorate.swarm.{path.stem}" for path in bare.glob("plugins/modules/*.py")]
    described = json.loads(run("ansible-doc", "--json", *modules, cwd=target, environment=environment)).values()
    connecting = sorted(
        entry["doc"]["module"] for entry in described if "docker_host" in entry["doc"].get("options", ())
    )
    group = yaml.safe_load((bare / "meta/runtime.yml").read_text())["action_groups"]["swarm"]
    if group != connecting:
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
    project, context = target / "awx", target / "context"
    shutil.copytree(COPY / "docs/examples/awx", project)
    shutil.copytree(target / "installed", project / "collections")
    run("ansible-builder", "create", "--file", "execution-environment.yml", "--context", context, cwd=project)
    # What the first stage of the image does.
    install = ("ansible-galaxy", "collection", "install", "--offline", "-r", "requirements.yml")
    run(*install, cwd=context / "_build", environment={"ANSIBLE_COLLECTIONS_PATH": str(target / "image")})
    if not (target / "image/ansible_collections/quorate/swarm/playbooks/backup.yml").is_file():
        raise StepFailed(f"ansible-builder create: {context} does not install the collection.\n")


def build(directory: Path, source: Path = COPY) -> Path:
    """Build the collection into the directory and return the tarball."""
    galaxy = yaml.safe_load((source / "galaxy.yml").read_text())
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
