# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of renew_trust refuses what its rotations or its backup would refuse after the confirmation."""

from __future__ import annotations

import pytest
from cases import KEY, RED
from remedies.changed_answers import changed_answers
from remedies.user import User


@pytest.fixture
def user(tmp_path):
    made = User(tmp_path)
    made.world.add_swarm(RED, ["m1", "m2"], ["w1"], key=KEY)
    made.inventory["swarm_escrow_file"] = str(made.controller / "escrow.yml")
    return made


def refusal(user, **options):
    plan = user.run("renew_trust", **options)
    assert plan.failed and "All checks passed" not in plan.output, plan.output
    return plan.output


@pytest.mark.parametrize(
    ("options", "cause"),
    [
        ({"swarm_escrow_file": ""}, "there is no escrow"),
        ({"swarm_copies": ["/srv/copies", "/srv/copies"]}, "is named twice"),
        ({"backup_method": "warm"}, "backup_method must be one of"),
        ({"backup_method": "cold"}, "1 of 2 managers are reachable"),
        ({"backup_hosts": "w1"}, "the backup afterwards would fail: w1"),
        ({"backup_hosts": "m9"}, "the backup afterwards would fail: m9"),
    ],
)
def test_settings_that_an_inner_step_refuses(user, options, cause):
    assert cause in refusal(user, **options)


def test_an_escrow_that_cannot_be_read(user):
    (user.controller / "escrow.yml").write_text("$ANSIBLE_VAULT;\n[")
    assert "escrow" in refusal(user)


def test_an_external_ca(user):
    def add_external_ca(call, answer):
        if answer["cluster"]:
            answer["cluster"]["spec"]["external_cas"] = [{"protocol": "cfssl", "url": "https://ca.example.com"}]

    with changed_answers("swarm_info", add_external_ca):
        assert "an external CA issues the certificates" in refusal(user)


def test_an_accepted_outage_is_no_obstacle(user):
    user.confirm(user.run("renew_trust", backup_method="cold", backup_allow_control_plane_outage="true"))
    assert user.world.key("m1") != KEY
