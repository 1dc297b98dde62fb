# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands before and after a backup, on a real Valkey and on a shop that has a maintenance mode."""

from __future__ import annotations

import os
import signal
import time

import pytest
from helpers import databases
from helpers.backup import meanwhile, modules, wait_until_healthy
from helpers.data import Repository, held, paused, replace_in_place
from helpers.databases import LABEL
from helpers.runner import kill_ansible

from quorate_lab.process import wait_until

#: The shop answers on port 80, and takes orders, each as two lines in two files. In maintenance, it does neither.
SHOP = r"""
mkdir -p /www/cgi-bin
printf '#!/bin/sh\n[ ! -e /data/maintenance ] || echo Status: 503\necho; echo shop\n' >/www/cgi-bin/status
chmod +x /www/cgi-bin/status
httpd -h /www
while :; do
    if [ -e /data/maintenance ]; then touch /tmp/idle; else echo x >>/data/orders; sleep 0.5; echo x >>/data/invoices; continue; fi
    sleep 0.1
done
"""
#: A test holds a command by a file in the container, which a new task does not have.
BEFORE = """
rm -f /tmp/idle; touch /data/maintenance
until [ -e /tmp/idle ]; do sleep 0.1; done
while [ -e /tmp/hold-before ]; do touch /tmp/reached; sleep 0.1; done
if [ -e /tmp/break-before ]; then echo "the cache is locked"; exit 3; fi
"""
AFTER = """
while [ -e /tmp/hold-after ]; do touch /tmp/reached; sleep 0.1; done
if [ -e /tmp/break-after ]; then echo "cannot write the configuration" >&2; exit 4; fi
rm -f /data/maintenance
"""


class Site:
    def __init__(self, lab, playbook, directory):
        self.lab, self._playbook = lab, playbook
        self.repository = Repository(str(directory / "data"))
        self.inventory = lab.write_inventory(directory / "inventory")

    @property
    def host(self):
        return self.lab.host("m1")

    def create(self, name, script, *options):
        self.host.docker(
            *("service", "create", "--no-resolve-image", "--quiet", "--detach", "--stop-signal=KILL", f"--name={name}"),
            *(f"--mount=source={name},target=/data", *options, "busybox:latest", "sh", "-c", script),
        )
        wait_until(lambda: self.container(name), timeout=60, what=f"the task of {name}")

    def run(self, name="backup_data", *, fails=False, **variables):
        variables = {**self.repository.variables(), **variables}
        run = self._playbook(self.lab, name, variables, check_rc=False, inventory=self.inventory)
        assert fails is None or (run.rc != 0) is fails, run.readable()[-4000:]
        return " ".join(run.readable().split())

    def container(self, service="shop"):
        return self.host.docker("ps", "--quiet", f"--filter=label=com.docker.swarm.service.name={service}")

    def inside(self, *command, service="shop"):
        return self.host.run(["docker", "exec", self.container(service), *command], check=False)

    def is_open(self):
        return self.inside("wget", "-qO-", "http://127.0.0.1/cgi-bin/status").stdout.strip() == "shop"

    def await_opening(self):
        wait_until(self.is_open, timeout=60, what="the end of the maintenance", interval=0.5)
        wait_until(lambda: not self.leftovers(), timeout=30, what="the end of the guard", interval=0.5)

    def leftovers(self):
        return self.host.run("ls /run /var/lib/docker | grep quorate-swarm-after", check=False).stdout.split()

    def await_hold(self):
        wait_until(lambda: self.inside("test", "-e", "/tmp/reached").returncode == 0, timeout=120, what="the command")
        self.inside("rm", "/tmp/reached")

    def sources_of_newest_point(self):
        return {copy["source"] for copy in self.repository.manifest(self.repository.points()[-1])["copies"]}


@pytest.fixture(scope="module")
def shop(lab_factory, playbook, tmp_path_factory):
    with lab_factory(managers=1, workers=0) as lab:
        site = Site(lab, playbook, tmp_path_factory.mktemp("hooks"))
        site.create("shop", SHOP, f"--label={LABEL}.before={BEFORE}", f"--label={LABEL}.after={AFTER}")
        # It has no commands, and shares a volume with the shop, so that both are copied together.
        site.create("blog", "echo text >/data/post; sleep 1d", "--mount=source=shop,target=/shop")
        wait_until(site.is_open, timeout=30, what="the shop")
        yield site


@pytest.fixture
def site(shop):
    yield shop
    shop.inside("sh", "-c", "rm -f /tmp/hold-* /tmp/break-* /tmp/reached")


