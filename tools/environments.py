# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the virtual environments. Each has exactly the packages of its lock file, tools/requirements/NAME.txt.

Usage: python3 tools/environments.py           make .venv, the environment "development"
       python3 tools/environments.py demo      make only the environment of the demo
       python3 tools/environments.py update    write the lock files anew, from the ranges in tools/requirements/NAME.in
"""

from __future__ import annotations

import fcntl
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
REQUIREMENTS = ROOT / "tools/requirements"
VENV = ROOT / ".venv"
PIP = (f"{VENV}/bin/python", "-m", "pip", "--disable-pip-version-check")
DEMO = ROOT / "build/demo-environment"
#: The Python of the controller, of the tools and of the tests.
PYTHON = (ROOT / ".python-version").read_text().strip()
#: The oldest Python of a managed node.
NODE_PYTHON = "3.9"
#: All other environments.
PLACE = ROOT / "build/environments"

#: The versions of the Docker SDK that distributions have, the oldest first. .venv has the newest release.
SDKS = ("5.0.3", "6.1.3", "7.0.0", "7.1.0")
#: Every environment but "development" and "demo", and its Python.
PYTHONS = {"galaxy": PYTHON, **{f"sdk-{sdk}": NODE_PYTHON for sdk in SDKS}}
#: For PYTHONWARNINGS. With cryptography 51, ansible-core 2.22 begins each run with this warning about its own code.
QUIET_ANSIBLE = "ignore:DSA is deprecated"


class MissingPython(Exception):
    """The Python that an environment needs is not installed."""


def search_path() -> str:
    """Return PATH with the interpreters of pyenv, and without the directories of shims that version managers put there.

    ansible-test takes a shim for an interpreter, which then fails.
    """
    pyenv = Path(os.environ.get("PYENV_ROOT", Path.home() / ".pyenv"))
    found = [directory for directory in os.environ.get("PATH", os.defpath).split(os.pathsep) if directory]
    path = [*map(str, sorted(pyenv.glob("versions/*/bin")))]
    return os.pathsep.join(path + [directory for directory in found if Path(directory).name != "shims"])


def node_environment(sdk: str = SDKS[0]) -> Path:
    """Return a virtual environment with the oldest Python of a node, and a version of the Docker SDK. Raises MissingPython.

    ansible-core cannot be installed on that Python, but its code for nodes runs there. So that of .venv is linked into it.
    """
    directory = environment(f"sdk-{sdk}")
    link = directory / f"lib/python{NODE_PYTHON}/site-packages/ansible"
    if not link.is_symlink():
        link.symlink_to(VENV / f"lib/python{PYTHON}/site-packages/ansible")
    return directory


def environment(name: str) -> Path:
    """Return the virtual environment of a lock file. It is made when there is none, or when the lock file has changed.

    Several processes may ask at a time. Raises MissingPython, and subprocess.CalledProcessError when the packages cannot
    be installed.
    """
    directory = PLACE / name
    PLACE.mkdir(parents=True, exist_ok=True)
    with (PLACE / f"{name}.busy").open("w") as busy:
        fcntl.flock(busy, fcntl.LOCK_EX)
        if not up_to_date(directory, name):
            python = shutil.which(f"python{PYTHONS[name]}", path=search_path())
            if python is None:
                raise MissingPython(f"Python {PYTHONS[name]} is not installed")
            uv("venv", "--clear", f"--python={python}", directory)
            install(directory, name)
    return directory


def development() -> None:
    """Make .venv when there is none, or when its lock file has changed."""
    if up_to_date(VENV, "development"):
        return
    print(f"Setting up {VENV}", flush=True)
    if VENV.is_symlink():
        VENV.unlink()
    create(VENV)
    # pip installs uv, and uv, which is ten times as fast, the rest.
    dummy, found, rest = (REQUIREMENTS / "development.txt").read_text().partition("\nuv==")
    locked = found + rest.partition("\n    #")[0]
    pip = (*PIP, "install", "--quiet", "--require-hashes", "--requirement=/dev/stdin")
    subprocess.run(pip, input=locked, text=True, check=True)
    install(VENV, "development")


def demo() -> None:
    """Make the environment of the demo, which has only ansible-core and does not need .venv."""
    if up_to_date(DEMO, "demo"):
        return
    print(f"Setting up {DEMO}", flush=True)
    packages = REQUIREMENTS / "demo.txt"
    create(DEMO)
    options = ("--quiet", "--disable-pip-version-check", "--only-binary=:all:", "--require-hashes")
    subprocess.run([DEMO / "bin/python", "-m", "pip", "install", *options, f"--requirement={packages}"], check=True)
    shutil.copy(packages, DEMO / "ready")


def create(directory: Path) -> None:
    """Make an empty virtual environment with this Python, or exit with the remedy."""
    # A link to the interpreter may be in a home directory, which the unprivileged users of the tests cannot read.
    command = [Path(sys.executable).resolve(), "-m", "venv", "--clear", directory]
    if sysconfig.get_python_version() != PYTHON or subprocess.run(command, check=False).returncode:
        sys.exit(
            f"Cannot create {directory} with {sys.executable}: that needs Python {PYTHON} with its venv module. "
            "Install it, or name the interpreter: make BASE_PYTHON=/path/to/python3"
        )


def up_to_date(directory: Path, name: str) -> bool:
    """Tell whether an environment has what its lock file says."""
    ready = directory / "ready"
    return ready.exists() and ready.read_text() == (REQUIREMENTS / f"{name}.txt").read_text()


def install(directory: Path, name: str) -> None:
    """Install the packages of a lock file. No code of a package runs meanwhile: all of them come built."""
    packages = REQUIREMENTS / f"{name}.txt"
    # Unlike pip, uv compiles nothing unless asked. Where no bytecode is written, each run of Ansible would take a second more.
    options = ("--no-build", "--require-hashes", "--compile-bytecode")
    uv("pip", "install", f"--python={directory}", *options, f"--requirement={packages}")
    shutil.copy(packages, directory / "ready")


def uv(*words: str | Path) -> None:
    """Run uv. The package index is that of pip's configuration, which uv does not read."""
    configuration = subprocess.run((*PIP, "config", "list"), stdout=subprocess.PIPE, text=True, check=True).stdout
    index = re.search(r"^(:env:|global)\.index-url='(.+)'$", configuration, re.MULTILINE)
    settings = {"UV_DEFAULT_INDEX": index[2]} if index else {}
    variables = {**settings, **os.environ, "PATH": search_path(), "UV_PYTHON_DOWNLOADS": "never"}
    subprocess.run([VENV / "bin/uv", "--quiet", *words], cwd=ROOT, env=variables, check=True)


def update() -> None:
    """Write the lock files anew, with the newest versions in the ranges."""
    for name in ("development", "demo"):
        lock(name, "--universal", f"--python-version={PYTHON}", "--generate-hashes")
    for name, python in PYTHONS.items():
        lock(name, f"--python-version={python}", "--generate-hashes")


def lock(name: str, *options: str) -> None:
    """Write the lock file of an environment."""
    file = (REQUIREMENTS / f"{name}.txt").relative_to(ROOT)
    print(file, flush=True)
    uv("pip", "compile", "--upgrade", *options, f"--output-file={file}", file.with_suffix(".in"))


if __name__ == "__main__":
    try:
        if sys.argv[1:] == ["demo"]:
            demo()
        else:
            development()
        if sys.argv[1:] == ["update"]:
            update()
    except subprocess.CalledProcessError:
        sys.exit("The Python packages cannot be had from the package index of pip's configuration; why, see above.")
