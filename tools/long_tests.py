# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the long tests on real hosts, in shards by subject: those not marked "essential", "recovery" or "matrix".

A test that has passed with the same code is not run again, so an interrupted run continues where it stopped. The tests
of a file that are marked "sequence" build on each other, and are repeated together. The results and the output of
failed tests are kept in build/long. The exit status is 0 when every test of the requested shards has passed.
"""

from __future__ import annotations

import argparse
import hashlib
import os
import sys
import tempfile
from collections.abc import Iterable, Mapping, Sequence
from fnmatch import fnmatch
from pathlib import Path

from checks.running import BUILD, StepFailed, as_root, prepare_home, run
from checks.suites import REAL_HOSTS
from long_results import Result, load_results
from stage import ROOT, stage, tree_files

RESULTS = BUILD / "long"
#: The test files of each shard, as patterns for NAME in test_NAME.py. Split one that exceeds 90 test minutes.
SHARDS = {
    "lab": "lab long_tests faults soak* dnf docker_sdk secrets killed_runs former_managers engine prepare* bad_input typed_input",
    "backup": "backup* fleet retention_series realistic_backup",
    "copies": "data_copies stateless_swarm offsite*",
    "integration": "core_journeys readme quick_start single_server schedule* awx_* existing_repo wrapper_role module_examples",
    "data-backup": "data_backup data_completeness data_evidence data_interrupted data_pause needed_files host_paths data_repository data_streams",
    "data-restore": "restore_data* restore_files data_kinds data_layouts data_location data_placement data_registry released_data",
    "privacy": "worker_view worker_reach stolen_copy",
    "upgrade": "upgrade",
    "images": "image_architectures image_logins",
    "data-size": "large_data late_deployment other_content newer_than_point incremental_databases file_systems",
    "data-move": "move_data*",
    "profiles": "profiles*",
    "ordinary": "ordinary_* readiness readiness_dependencies jobs data_choice data_suspects compacted_log",
    "databases": "database_recipes mysql_and_mongodb data_hooks data_disaster controller_lost data_network",
    "restore": "restore restore_escrow restore_plans restore_refusals restore_rollback revoked_access hand_made late_worker hold newer_engine",
    "addresses": "address move new_address",
    "quorum": "recover no_election runbook_steps recovery_options quorum* info_and_quorum realistic_recover_quorum realistic_restore",
    "repair": "repair* drill*",
    "history": "accident* history last_good_state time_machine point_in_time bring_back* replay recreate_conflicts realistic_bring_back realistic_replay",
    "keys": "escrow* key_masking restore_mid_rotation rotate_unlock_key renew_trust raft_keys unlock realistic_health_and_keys",
    "nodes": "bootstrap manager_drains member_and_node rejoin_manager node_stays_down realistic_members",
    "maintenance": "maintain* rebalance* realistic_maintain",
    "health": "health* overlay realistic_check realistic_read_only",
    "applications": "applications temporary_changes send_back pasted_remedies same_containers api_version",
}
#: What can change the result of any test. A test file itself counts only for its own tests.
SHARED_CODE = (
    "meta/",
    "playbooks/",
    "plugins/",
    "roles/",
    "docs/examples/",
    "docs/metrics/",
    "tests/faults/",
    "tests/lab/",
    "tests/scenarios/",
    "tests/unit/fixtures/",
    "tools/requirements/",
)
#: The matrix runs these itself, with programs that it installs.
OWN_MATRIX_CELLS = ("tests/scenarios/test_docker_sdk.py", "tests/scenarios/test_secrets.py")
#: The variables that select other programs for the tests.
SETTINGS = ("QUORATE_ENGINE",)
#: Seconds for one test with its fixtures, unless it has the marker "timeout".
TIME_LIMIT = 900
PYTEST = (sys.executable, "-m", "pytest", "-p", "no:cacheprovider")


def is_test_file(path: str) -> bool:
    return any(fnmatch(path, f"{directory}/test_*.py") for directory in REAL_HOSTS)


def files_of(shard: str, root: Path = ROOT) -> list[str]:
    """Return the test files of a shard, relative to the root of the tree."""
    patterns = [f"{directory}/test_{name}.py" for name in SHARDS[shard].split() for directory in REAL_HOSTS]
    return [path.relative_to(root).as_posix() for pattern in patterns for path in sorted(root.glob(pattern))]


def file_of(test: str) -> str:
    return test.partition("::")[0]


def fingerprints(root: Path, paths: Iterable[str], settings: Mapping[str, str]) -> dict[str, str]:
    """Return for each test file among the paths a digest of all that its results depend on."""
    paths = sorted(paths)
    shared = hashlib.sha256(repr(sorted(settings.items())).encode())
    for path in paths:
        if path.startswith(SHARED_CODE) and not is_test_file(path) and not path.endswith(".md"):
            shared.update(path.encode() + b"\0" + (root / path).read_bytes())
    return {
        path: hashlib.sha256(shared.digest() + (root / path).read_bytes()).hexdigest()[:16]
        for path in filter(is_test_file, paths)
    }


def collect(files: Sequence[str], marks: str) -> list[str]:
    """Return the tests in the files that match the expression of markers. Raises StepFailed for a broken file."""
    try:
        output = run(*PYTEST, "--collect-only", "-q", "-m", marks, *files)
    except StepFailed as failed:
        if str(failed).endswith("exit status 5\n"):  # no test matches
            return []
        raise
    return [line for line in output.splitlines() if file_of(line) in files]


def run_tests(tests: Sequence[str], options: Sequence[str], environment: Mapping[str, str]) -> int:
    """Run the tests, record their results, and return pytest's exit status."""
    if not tests:
        return 0
    with tempfile.NamedTemporaryFile("w", dir=RESULTS) as listing:
        listing.write("\n".join(tests))
        listing.flush()
        recording = ("-p", "long_results", f"--results={RESULTS}", f"--timeout={TIME_LIMIT}")
        environment = {**environment, "PYTHONPATH": str(ROOT / "tools")}
        return as_root(*PYTEST, "-v", "--tb=short", *recording, *options, f"@{listing.name}", environment=environment)