@pytest.mark.parametrize("method", ["pause", "live", "dump"])
def test_the_copy_is_made_in_maintenance(site, method):
    commands = {"dump": "tar -c -C /data .", "restore": "tar -x -C /data"} if method == "dump" else {}
    if method == "dump":  # a volume that another service writes to is not dumped
        site.host.docker("service", "update", "--quiet", "--no-resolve-image", "--mount-rm=/shop", "blog")
    try:
        site.run(
            swarm_data_services={
                "shop": {"method": method, **commands},
                "blog": {"method": method.replace("dump", "pause")},
            }
        )
    finally:
        if method == "dump":
            site.host.docker(
                "service", "update", "--quiet", "--no-resolve-image", "--mount-add=source=shop,target=/shop", "blog"
            )
    assert site.is_open() and not site.leftovers()
    site.run("restore_files", restore_files_source="shop", restore_files_directory=f"/srv/{method}")
    (orders,) = (site.host.disk / "srv" / method).rglob("orders")
    assert (orders.parent / "maintenance").exists()
    assert orders.read_text() == (orders.parent / "invoices").read_text()


def test_the_maintenance_ends_before_the_upload(site):
    (site.host.docker_directory / "volumes/shop/_data/picture").write_bytes(os.urandom(1 << 20))
    with held(site.host, "upload") as reached, meanwhile(site.run) as result:
        wait_until(reached.exists, timeout=120, what="the upload")
        assert site.is_open() and modules(site.host)
        result()


def test_a_failed_first_command_costs_only_that_service_its_copy(site):
    site.inside("touch", "/tmp/break-before")
    assert "it exited with status 3: the cache is locked" in site.run(fails=True)
    assert site.is_open() and site.sources_of_newest_point() == {"blog"}


def test_a_first_command_that_hangs_is_ended(site):
    site.inside("touch", "/tmp/hold-before")
    output = site.run(fails=True, swarm_data_services={"shop": {"timeout": 3}})
    assert "Could not run the command before the backup of shop.1" in output
    assert site.is_open()
    site.inside("rm", "/tmp/reached")
    time.sleep(1)
    assert site.inside("test", "-e", "/tmp/reached").returncode == 1


def test_a_failed_second_command_is_owed_until_it_succeeds(site):
    site.inside("touch", "/tmp/break-after")
    assert "it exited with status 4: cannot write the configuration" in site.run(fails=True)
    assert site.sources_of_newest_point() == {"blog", "shop"} and not site.is_open()
    assert "backup_hook_owed" in site.run("health", fails=True)
    site.inside("rm", "/tmp/break-after")
    site.await_opening()
    assert "backup_hook_owed" not in site.run("health", fails=None)


@pytest.mark.parametrize("victim", ["module", "controller"])
@pytest.mark.parametrize("step", ["before", "pause", "copy", "after"])
def test_the_second_command_runs_after_a_kill(site, step, victim):
    is_command = step in ("before", "after")
    if is_command:
        site.inside("touch", f"/tmp/hold-{step}")
    with (
        held(site.host, "download" if is_command else step) as reached,
        meanwhile(lambda: site.run(fails=True)) as result,
    ):
        site.await_hold() if is_command else wait_until(reached.exists, timeout=120, what="the step")
        assert (site.host.docker_directory / "volumes/shop/_data/maintenance").exists()
        if victim == "module":
            (module,) = modules(site.host)
            os.kill(module, signal.SIGKILL)
        else:
            kill_ansible(site.inventory)
        result()
    wait_until(lambda: not paused(site.host), timeout=30, what="the end of the pause")
    site.inside("rm", "-f", "/tmp/hold-after")
    site.await_opening()
    wait_until(lambda: not modules(site.host), timeout=60, what="the end of the module")


def test_the_next_run_ends_the_maintenance_after_a_power_cut(site):
    site.inside("touch", "/tmp/hold-before")
    with meanwhile(lambda: site.run(fails=True)) as result:
        site.await_hold()
        assert "backup_hook_owed" not in site.run("health", fails=None)
        site.host.kill()
        kill_ansible(site.inventory)
        result()
    site.host.start()
    wait_until_healthy(site.host)
    wait_until(lambda: site.container() and site.container("blog"), timeout=120, what="the new tasks")
    assert "backup_hook_owed" in site.run("health", fails=True) and not site.is_open()
    site.run(swarm_data_select=["volume/blog"], fails=None)
    assert site.is_open() and not site.leftovers()


def test_a_restored_shop_opens_and_valkey_has_what_it_had_only_in_memory(site):
    labels = {f"{LABEL}.before": "valkey-cli -e SAVE"}
    databases.deploy(site.host, "valkey", "cache", labels=labels, command=["valkey-server", "--save", ""], tasks=None)

    def valkey(*words):
        return site.inside("valkey-cli", *words, service="cache").stdout.strip()

    wait_until(lambda: valkey("SET", "cart", "three apples") == "OK", timeout=60, what="Valkey")
    site.run()
    site.run("restore_data", restore_data=["service/shop"], restore_data_confirmed=True)
    site.await_opening()

    replace_in_place(site.lab, ["m1"])
    site.run("restore", swarm_recovery_point="latest", restore_confirmed=True)
    site.await_opening()
    assert valkey("GET", "cart") == "three apples"
