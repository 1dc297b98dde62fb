# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever happened to a key before, a rotation replaces it, reports what the swarm has, and changes nothing else."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from cases import KEY, RED
from interpreter import Killed, PlainFile, Run
from simulated.facts import fingerprint, new_key
from test_plans import Site

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadEscrow


class Rotating(Run):
    """Records the calls of swarm_unlock_key. A trouble replaces the call that changes the key."""

    def __init__(self, site, trouble=None, **options):
        self.trouble = trouble
        self.key_calls = []
        variables = {f"rotate_unlock_key_{name}": value for name, value in options.items()}
        variables["swarm_escrow_file"] = str(site.controller / "escrow.yml")
        super().__init__(site.world, "rotate_unlock_key", variables)

    def _answer(self, name, options, host, check):
        answer = super()._answer
        if name == "swarm_unlock_key":
            self.key_calls.append(options)
            if self.trouble and "rotate" in options:
                return self.trouble(lambda: answer(name, options, host, check))
        return answer(name, options, host, check)

    @property
    def keys_in_use(self):
        return [entry.key for entry in self.escrow.entries() if not entry.retired]


def swarm_with(tmp_path, key):
    site = Site(tmp_path, None)
    site.world.add_swarm(RED, ["m1", "m2", "m3"], key=key)
    assert not Rotating(site, policy="never").failures
    return site


def key_of(site):
    return site.world.swarms[RED]["key"]


def copies_of(site):
    return [host["copy"] for host in site.world.hosts.values() if "copy" in host]


def killed_before(change):
    raise Killed


def killed_after(change):
    change()
    raise Killed


def dropped_before(change):
    return {"unreachable": True, "msg": "Connection closed"}


def dropped_after(change):
    change()
    return dropped_before(change)


def repeated_by_ssh(change):
    found = change()["unlock_key_fingerprint"]
    return {"failed": True, "error": "refused", "msg": "it was changed meanwhile", "unlock_key_fingerprint": found}


@pytest.mark.parametrize("interruption", [None, killed_before, killed_after])
def test_a_key_that_somebody_made_by_hand_is_stored_and_replaced(tmp_path, interruption):
    site = swarm_with(tmp_path, KEY)
    if interruption:
        with pytest.raises(Killed):
            Rotating(site, interruption)
    seen = new_key(KEY, 99)
    site.world.swarms[RED]["key"] = seen
    run = Rotating(site)
    assert not run.failures
    assert run.keys_in_use == [key_of(site)] != [seen]
    assert seen in [entry.key for entry in run.escrow.entries()]
    assert len(run.key_calls) == 7


def test_every_manager_has_a_copy_of_its_key_file_until_the_new_key_is_stored(tmp_path):
    site = swarm_with(tmp_path, KEY)
    with pytest.raises(Killed):
        Rotating(site, killed_after)
    assert copies_of(site) == [KEY] * 3
    made = key_of(site)
    assert Rotating(site, policy="never").keys_in_use == [made]
    assert copies_of(site) == []


@pytest.mark.parametrize("options", [{"policy": "always"}, {"policy": "older_than", "older_than": 0}])
def test_an_explicit_policy_applies_while_autolock_is_declared(tmp_path, options):
    site = swarm_with(tmp_path, KEY)
    assert not Rotating(site, autolock="enabled", **options).failures
    assert key_of(site) != KEY


@pytest.mark.parametrize("options", [{"policy": "never"}, {"policy": "older_than"}, {"autolock": "enabled"}])
def test_a_run_with_nothing_to_do_writes_nothing(tmp_path, options):
    site = swarm_with(tmp_path, KEY)
    run = Rotating(site, **options)
    assert (run.failures, key_of(site)) == ({}, KEY)
    assert not any(call.get("keep_key_file") for call in run.key_calls)


@pytest.mark.parametrize("trouble", [dropped_before, dropped_after, repeated_by_ssh])
@pytest.mark.parametrize(
    ("key", "autolock", "change"),
    [(KEY, "unchanged", "rotate"), ("", "enabled", "enable"), (KEY, "disabled", "disable")],
)
def test_the_result_is_what_the_swarm_has(tmp_path, trouble, key, autolock, change):
    site = swarm_with(tmp_path, key)
    run = Rotating(site, trouble, autolock=autolock)
    (stats,) = run.answers["quorate_rotate_unlock_key"]["swarms"]
    is_done = trouble is not dropped_before
    assert (stats["previous"], stats["current"]) == (fingerprint(key), fingerprint(key_of(site)))
    assert (stats["good"], not run.failures) == (is_done, is_done)
    assert stats["change"] == (change if is_done else None)
    assert run.keys_in_use == ([key_of(site)] if key_of(site) else [])
    assert copies_of(site) == []


@pytest.mark.parametrize(("key", "autolock"), [(KEY, "unchanged"), ("", "enabled")])
def test_no_key_is_made_that_the_escrow_cannot_take(tmp_path, monkeypatch, key, autolock):
    site = swarm_with(tmp_path, key)
    monkeypatch.setattr(PlainFile, "replace", Mock(side_effect=BadEscrow("write the escrow", "it is read-only")))
    failures = str(Rotating(site, autolock=autolock).failures)
    assert (key_of(site), copies_of(site)) == (key, [])
    assert "it is read-only" in failures
    assert "before a manager restarts" not in failures


def rotated_by_hand_and_locked(tmp_path):
    """The escrow lacks the current key, and m3 has restarted."""
    site = swarm_with(tmp_path, KEY)
    site.world.swarms[RED]["key"] = new_key(KEY, 99)
    site.world.stop("m3")
    site.world.start("m3")
    return site


@pytest.mark.parametrize(
    "options", [{"policy": "never"}, {"policy": "never", "autolock": "enabled"}, {"autolock": "enabled"}]
)
def test_a_quorum_is_enough_to_store_the_key_that_unlocks_a_manager(tmp_path, options):
    site = rotated_by_hand_and_locked(tmp_path)
    current = key_of(site)
    escrow = {"swarm_escrow_file": str(site.controller / "escrow.yml")}
    assert "rotate_unlock_key_policy=never" in str(Run(site.world, "unlock", escrow).failures)

    stored = Rotating(site, **options)
    assert (stored.failures, sorted(stored.keys_in_use)) == ({}, sorted([current, KEY]))
    assert not Run(site.world, "unlock", escrow).failures
    assert not site.world.hosts["m3"]["locked"]
    assert Rotating(site, **options).keys_in_use == [current]


@pytest.mark.parametrize(
    "options",
    [
        {},
        {"policy": "older_than"},
        {"policy": "always", "autolock": "enabled"},
        {"policy": "never", "autolock": "disabled"},
    ],
)
def test_a_change_of_the_key_still_needs_every_manager(tmp_path, options):
    site = rotated_by_hand_and_locked(tmp_path)
    current = key_of(site)
    assert "rotate_unlock_key_missing_managers" in str(Rotating(site, **options).failures)
    assert key_of(site) == current


def test_switching_autolock_on_still_needs_every_manager(tmp_path):
    site = swarm_with(tmp_path, "")
    site.world.stop("m3")
    assert "rotate_unlock_key_missing_managers" in str(Rotating(site, policy="never", autolock="enabled").failures)
    assert key_of(site) == ""
