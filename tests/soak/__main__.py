# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests the promises of docs/operations/promises.md with random histories on lab hosts.

Usage: .venv/bin/python tests/soak --help

The result of each seed is stored at once, under the content of the collection. Seeds that have passed are skipped, so the
same command resumes an interrupted run. The exit status is 0 when all seeds have passed.
"""

from __future__ import annotations

import argparse
import hashlib
import random
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from queue import SimpleQueue

ROOT = Path(__file__).resolve().parents[2]
sys.path[:1] = [str(ROOT / "tests"), str(ROOT / "tests/scenarios"), str(ROOT / "tests/lab")]

from helpers.gossip import speed_up_rotation  # noqa: E402
from soak.controller import Controller  # noqa: E402
from soak.episodes import EPISODES  # noqa: E402
from soak.episodes.forecast import FORECAST, forecast  # noqa: E402
from soak.episodes.operator import check_health, mend  # noqa: E402
from soak.history import LENGTH, History, generate, generate_forecast  # noqa: E402
from soak.records import listening  # noqa: E402
from soak.results import Result, summary  # noqa: E402
from soak.session import Abandoned, Session  # noqa: E402
from soak.world import World  # noqa: E402

from quorate_lab.slots import borrowed_lab  # noqa: E402

RUNTIME = ("galaxy.yml", "meta", "playbooks", "plugins", "roles")


def install(commit: str, results: Path, *, is_incremental: bool = False) -> Path:
    """Copy the collection of *commit*, or of the working tree, below *results*. Returns a directory for its results."""
    results.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=results) as scratch:
        copy = Path(scratch, "ansible_collections/quorate/swarm")
        copy.mkdir(parents=True)
        if commit:
            command = ["git", "-c", f"safe.directory={ROOT}", "archive", commit, *RUNTIME]
        else:
            command = ["tar", "--create", "--exclude=__pycache__", *RUNTIME]
        archive = subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE).stdout
        subprocess.run(["tar", "--extract"], cwd=copy, input=archive, check=True)
        if is_incremental:
            with (copy / "plugins/module_utils/operations/backup_data/file_backup.py").open("r+") as source:
                assert "SMALL_ENTRIES" in source.read()
                source.write("SMALL_ENTRIES = 0\n")
        content = hashlib.sha256()
        for file in sorted(filter(Path.is_file, copy.rglob("*"))):
            content.update(bytes(file.relative_to(copy)) + file.read_bytes())
        directory = results / content.hexdigest()[:12]
        if not directory.exists():
            directory.mkdir()
            Path(scratch, "ansible_collections").rename(directory / "ansible_collections")
    return directory


def live(history: History, collections: Path, cache: Path, logs: Path, result: Result) -> None:
    """Let a history happen on a lab of its own."""
    with borrowed_lab(history.engine) as lab, tempfile.TemporaryDirectory(prefix="quorate-soak-") as home:
        lab.up(history.managers, history.workers, form_swarm=False)
        if history.episodes[0][0] == "aged_archive":
            for number in range(history.managers):
                speed_up_rotation(lab.hosts[f"m{number + 1}"])
        lab.form_swarm(autolock=history.autolock, addresses={})
        with listening(lab.network.gateway) as ledger:
            world = World(lab, ledger, history.services)
            session = Session(world, Controller(collections, Path(home), cache), result, logs, history.keep_last)
            try:
                if history.episodes[0][0] == FORECAST:
                    session.rng = random.Random(f"{history.seed} {FORECAST}")
                    forecast(session)
                    return
                world.install()
                for name, twist in history.episodes:
                    session.rng, session.twist = random.Random(f"{history.seed} {name}"), twist
                    session.note(f"== {name}{twist}")
                    if any(map(EPISODES[name].needs, world.services.values())):
                        EPISODES[name].happen(session)
                        mend(session)
                    else:
                        session.note("an earlier episode has left no service that it could happen to")
                check_health(session)
            finally:
                if result.violations or sys.exception():
                    keep_evidence(world, logs)


def keep_evidence(world: World, logs: Path) -> None:
    script = """
        timeout 10 docker node ls; timeout 10 docker service ps --no-trunc $(timeout 10 docker service ls -q)
        timeout 10 docker ps -a; timeout 10 docker network inspect --verbose $(timeout 10 docker network ls -qf driver=overlay)
        for namespace in /run/docker/netns/*; do echo $namespace; nsenter --net=$namespace ip neighbour; done
        journalctl -u docker --no-pager"""
    for host in world.hosts:
        if host.pid:
            (logs / f"{host.name}.txt").write_text(host.run(script, check=False).stdout)


def soak(history: History, directory: Path, caches: SimpleQueue[Path], again: str) -> Result:
    logs = directory / f"seed-{history.seed}"
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir()
    (logs / "services.txt").write_text("".join(f"{service}\n" for service in history.services))
    result = Result(history.seed, str(history))
    began, cache = time.monotonic(), caches.get()
    try:
        live(history, directory, cache, logs, result)
    except Abandoned:
        if not result.violations:
            result.error = "the history was abandoned without a violation"
    except Exception:
        result.error = traceback.format_exc()
    finally:
        caches.put(cache)
    result.is_finished = True
    result.seconds = round(time.monotonic() - began)
    result.save(logs)
    lines = [f"{'passed' if result.has_passed else 'FAILED'} in {result.seconds} s: {history}"]
    if not result.has_passed:
        lines += [*result.lines(), f"  output: {logs}", f'  again: make soak ARGS="--seeds {history.seed}{again}"']
    print("\n".join(lines), flush=True)
    return result


def seeds(text: str) -> list[int]:
    """Parse a list such as 1-30,42."""
    ranges = [part.split("-") for part in text.split(",")]
    return [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]


def main() -> int:
    parser = argparse.ArgumentParser(description="Test the promises with random histories.")
    parser.add_argument("--seeds", type=seeds, default=f"1-{len(EPISODES)}", help="such as 1-30,42")
    parser.add_argument("--length", type=int, default=LENGTH, choices=range(1, 5), help="episodes in each history")
    parser.add_argument("--jobs", type=int, default=3, help="histories at the same time")
    parser.add_argument("--collection", default="", metavar="COMMIT", help="test this commit, not the working tree")
    parser.add_argument("--only", default="", metavar="EPISODES", help="skip the other episodes of each history")
    parser.add_argument("--results", type=Path, default=ROOT / "build/soak", help="directory for results and output")
    parser.add_argument("--incremental", action="store_true", help="let backups take the tiny volumes for large ones")
    parser.add_argument("--repeat", action="store_true", help="also run the seeds that have passed")
    parser.add_argument("--list", action="store_true", help="only print the histories")
    options = parser.parse_args()
    histories = [generate(seed, options.length) for seed in options.seeds]
    if options.only == FORECAST:
        histories = [generate_forecast(seed) for seed in options.seeds]
    elif options.only:
        kept = options.only.split(",")
        histories = [replace(each, episodes=tuple(e for e in each.episodes if e[0] in kept)) for each in histories]
        histories = [history for history in histories if history.episodes]
    if not histories:
        parser.error("these seeds have no such episode, see --list")
    if options.list:
        print("\n".join(map(str, histories)))
        return 0
    directory = install(options.collection, options.results.resolve(), is_incremental=options.incremental)
    print(f"Results: {directory}", flush=True)
    again = "".join(
        f" --{name} {vars(options)[name]}" for name in ("length", "collection", "only") if vars(options)[name]
    )
    again += " --incremental" * options.incremental
    caches: SimpleQueue[Path] = SimpleQueue()
    for number in range(options.jobs):
        caches.put(directory / f"modules-{number}")

    def result_of(history: History) -> Result:
        stored = None if options.repeat else Result.load(directory / f"seed-{history.seed}")
        if stored and stored.has_passed and stored.history == str(history):
            return stored
        return soak(history, directory, caches, again)

    with ThreadPoolExecutor(options.jobs) as pool:
        results = list(pool.map(result_of, histories))
    print("\n".join(summary(results)))
    return 0 if all(result.has_passed for result in results) else 1


if __name__ == "__main__":
    sys.exit(main())
