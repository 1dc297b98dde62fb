# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install the libraries and programs that this host lacks, without touching the engine."""

from __future__ import annotations

import functools
import os
import sys
from pathlib import Path

from ... import say
from ...errors import DaemonFailed, MissingLibrary, PermissionDenied, Refused, SwarmError
from ...host.daemon import Daemon
from ...host.disk import replace_file
from ...host.software import environment_builder, private_environment
from ...host.software.library_probe import MISSING
from ...host.software.packages import PackageManager, package_manager
from ...host.software.requirements import (
    DNSPYTHON,
    REQUIREMENTS,
    RESTIC_REMEDY,
    described,
    find_program,
    program_problems,
    restic_problem,
)
from ...host.task_files import abandoned_files, task_directories
from ...host.unsupported import limitations
from ...module import Host
from ...results.requirements import RequirementsResult
from ...transfer.rsync import require_rsync

_ATTEMPTED = "prepare this host"
RESTIC = Path("/usr/local/bin/restic")


def is_distribution_python() -> bool:
    """Whether the distribution's python3-* packages are visible to this interpreter."""
    return sys.prefix == sys.base_prefix and os.path.realpath(sys.executable) == os.path.realpath("/usr/bin/python3")


class Preparation:
    """Installs this host's missing libraries and programs for swarm_requirements. A failure also reports what was done."""

    def __init__(self, host: Host) -> None:
        self._host = host
        self._method = host.params["method"]
        self._result = RequirementsResult()

    def run(self) -> RequirementsResult:
        """Install the missing libraries and programs, as far as possible. Raises MissingLibrary, naming everything that is left."""
        has_environment = private_environment.is_installed()
        uses_environment = has_environment and self._method != "packages"
        python = private_environment.python() if uses_environment else sys.executable
        libraries = environment_builder.probe(self._host.run, python)
        programs = self._program_problems()
        self._result = RequirementsResult(
            problems=described({**libraries, **programs}),
            environment=str(private_environment.location()) if has_environment else None,
            limitations=limitations(),
            machine=os.uname().machine,
        )
        self._host.report(self._result)
        self._remove_leftovers()
        if "restic" in programs and self._host.params["restic_file"]:
            self._install_restic(self._host.params["restic_file"])
            del programs["restic"]
        programs = self._install_programs(programs)
        if self._method != "venv" and not uses_environment:
            libraries = self._install_libraries(libraries)
        if self._method == "packages":
            if has_environment and not libraries:
                self._remove_environment()
        elif libraries or (self._method == "venv" and not has_environment):
            self._build_environment()
            libraries = {}
        if libraries or programs:
            cause = say.join("; ", described({**libraries, **programs}))
            remedy = "Enable a repository with working packages (on Enterprise Linux: EPEL), or install them by hand"
            if programs.get("restic") == MISSING:
                remedy += say.text(". For restic's own release, add {}", say.options({"prepare_restic": "official"}))
            elif "restic" in programs:
                remedy = RESTIC_REMEDY if len(programs) + len(libraries) == 1 else remedy + ". " + RESTIC_REMEDY
            if libraries:
                remedy += ". For the libraries, prepare_method=auto uses a virtual environment instead"
            raise MissingLibrary(_ATTEMPTED, cause, remedy, requirements=[*libraries, *programs])
        self._install_recommended()
        try:
            problem = self._install_dnspython()
        except SwarmError as error:
            problem = error.cause
        if problem:
            self._result.limitations.append(
                "the names of services will not be checked here, because dnspython could not be installed: " + problem
            )
        return self._result

    def _remove_leftovers(self) -> None:
        """Delete the files of killed runs, which have passwords and keys."""
        for path in abandoned_files(task_directories(self._host.module.remote_tmp)):
            if not self._host.check:
                path.unlink(missing_ok=True)
            self._result.leftovers.append(str(path))
            self._result.changed = True
            self._host.report(self._result)

    def _install_restic(self, source: str) -> None:
        """Install a restic binary.

        It is tested in its final directory, because temporary directories may be mounted noexec.
        """
        self._begin_change()
        if not self._host.check:
            candidate = RESTIC.with_name(".restic.new")
            try:
                replace_file(candidate, Path(source).read_bytes())
                candidate.chmod(0o755)
                dummy, printed, errors = self._host.run(["env", str(candidate), "version"])
                if problem := restic_problem(printed or errors):
                    remedy = f"Give restic 0.14 or newer for Linux on {self._result.machine}"
                    raise Refused(_ATTEMPTED, "the given restic " + problem, remedy)
                candidate.replace(RESTIC)
            finally:
                candidate.unlink(missing_ok=True)
        self._result.restic = str(RESTIC)
        self._report_change()

    def _install_recommended(self) -> None:
        for name in self._host.params["recommended_programs"]:
            if find_program(name):
                continue
            try:
                problem = "" if self._install([REQUIREMENTS[name].package]) else "no repository has it"
            except SwarmError as error:
                problem = error.cause
            if problem:
                self._result.limitations.append(f"{name} is recommended, but could not be installed: " + problem)
        if "rsync" in self._host.params["recommended_programs"] and find_program("rsync"):
            try:
                require_rsync()
            except SwarmError as error:
                self._result.limitations.append(
                    say.text("move_data will not work here: {}. {}", error.cause, error.remedy)
                )

    def _install_dnspython(self) -> str:
        """Install dnspython beside the other libraries. Returns why that is impossible, or an empty string."""
        run = self._host.run
        if not self._result.environment:
            if environment_builder.has_dnspython(run, sys.executable):
                return ""
            is_installed = is_distribution_python() and self._install([DNSPYTHON.package])
            return "" if is_installed else f"no repository has it for {sys.executable}"
        if environment_builder.has_dnspython(run, private_environment.python()):
            return ""
        self._begin_change()
        if not self._host.check and not environment_builder.add_dnspython(run, self._host.params["wheels"]):
            return "pip found no wheel"
        self._result.environment_changed = True
        self._report_change()
        return ""

    def _begin_change(self) -> None:
        if os.geteuid() != 0:
            raise PermissionDenied(_ATTEMPTED, "installing needs root", "Run the task with become")
        if not self._host.check:
            Daemon(self._host.run).claim()

    def _report_change(self) -> None:
        self._result.changed = True
        self._host.report(self._result)

    @functools.cached_property
    def _manager(self) -> PackageManager | None:
        """The package manager with fresh lists, or None if this host has neither apt nor dnf."""
        try:
            manager = package_manager(self._host.run)
        except Refused:
            return None
        self._begin_change()
        try:
            manager.refresh()
        except DaemonFailed as error:  # one dead repository does not make the others useless
            self._host.warn(f"The package lists may be outdated: {error.cause}")
        return manager

    def _install(self, packages: list[str]) -> bool:
        """Install all of these packages, or none. Returns whether the package manager can provide them."""
        manager = self._manager
        if manager is None or not manager.can_install(packages):
            return False
        self._begin_change()
        if not self._host.check:
            manager.install(packages)
        self._result.packages = sorted({*self._result.packages, *packages})
        self._report_change()
        return True

    def _install_programs(self, problems: dict[str, str]) -> dict[str, str]:
        """Install the missing programs, and return the remaining problems."""
        left = {name: problem for name, problem in problems.items() if not self._install([REQUIREMENTS[name].package])}
        if not self._host.check:
            return self._program_problems()
        if "restic" in problems.keys() - left.keys():
            left.update(self._problem_of_packaged_restic())
        return left

    def _program_problems(self) -> dict[str, str]:
        problems = program_problems(self._host.params["programs"])
        restic = find_program("restic")
        if restic and "restic" in self._host.params["programs"] and "restic" not in problems:
            dummy, printed, errors = self._host.run([restic, "version"])
            problem = restic_problem(printed or errors)
            if problem:
                problems["restic"] = problem
        return problems

    def _problem_of_packaged_restic(self) -> dict[str, str]:
        """Say why the distribution's restic package would be unusable; empty if it would work."""
        versions = self._manager.available(["restic"]).get("restic") if self._manager else None
        problem = restic_problem(f"restic {versions[0].rpartition(':')[2]}") if versions else ""
        return {"restic": problem} if problem else {}

    def _install_libraries(self, problems: dict[str, str]) -> dict[str, str]:
        """Install the missing libraries, and return the remaining problems.

        Broken libraries are not replaced, because other software may use them.
        """
        if set(problems.values()) != {MISSING} or not is_distribution_python():
            return problems
        if not self._install([REQUIREMENTS[name].package for name in problems]):
            return problems
        return {} if self._host.check else environment_builder.probe(self._host.run, sys.executable)

    def _build_environment(self) -> None:
        self._begin_change()
        wheels = self._host.params["wheels"]
        package = f"{private_environment.PYTHON}-venv"
        environment_builder.require_buildable(wheels)
        if not environment_builder.has_venv() and not self._install([package]):
            causes = [*self._result.problems, f"a virtual environment needs {package}, which is unavailable"]
            raise MissingLibrary(_ATTEMPTED, say.join("; ", causes), "Check the package repositories of this host")
        if not self._host.check:
            environment_builder.build(self._host.run, wheels)
        self._result.environment = str(private_environment.location())
        self._result.environment_changed = True
        self._report_change()

    def _remove_environment(self) -> None:
        self._begin_change()
        if not self._host.check:
            environment_builder.remove()
        self._result.environment = None
        self._result.environment_changed = True
        self._report_change()
