# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares runs with what earlier releases did in the same situation: the exit status and the statistics.

The manual and the examples of a release come from the Git history. With QUORATE_RECORD_UPGRADE=1, the tests run that
release instead of the working tree, and write the expected outcomes to fixtures/RELEASE/.
"""

from __future__ import annotations

import json
import operator
import os
import re
import subprocess
from collections import Counter, defaultdict
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

COMMITS = {"1.2.0": "7c080593", "1.3.0": "e312c3cc", "1.4.0": "c7d9ead4"}
ROOT = Path(__file__).resolve().parents[3]
IS_RECORDING = "QUORATE_RECORD_UPGRADE" in os.environ

#: Values that differ between two runs of one release, or with the packages of the lab. Only their presence counts.
_MEASURED = re.compile(r"size|bytes|seconds|free|paused|downtime|index|engine_version|^lines$")
#: Parts of names that differ between two runs. The choice among equal managers follows their random IDs.
_RANDOM = {
    "TIME": r"\d{8}T\d{6}Z|\d{4}-\d\d-\d\dT[\d:.]+Z",
    "ADDRESS": r"\d+\.\d+\.\d+\.\d+(:\d+)?",
    "HOME": r"/\S*/pytest-\d+/(popen-gw\d+/)?[^/]+",
    "ID": r"\b[0-9a-f]{8,64}\b|[0-9a-z]{25}",
    "MANAGER": r"\b(manager|m)[123]\b",
}
#: The intended difference from 1.2.0: a point also has the local images and the read-only bind mounts, without which its
#: services could not start. These values may grow, and must lose nothing.
_GROWING = (
    "quorate_backup_data.swarms[].images",
    "quorate_backup_data.swarms[].volumes",
    "quorate_list_backups.points[].content",
    "quorate_list_backups.points[].verification.copies",
    "quorate_restore_files.sources",
    "quorate_verify_backup.data",
)


@dataclass(frozen=True)
class Release:
    version: str
    tree: Path

    @property
    def outcomes(self):
        return ROOT / "tests/scenarios/fixtures" / self.version

    def is_at_least(self, version):
        return list(COMMITS).index(self.version) >= list(COMMITS).index(version)


def unpack_release(version, directory):
    """Return the release's tree, below a directory that can serve as a collections path."""
    tree = directory / "ansible_collections/quorate/swarm"
    tree.mkdir(parents=True)
    command = ["git", "-c", "safe.directory=*", "archive", COMMITS[version], ":!tests"]
    archive = subprocess.run(command, cwd=ROOT, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f"the Git history lacks release {version}: run git fetch --unshallow")
    subprocess.run(["tar", "--extract"], cwd=tree, input=archive.stdout, check=True)
    return tree


@pytest.fixture(scope="module", params=COMMITS)
def release(request, tmp_path_factory):
    directory = tmp_path_factory.mktemp("release")
    with pytest.MonkeyPatch.context() as patch:
        if IS_RECORDING:
            patch.setenv("QUORATE_COLLECTIONS_PATH", str(directory))
        yield Release(request.param, unpack_release(request.param, directory))


@pytest.fixture(scope="module")
def lab_factory(lab_factory, release):
    """Give each release its own labs, also where a fixture of the whole module makes them."""
    with ExitStack() as labs:
        yield lambda **options: labs.enter_context(lab_factory(**options))


def _masked(text):
    if " " in text:
        return "TEXT"  # wording is no interface
    for placeholder, pattern in _RANDOM.items():
        text = re.sub(pattern, placeholder, text)
    return text


def _leaves(path, value):
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from _leaves(f"{path}.{_masked(key)}", "MEASURED" if _MEASURED.search(key) else inner)
    elif isinstance(value, list):
        yield path, f"{len(value)} items"
        for inner in value:
            yield from _leaves(f"{path}[]", inner)
    else:
        yield path, _masked(value) if isinstance(value, str) else json.dumps(value)


def outcome_of(status, stats):
    """The sorted values at each path of the statistics."""
    values = defaultdict(list)
    for name, statistic in stats.items():
        for path, value in _leaves(name, statistic):
            values[path].append(value)
    return {"exit status": status, **{path: ", ".join(sorted(values[path])) for path in sorted(values)}}


def _has_grown(old, new):
    if re.fullmatch(r"(\d+( items)?(, )?)+", old):
        old_counts, new_counts = (sorted(map(int, re.findall(r"\d+", text))) for text in (old, new))
        return len(old_counts) == len(new_counts) and all(map(operator.le, old_counts, new_counts, strict=False))
    return Counter(old.split(", ")) <= Counter(new.split(", "))


def differences(version, expected, outcomes):
    """A new field is no difference, but a new item of an existing list is."""
    assert list(outcomes) == list(expected), "the steps have changed: record them again"
    for step, old_outcome in expected.items():
        for path, old in old_outcome.items():
            new = outcomes[step].get(path, "MISSING")
            may_grow = version == "1.2.0" and path.startswith(_GROWING)
            if new != old and not (may_grow and _has_grown(old, new)):
                yield f"{step}: {path} was {old!r}, and is {new!r}"


@contextmanager
def compared(release, story, folder):
    """Yield a function that takes the name, exit status and statistics of each step. *folder* keeps them unmasked."""
    runs = {}

    def add(step, status, stats):
        runs[f"{len(runs) + 1} {step}"] = (status, stats)
        (folder / f"{story}.json").write_text(json.dumps(runs, indent=1))

    yield add
    outcomes = {step: outcome_of(*run) for step, run in runs.items()}
    record = release.outcomes / f"{story}.json"
    if IS_RECORDING:
        release.outcomes.mkdir(exist_ok=True)
        record.write_text(json.dumps(outcomes, indent=1) + "\n")
    else:
        found = list(differences(release.version, json.loads(record.read_text()), outcomes))
        assert not found, "\n".join(found)
