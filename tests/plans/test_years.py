# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Years of nightly backups of random sites.

Ordinary sites are held to the rules of the manual (years/record.py). Troubled sites are judged by an oracle that knows
none of these rules (years/oracle.py). Samples run with `make check`; `make thorough` runs 1,000 and 40 years.
"""

from __future__ import annotations

import collections

import pytest
from years.backups import Backups
from years.owner import Owner
from years.repositories import TwoRepositories
from years.shortcuts import quick_backups
from years.simulation import Simulation
from years.site import Site
from years.troubled_site import TroubledSite

pytestmark = pytest.mark.slow

#: What must happen to the sites of each test.
EVENTS = {
    *("compaction", "inbox consumed", "clean-up", "wipe", "wipe to nothing", "restore", "fresh start after a crash"),
    *("mount widened", "mount narrowed", "change of volume", "declared disposable", "service removed", "data deleted"),
    *("crashed", "exited", "scaled down", "restoring", "task leaves its data", "node down", "uploads fail"),
    *("no backups", "backup killed", "damage", "verification fails"),
}
#: What their checks must have met.
SITUATIONS = {
    *("loss", "loss of files only", "failing service", "expiry"),
    *("kept beyond the rules", "kept while empty", "kept while failing", "first kept copy", "former data"),
    *("older for a missing copy", "older for a crash", "older for a bad copy", "older for an unfinished restore"),
    *("older with its partner", "older copy inside a newer one", "files after a clean exit"),
}
#: Seeds that together have all of that within half a year.
SAMPLE = (0, 2, 5, 6, 7, 11, 15)
#: Any four seeds in a row have ten years.
SEEDS = 400
SEEDS_PER_TEST = 40
#: What must happen to the troubled sites, and what the oracle must have followed to its end.
TROUBLES = {
    *("wipe", "lost volume", "corrupt data grows", "crash loop looks alive", "fresh setup after a crash"),
    *("controller lost", "secondary offline", "failed reads", "remove_points", "promised copy removed"),
    *("pasted backup_data_give_up", "pasted restore_data", "pasted remove_points", "pasted swarm_prune_all_series"),
    *("pasted late", "date kept in main", "date kept in secondary", "90 days in main", "90 days in secondary"),
}


def check_sites(staging, days_by_seed, pace):
    seen, faults = collections.Counter(), []
    for seed, days in days_by_seed.items():
        with quick_backups(Site(seed, pace), staging) as backups:
            record = Simulation(backups).run(days)
        seen.update(record.seen)
        faults += [f"seed {seed} breaks '{rule}' on {detail}" for rule, detail in record.faults.items()]
    assert not faults, "\n".join(faults)
    assert not (EVENTS | SITUATIONS) - seen.keys()


def test_a_sample_with_many_incidents(tmp_path):
    check_sites(tmp_path, dict.fromkeys(SAMPLE, 180), pace=3)


@pytest.mark.thorough
@pytest.mark.parametrize("first", range(0, SEEDS, SEEDS_PER_TEST))
def test_a_century(tmp_path, first):
    check_sites(tmp_path, {seed: 365 * (1 + seed % 4) for seed in range(first, first + SEEDS_PER_TEST)}, pace=1)


@pytest.mark.parametrize(("seeds", "days"), [(range(3), 150), pytest.param(range(40), 365, marks=pytest.mark.thorough)])
def test_troubled_sites_keep_sound_copies_and_printed_dates(tmp_path, seeds, days):
    seen = collections.Counter()
    faults = []
    for seed in seeds:
        with quick_backups(TroubledSite(seed, pace=3), tmp_path, TwoRepositories) as backups:
            oracle = Owner(backups).run(days)
        seen += oracle.seen
        faults += [f"seed {seed} breaks '{promise}' on {detail}" for promise, detail in oracle.faults.items()]
    assert not faults, "\n".join(faults)
    assert not TROUBLES - seen.keys()


@pytest.mark.thorough
@pytest.mark.parametrize("seed", [22, 24])
def test_a_long_crash_during_which_the_owner_removes_a_kept_copy(tmp_path, seed):
    with quick_backups(TroubledSite(seed, pace=3), tmp_path, TwoRepositories) as backups:
        oracle = Owner(backups).run(365)
    assert not oracle.faults
    assert oracle.seen["promised copy removed"] and oracle.seen["fresh setup after a crash"]


@pytest.mark.parametrize(
    ("seed", "days"), [(2, 30), *(pytest.param(seed, 200, marks=pytest.mark.thorough) for seed in range(7))]
)
def test_the_shortcuts_change_no_result(tmp_path, seed, days):
    def results(backups):
        simulation, found = Simulation(backups), []
        for dummy in range(days):
            simulation.run(1)
            if backups.point_ids():
                catalog = backups.site_catalog()
                found.append((catalog.read(catalog.listed()[0]), backups.point_ids(), backups.restored()))
        return found

    with quick_backups(Site(seed, pace=8), tmp_path) as backups:
        quick = results(backups)
    assert quick and quick == results(Backups(Site(seed, pace=8), tmp_path))
