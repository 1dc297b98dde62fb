# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands around a copy, run by a real shell. The scenarios kill them on real hosts."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.owed_hooks import TaskHook, owed_hooks
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon
from ansible_collections.quorate.swarm.plugins.modules import swarm_data_backup
from ansible_collections.quorate.swarm.tests.unit.backup_node import Node, Repository

RECORDED = Path(__file__).parents[4] / "fixtures/released/2.0.0/owed_hook.json"


class Site:
    def __init__(self, directory, monkeypatch, run_module, repository):
        self.node = Node(directory, monkeypatch)
        self._trace = directory / "trace"
        self._trace.touch()
        self._run_module, self.repository = run_module, repository
        monkeypatch.setattr(daemon, "has_systemd", lambda: False)
        self.node.on_pause = lambda state: self._trace.write_text(self._trace.read_text() + "pause\n")

    def task(self, name, volume):
        self.node.container(name, volume)
        self.node.containers[name]["Labels"]["com.docker.swarm.service.name"] = name.partition(".")[0]
        return self.node.volume(volume, file="text")

    def says(self, word, status=0):
        return f"echo {word} >>{self._trace}; echo said {word}; exit {status}"

    def hook(self, **changes):
        return {
            "service": "shop",
            "slot": 1,
            "before": self.says("on"),
            "after": self.says("off"),
            "sources": ["shop"],
            **changes,
        }

    def owe(self):
        record = TaskHook("shop", 1).record_in(self.node.root)
        shutil.copy(RECORDED, record)
        record.write_text(record.read_text().replace("$TRACE", str(self._trace)))

    def back_up(self, *hooks, sources=("shop",), **group):
        groups = [{"data": [{"source": source} for source in sources], **group}] if sources else []
        options = {**self.node.options, **self.repository.options}
        return self._run_module(swarm_data_backup.main, groups=groups, hooks=list(hooks), **options)

    @property
    def trace(self):
        return self._trace.read_text().split()

    @property
    def owed(self):
        return [str(hook) for hook, dummy in owed_hooks(self.node.root)]


@pytest.fixture(name="repository", scope="module")
def _repository(tmp_path_factory):
    return Repository(tmp_path_factory.mktemp("restic"))


@pytest.fixture(name="site")
def _site(tmp_path, monkeypatch, run_module, repository):
    return Site(tmp_path, monkeypatch, run_module, repository)


def test_the_copy_has_what_the_first_command_wrote_and_not_the_second(site):
    file = site.task("shop.1.abc", "shop") / "file"
    (stored,) = site.back_up(site.hook(before=f"echo saved >{file}", after=f"echo later >{file}"))["stored"]
    assert site.repository.restic("dump", stored["snapshot"], f"/{stored['entry']}/file") == b"saved\n"
    assert (file.read_text(), site.owed) == ("later\n", [])


def test_a_failed_first_command_is_undone_and_spares_the_other_data(site):
    site.task("shop.1.abc", "shop")
    site.task("blog.1.abc", "blog")
    result = site.back_up(site.hook(before=site.says("on", 3)), sources=["shop", "blog"])
    assert "before the backup of shop.1: it exited with status 3: said on" in result["msg"]
    assert [stored["source"] for stored in result["stored"]] == ["blog"]
    assert site.trace == ["on", "off", "pause"]


def test_a_failed_dump_is_followed_by_the_second_command(site):
    site.task("shop.1.abc", "shop")
    assert site.back_up(site.hook(), method="dump", task="shop.1.abc", dump=site.says("dump", 1))["failed"]
    assert site.trace == ["on", "dump", "off"]


def test_a_failed_second_command_keeps_the_copy_and_is_replaced_by_its_correction(site):
    site.task("shop.1.abc", "shop")
    result = site.back_up(site.hook(after=site.says("typo", 127)), method="live")
    assert "said typo" in result["msg"] and len(result["stored"]) == 1 and site.owed == ["shop.1"]
    assert not site.back_up(site.hook(), sources=()).get("failed")
    assert (site.trace, site.owed) == (["on", "typo", "off"], [])


@pytest.mark.parametrize("other", ["shop.10.abc", "shop.2.abc", "shop2.1.abc"])
def test_no_command_runs_in_another_task(site, other):
    site.task(other, "shop")
    site.owe()
    assert not site.back_up(site.hook()).get("failed")
    assert (site.trace, site.owed) == (["pause"], ["shop.1"])


@pytest.mark.parametrize(("task", "trace"), [("shop.1.successor", ["recorded"]), ("blog.1.abc", [])])
def test_a_command_that_the_service_no_longer_has_gets_one_last_try(site, task, trace):
    site.task(task, "shop")
    site.owe()
    site.back_up(sources=())
    assert (site.trace, site.owed) == (trace, [])
