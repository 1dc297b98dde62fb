# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saved images come back without the data, and a lost swarm with its newest copies and its declarations."""

from __future__ import annotations

import re

import pytest
from helpers import markers
from helpers.data import replace_all_hosts
from helpers.markers import Site

from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence

SETTINGS = ("swarm_data_images=service/db", "swarm_disposable_volumes=cache")
PAGES = "/var/lib/docker/volumes/wiki/_data/pages"


@pytest.fixture(scope="module")
def site(lab_factory, playbook, tmp_path_factory):
    """The image of db exists only on its node. Swarm does not retry its tasks for long."""
    lab = lab_factory(1, 0)
    m1 = lab.hosts["m1"]
    m1.docker("run", "--name=build", "busybox", "touch", "/built")
    m1.docker("commit", "build", "built:1")
    m1.docker("rm", "build")
    markers.create(m1, "db", "db", "--restart-max-attempts=1", image="built:1")
    markers.create(m1, "wiki", "wiki")
    markers.create(m1, "cache", "cache", label="false")
    markers.tasks(lab, 3)
    m1.run(["dd", "if=/dev/urandom", f"of={PAGES}", "bs=1M", "count=2"])
    made = Site(lab, playbook, tmp_path_factory.mktemp("data") / "points")
    made.run("backup_data", *SETTINGS)
    markers.overwrite(lab, markers.tasks(lab, 3)["db.1"], "newer")
    return made


def test_a_pruned_image_is_restored_without_the_older_data(site):
    m1, before = site.lab.hosts["m1"], markers.tasks(site.lab, 3)
    m1.docker("service", "scale", "--detach", "db=0")
    wait_until(lambda: not m1.docker("ps", "-aq", "--filter=name=db.").strip(), timeout=60, what="the end of db")
    m1.docker("rmi", "built:1")
    m1.docker("service", "scale", "--detach", "db=1")
    wait_until(
        lambda: m1.docker("service", "ps", "db").count("No such image") == 2, timeout=120, what="the last attempt"
    )
    specs = markers.specs(m1)

    advice = site.run("health", "health_fail_on=never").stdout.partition("To restore it and no data")[2]
    option = advice.partition("quorate.swarm.restore_data -e ")[2].split()[0].rstrip(".")
    run = site.run("restore_data", option, "restore_data_confirmed=true")

    after = markers.tasks(site.lab, 3)
    assert (after["db.1"].identity, after["wiki.1"], markers.specs(m1)) == ("newer", before["wiki.1"], specs)
    assert "loaded image built:1" in run.stdout and "Running again: db" in run.stdout


def test_a_lost_swarm_gets_the_newest_copies_from_an_incomplete_point_and_offers_the_kept_one(site):
    m1 = site.lab.hosts["m1"]
    address, pages = m1.address, m1.run(["sha256sum", PAGES]).stdout
    wiki = markers.tasks(site.lab, 3)["wiki.1"].identity
    m1.run(["rm", PAGES])
    m1.docker("service", "update", "--detach", "--label-add=quorate.swarm.backup.method=mistyped", "db")
    assert "INCOMPLETE" in site.run("backup_data", *SETTINGS, check_rc=False).stdout
    replace_all_hosts(site.lab, ["m1"])
    m1 = site.lab.hosts["m1"]

    lost = (f"restore_lost_managers={address}", "restore_move_address=true", "restore_confirmed=true")
    run = site.run("restore", "swarm_recovery_point=latest", *lost)

    tasks = markers.tasks(site.lab, 3)
    assert (tasks["db.1"].identity, tasks["wiki.1"].identity) == ("newer", wiki) and "cache.1" in tasks
    assert m1.run(["test", "-e", PAGES], check=False).returncode == 1
    assert set(re.findall(r"-e swarm_data_points=volume/(\w+)", run.stdout)) == {"db", "wiki"}  # both have shrunk
    (offer,) = set(re.findall(r"-e (swarm_data_points=volume/wiki=\S+Z)", run.stdout))
    site.run("restore_data", "restore_data=service/wiki", offer, "restore_data_confirmed=true")
    assert m1.run(["sha256sum", PAGES]).stdout == pages
