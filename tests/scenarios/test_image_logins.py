# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A blank host pulls from a private registry with the login that each service has stored, unless that has expired."""

from __future__ import annotations

import re

from helpers import markers, registry
from helpers.markers import Site

RESTORE = ("restore", "swarm_recovery_point=latest", "restore_confirmed=true", "swarm_wait_timeout=40")


def test_a_valid_login_is_restored_and_an_expired_one_gets_a_remedy_that_works(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        host = lab.hosts["m1"]
        with registry.serving(host, tmp_path, users=("valid", "expired")):
            for name in ("valid", "expired"):
                image = f"{registry.ADDRESS}/{name}:1"
                registry.build(host, image, f"touch /{name}")
                registry.log_in(host, name)
                host.docker("push", image)
                markers.create(host, name, name, "--with-registry-auth", "--no-resolve-image=false", image=image)
            before = markers.identities(markers.tasks(lab, 2))
            site.run("backup_data", "swarm_accepted_findings=recovery_gap:image")  # the registry is on the node
        lab.rm("m1")
        fresh = lab.add("m1", address=host.address)

        with registry.serving(fresh, tmp_path, users=("valid", "renewed")):
            assert fresh.run(["docker", "pull", f"{registry.ADDRESS}/valid:1"], check=False).returncode != 0
            run = site.run(*RESTORE, check_rc=False)
            output = run.readable()
            assert run.rc != 0
            assert set(re.findall(r"FAILED service_below_replicas \((\w+)\)", output)) == {"expired"}, output
            assert markers.identities(markers.tasks(lab, 1)) == {"valid.1": before["valid.1"]}

            remedy = re.search(r"docker login, then:\s+(docker service update .*? expired)\b", output)
            assert remedy, output
            registry.log_in(fresh, "renewed")
            fresh.run(remedy[1])
            site.run(*RESTORE)
            assert markers.identities(markers.tasks(lab, 2)) == before
        assert markers.empty_starts([fresh]) == []
        assert not [spec for spec in markers.specs(fresh).values() if "parked" in spec or "hold" in spec]
