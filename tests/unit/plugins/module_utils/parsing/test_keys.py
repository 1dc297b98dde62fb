# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Unlock keys are found in every form, and no module prints them."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.argspec import UNLOCK_KEYS
from ansible_collections.quorate.swarm.plugins.module_utils.module import run
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.keys import parse_unlock_keys, secret_parts
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys

BODY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8"  # the bytes 0 to 31
KEY = f"SWMKEY-1-{BODY}"
DOCKER = f"""To unlock a swarm manager after it restarts, run the `docker swarm unlock`
command and provide the following key:

    {KEY}

Please remember to store this key in a password manager, since without it you
will not be able to restart the manager.
"""
FORMS = [
    [KEY],
    KEY,
    f" {KEY} ",
    f"{KEY}\n",
    [f"{KEY}\n"],
    f"{KEY}\r\n",
    f"\t{KEY}",
    f"\ufeff{KEY}",
    f"{KEY}\u00a0",
    f"{KEY},{KEY}",
    f"{KEY}, {KEY}",
    f"{KEY},",
    f"{KEY} {KEY}",
    f"[{KEY}]",
    f'["{KEY}"]',
    DOCKER,
    [DOCKER],
    DOCKER.splitlines(),
    " ".join(DOCKER.split()),
    BODY,
]


def main():
    run(lambda host: {"decoded": list(map(list, node_keys.parse_unlock_keys(host.params["unlock_keys"])))}, UNLOCK_KEYS)


@pytest.mark.parametrize("option", ["unlock_keys", "unlock_key"])
@pytest.mark.parametrize("given", FORMS, ids=range(len(FORMS)))
def test_every_form_is_the_same_key_and_masked(run_module, option, given):
    result = run_module(main, **{option: given})
    assert result["decoded"] == [list(range(32))]
    assert BODY not in json.dumps(result)
    assert parse_unlock_keys(given) == [KEY]
    assert secret_parts(given) == [KEY, BODY]


@pytest.mark.parametrize(
    ("damaged", "cause"),
    [(KEY[:-1], "52 characters"), (KEY + "x", "52 characters"), (f"SWMTKN-1-{BODY}", "a join token")],
)
def test_a_damaged_key_beside_a_good_one_is_refused_and_masked(run_module, damaged, cause):
    result = run_module(main, unlock_keys=f"{KEY}, {damaged}")
    assert "unlock key 2 of 2" in result["msg"]
    assert cause in result["msg"]
    assert BODY[:20] not in json.dumps(result)


def test_keys_are_masked_when_another_option_is_wrong(run_module):
    result = run_module(main, unlock_keys=f"{KEY},{KEY}", no_such_option=1)
    assert result["failed"]
    assert BODY not in json.dumps(result)
