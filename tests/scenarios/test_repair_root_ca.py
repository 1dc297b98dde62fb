# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A swarm whose root CA has expired is repaired with the command that health prints."""

from __future__ import annotations

import re
import shlex

import pytest
from helpers import damage
from helpers.damage import Application, keys
from helpers.restore import engine_off, identity
from helpers.runner import STATS

from quorate_lab import Lab
from quorate_lab.process import wait_until

#: All hosts share one clock, so the swarm is created by a copy of dockerd with another RootCAExpiration (moby/swarmkit
#: ca/certificates.go). A root CA is backdated by five minutes, which leaves one to two.
SHORT_LIVED = """set -e
sed s/630720000s/000000390s/ $(command -v dockerd) >/root/dockerd; chmod +x /root/dockerd
mount --bind /root/dockerd $(command -v dockerd); systemctl restart docker; umount --lazy $(command -v dockerd)
"""
ROOT_CA = "openssl x509 -noout -in /var/lib/docker/swarm/certificates/swarm-root-ca.crt"
REPAIR = re.compile(r"ansible-playbook -i .*? quorate\.swarm\.repair((?: -e \w+=\w+)*)")
RENEWED = ("root CA", "manager token", "worker token")


def expired_swarm(lab: Lab, *, autolock: bool, home: str) -> Application:
    m1 = lab.hosts["m1"]
    m1.run(SHORT_LIVED)
    lab.form_swarm(autolock=autolock, addresses={})
    application = Application.deploy(m1, lab.hosts[home])
    wait_until(lambda: m1.run(f"{ROOT_CA} -checkend 0", check=False).returncode, timeout=150, what="expiry", interval=2)
    return application


@pytest.mark.parametrize(
    ("managers", "autolock", "home", "restarted"),
    [(1, False, "w1", ""), (1, True, "w1", "m1"), (3, True, "m2", "m3")],
    ids=["running", "restarted", "several"],
)
def test_the_printed_remedy_keeps_secrets_and_data(lab_factory, playbook, managers, autolock, home, restarted):
    with lab_factory(managers, 1, form_swarm=False) as lab:
        application = expired_swarm(lab, autolock=autolock, home=home)
        m1 = application.manager
        public_key = m1.run(f"{ROOT_CA} -pubkey").stdout
        if restarted:
            engine_off(lab.hosts[restarted])
            damage.try_to_start(lab.hosts[restarted])

        refused = playbook(lab, "renew_trust", {"renew_trust_confirmed": True}, check_rc=False)
        assert refused.rc == 2 and REPAIR.search(refused.stdout)
        options = {**keys(lab), "health_fail_on": "never", "health_settle_timeout": 0}
        health = playbook(lab, "health", options, env=STATS).stats["quorate_health"]
        print("\n".join(health["lines"]))
        remedies = {each["id"]: each["remedy"] for each in health["swarms"][0]["findings"]}
        assert REPAIR.search(remedies["root_ca_expired"])
        assert not any("renew_trust" in remedy for remedy in remedies.values())

        printed = shlex.split(REPAIR.search(remedies["engine_cannot_start"])[1])
        run = playbook(lab, "repair", keys(lab), [*printed, "-e", "repair_confirmed=true"])

        plan = run.told("Plan the repair")
        print("\n".join(plan))
        assert "PRIVATE KEY" not in run.stdout and "SWMTKN" not in run.stdout
        rejoined = tuple(line.partition(":")[0] for line in plan if "will join again" in line)
        assert len(rejoined) == managers - 1 and "w1" not in rejoined
        application.identity.update({name: value for name, value in identity(m1).items() if name in RENEWED})
        application.check(new_nodes=rejoined)
        for host in lab.hosts.values():
            host.run(f"{ROOT_CA} -checkend {19 * 365 * 86400}")
            assert host.run(f"{ROOT_CA} -pubkey").stdout == public_key
        if not autolock:
            playbook(lab, "renew_trust", {"renew_trust_confirmed": True, "renew_trust_older_than": 0})
            assert m1.run(f"{ROOT_CA} -pubkey").stdout != public_key
