# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the private virtual environment, and test the libraries of any interpreter."""

from __future__ import annotations

import importlib.util
import inspect
import json
import os
import shutil
import sys
from pathlib import Path

from ... import say
from ...errors import MissingLibrary, Refused
from ..daemon import run_checked
from ..files import translate_os_errors
from ..runner import Runner
from . import library_probe, private_environment
from .requirements import DNSPYTHON, LIBRARIES, described

_PIP_REMEDY = "Configure a reachable package index in /etc/pip.conf, or set prepare_wheels to a directory of wheels"
#: The current directory is first on the path of python -c, and must not supply libraries.
_PROBE = "import sys; sys.path[:] = filter(None, sys.path); exec(sys.argv[1]); import json; print(json.dumps(library_problems()))"


def probe(run: Runner, python: str | Path) -> dict[str, str]:
    """Test an interpreter's libraries, and return their problems. A new process sees what has just been installed."""
    status = 1
    output = ""
    if os.path.exists(python):
        status, output, dummy = run([str(python), "-B", "-c", _PROBE, inspect.getsource(library_probe)])
    if status != 0:
        return dict.fromkeys(LIBRARIES, f"cannot be loaded ({python} is missing or has crashed)")
    return dict(json.loads(output.splitlines()[-1]))


def has_venv() -> bool:
    """Whether this interpreter can create an environment with pip. Debian packages that separately."""
    return importlib.util.find_spec("ensurepip") is not None


def require_buildable(wheels: str | None) -> None:
    """Refuse to build an environment that modules would not use, or from wheels that do not exist."""
    attempted = f"create {private_environment.location()}"
    unsafe = private_environment.unsafe_directory()
    if unsafe:
        remedy = "Run: " + say.command("chown root {path} && chmod go-w {path}", path=unsafe)
        raise Refused(attempted, f"users other than root can write to {unsafe}", remedy)
    if wheels and not os.path.isdir(wheels):
        raise Refused(attempted, f"{wheels} is not a directory on this host", "Copy the wheels there")


def build(run: Runner, wheels: str | None) -> None:
    """Create or replace the private virtual environment. It gets its name only after its libraries have passed the tests."""
    target = private_environment.location()
    unfinished = target.with_name(f"{target.name}.unfinished")
    python = unfinished / "bin/python"
    attempted = f"create {target}"
    install = [*_pip_install(python, wheels), *(library.pip for library in LIBRARIES.values())]
    umask = os.umask(0o022)
    try:
        create = [sys.executable, "-I", "-m", "venv", "--clear", str(unfinished)]
        run_checked(run, create, attempted=attempted, remedy="Install the venv module for this Python")
        run_checked(run, install, attempted=attempted, remedy=_PIP_REMEDY)
        problems = probe(run, python)
        if problems:
            raise MissingLibrary(attempted, "; ".join(described(problems)), "Provide other versions in prepare_wheels")
        remove()
        with translate_os_errors(attempted):
            unfinished.rename(target)
    finally:
        os.umask(umask)
        shutil.rmtree(unfinished, ignore_errors=True)


def has_dnspython(run: Runner, python: str | Path) -> bool:
    """Whether an interpreter can import dnspython 2 or newer."""
    return run([str(python), "-I", "-B", "-c", "import dns.query; from dns.rdatatype import RdataType"])[0] == 0


def add_dnspython(run: Runner, wheels: str | None) -> bool:
    """Install dnspython into the environment, and return whether that has worked. It does not wait long for an index."""
    umask = os.umask(0o022)
    try:
        return run([*_pip_install(private_environment.python(), wheels), "--retries=0", DNSPYTHON.pip])[0] == 0
    finally:
        os.umask(umask)


def _pip_install(python: Path, wheels: str | None) -> list[str]:
    """Return the command that installs packages. It takes only wheels: no compiler is needed, and no setup script runs as root."""
    command = [str(python), "-I", "-m", "pip", "install", "--only-binary=:all:", "--no-cache-dir"]
    command += ["--quiet", "--no-input", "--disable-pip-version-check"]
    if wheels:
        command += ["--no-index", f"--find-links={wheels}"]
    return command


def remove() -> None:
    """Remove the private virtual environment, if it exists."""
    target = private_environment.location()
    if target.exists():
        with translate_os_errors(f"remove {target}"):
            shutil.rmtree(target)
