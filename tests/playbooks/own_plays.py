# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a user's own plays and roles around one of ours, and records what a run of them does."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from simulated_site import Site

ROOT = Path(__file__).parents[2]


@dataclass(frozen=True)
class Effect:
    """What a run has done, without times and random names."""

    has_failed: bool
    state: dict[str, Any]
    files: set[str]
    calls: list[str]  #: of the simulated modules, with the options that are numbers, switches or words
    output: str = field(compare=False, repr=False)

    @property
    def report(self) -> list[str]:
        """The printed lines. Commands repeat the file of extra variables, which differs between the shapes."""
        output = re.sub(r" -e @\S+/options\.json", "", self.output)
        return [without_numbers(line) for line in re.findall(r"^  \S.*", output, re.MULTILINE)]


def without_numbers(text: str) -> str:
    """Replace times, sizes and IDs, but not host names such as m1."""
    return re.sub(r"\b(?![a-z]\d\b)(\w*\d[\w.]*|[a-f]{4,})\b", "N", text)


def write_role(site: Site, name: str, **parts: Any) -> None:
    """Each part, such as defaults, becomes a main.yml."""
    for part, content in parts.items():
        directory = site.world.folder / "roles" / name / part
        directory.mkdir(parents=True)
        (directory / "main.yml").write_text(json.dumps(content))


def write_play(site: Site, hosts: str, **keywords: Any) -> Path:
    path = site.world.folder / "own.yml"
    path.write_text(json.dumps([{"hosts": hosts, "gather_facts": False, **keywords}]))
    return path


def role_task(action: str, role: str, **keywords: Any) -> dict[str, Any]:
    return {f"ansible.builtin.{action}": {"name": f"quorate.swarm.{role}"}, **keywords}


def effect_of(site: Site, playbook: str | Path, options: Mapping[str, Any] | None = None, *arguments: str) -> Effect:
    log = site.world.folder / "calls"
    log.write_text("")
    # Calls depend on the order of the hosts: the manager that is unlocked first has to wait for the quorum.
    run = site.play(playbook, "--forks=1", *arguments, **(options or {}))
    assert "PLAY RECAP" in run.output, run.output
    calls = []
    for host, module, given in map(json.loads, log.read_text().splitlines()):
        plain = {name: str(value) for name, value in given.items() if re.fullmatch(r"\d{1,5}|[A-Za-z_]+", str(value))}
        if module != "setup":
            calls.append(f"{host} {module} {sorted(plain.items())}")
    everything = site.everything()
    return Effect(
        has_failed=bool(re.search(r" failed=[1-9]", run.output)),
        state={name: _facts(value) for name, value in everything.items() if isinstance(value, dict)},
        files={without_numbers(name) for name, value in everything.items() if isinstance(value, bytes)},
        calls=sorted(calls),
        output=run.output,
    )


def _facts(value: Any, path: str = "") -> list[str]:
    """All leaves, sorted."""
    if not isinstance(value, (dict, list)):
        return [without_numbers(f"{path}={value}")]
    items = value.items() if isinstance(value, dict) else enumerate(value)
    return sorted(fact for key, item in items for fact in _facts(item, f"{path}/{key}"))


class Checkpoint:
    """A site's state, to which it can return."""

    def __init__(self, site: Site, name: str) -> None:
        self._site = site
        self._suffix = f".{name}"
        self._folders = (site.world.folder, site.controller)
        site.world.write()
        for folder in self._folders:
            shutil.copytree(folder, folder.with_suffix(self._suffix), symlinks=True)

    def restore(self) -> None:
        for folder in self._folders:
            shutil.rmtree(folder)
            shutil.copytree(folder.with_suffix(self._suffix), folder, symlinks=True)
        self._site.world.read()