def has_passed(result: Result | None, code: str | None) -> bool:
    """Return whether the result is a pass with this code; None stands for any code."""
    return result is not None and result.outcome == "passed" and code in (None, result.code)


def with_sequences(left: Sequence[str], tests: Sequence[str], sequences: Sequence[str]) -> list[str]:
    """Return those of the tests that are left, or that are in a sequence with one that is left."""
    unfinished = {file_of(test) for test in left if test in sequences}
    return [test for test in tests if test in left or (test in sequences and file_of(test) in unfinished)]


def summary(shards: Mapping[str, Sequence[str]], results: Mapping[str, Result], left: Sequence[str]) -> list[str]:
    """Return a table of the shards with their tests, and a line for each test that is left."""
    lines = [f"{'shard':<14}{'tests':>6}{'passed':>8}{'test minutes':>14}"]
    everything = [test for tests in shards.values() for test in tests]
    for name, tests in {**shards, "total": everything}.items():
        seconds = sum(results[test].seconds for test in tests if test in results)
        lines.append(f"{name:<14}{len(tests):>6}{len(set(tests) - set(left)):>8}{seconds / 60:>14.1f}")
    for test in left:
        result = results.get(test)
        if result is None or result.outcome == "passed":
            lines.append(f"NOT RUN {test}")
        else:
            lines.append(f"{result.outcome.upper()} {test}: {result.output}")
    return lines


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("shards", nargs="*", metavar="SHARD", help=f"default: all of {', '.join(SHARDS)}")
    parser.add_argument("--list", action="store_true", help="print the names of the shards, one per line")
    parser.add_argument("--summary", action="store_true", help="print the stored results, and run nothing")
    parser.add_argument("--matrix", action="store_true", help='run the further variants instead, marked "matrix"')
    repeat = parser.add_mutually_exclusive_group()
    repeat.add_argument("--again", action="store_true", help="also run the tests that have passed")
    repeat.add_argument("--keep-passed", action="store_true", help="also accept a pass with earlier code")
    parser.add_argument("--jobs", type=int, default=1 + (os.cpu_count() or 1), help="test files at the same time")
    options = parser.parse_args()
    unknown = [name for name in options.shards if name not in SHARDS]
    if unknown:
        parser.error(f"unknown shard {', '.join(unknown)}; --list prints the names")
    return options


def main() -> int:
    """Run what the command line asks for and return the exit status."""
    options = parse_arguments()
    if options.list:
        print("\n".join(SHARDS))
        return 0

    prepare_home()
    stage()
    RESULTS.mkdir(exist_ok=True)
    settings = {name: os.environ[name] for name in SETTINGS if name in os.environ}
    code = fingerprints(ROOT, tree_files(ROOT), settings)
    shard_files = {name: files_of(name) for name in options.shards or SHARDS}
    files = [file for listed in shard_files.values() for file in listed if file not in OWN_MATRIX_CELLS]
    tier = "matrix" if options.matrix else "not essential and not recovery and not matrix"
    alone = collect(files, f"{tier} and alone")
    tests = [*collect(files, f"{tier} and not alone"), *alone]

    def left_of(tests: Sequence[str]) -> list[str]:
        results = load_results(RESULTS)
        if options.keep_passed:
            return [test for test in tests if not has_passed(results.get(test), None)]
        return [test for test in tests if not has_passed(results.get(test), code[file_of(test)])]

    statuses = []
    if not options.summary:
        if options.again:
            due = tests
        else:
            due = with_sequences(left_of(tests), tests, collect(files, f"{tier} and sequence"))
        digests = [f"--code={file}={code[file]}" for file in files]
        # The tests mostly wait, for elections, tasks and time-outs.
        parallel = [f"--numprocesses={options.jobs}", "--dist=loadfile", "--no-loadscope-reorder"]
        together = [test for test in due if test not in alone]
        statuses.append(run_tests(together, [*digests, *parallel], {**settings, "QUORATE_REUSE_MODULES": "1"}))
        statuses.append(run_tests([test for test in due if test in alone], digests, settings))

    shards = {name: [test for test in tests if file_of(test) in listed] for name, listed in shard_files.items()}
    left = left_of(tests)
    print("\n".join(summary(shards, load_results(RESULTS), left)))
    return 1 if left or any(statuses) else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except StepFailed as failure:
        sys.exit(str(failure))
