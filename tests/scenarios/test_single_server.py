# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and commands of docs/start/single_server.md work as written, on hosts that are their own controller."""

from __future__ import annotations

import re
import shutil
from pathlib import Path

import pytest
from helpers.backup import unit
from helpers.control_host import as_ops, heartbeats, install_ansible, start_monitor
from helpers.data import PASSWORD, Repository
from helpers.manual import DOCS, code_blocks, example_files
from helpers.runner import check_no_secret, collections_path
from helpers.s3 import s3_server

PAGE = (DOCS / "start/single_server.md").read_text()
INSTALL, AUTOLOCK, BACK_UP, PLAN, RESTORE = code_blocks(PAGE, "console")
KEPT_WITH_AUTOLOCK = re.findall(r"`(.+?)`", re.search(r"\*\*Keep (`.+) in your password manager", PAGE)[1])
CREATE = "docker service create --quiet --no-resolve-image --stop-signal=KILL"
DEPLOY = f"""set -e
mkdir -p /srv/shop/uploads; echo setting >/srv/shop/shop.conf; echo picture >/srv/shop/uploads/file
echo token | docker secret create token -
docker run --name build busybox sh -c 'echo program >/program'; docker commit build shop:1; docker rm build
{CREATE} --name shop --secret token --mount src=orders,dst=/data --mount type=bind,src=/srv/shop/uploads,dst=/uploads \
    --mount type=bind,src=/srv/shop/shop.conf,dst=/shop.conf,ro shop:1 sleep 1d
"""


def type_commands(server, commands, status=0):
    done = as_ops(server, commands, check=False)
    check_no_secret(done.stdout, [commands])
    print(done.stdout)
    assert done.returncode == status, server.run("journalctl --output=cat --unit='quorate-*'", check=False).stdout
    return done.stdout


def set_up(server, bucket, kept_files=None):
    """Install the programs, and the page's files or the kept ones. Without sshd, only a local connection can work."""
    server.run("systemctl stop ssh")
    install_ansible(server)
    shutil.copy("/usr/bin/rclone", server.disk / "usr/bin")
    home = server.disk / "home/ops"
    checkout = Path(collections_path(), "ansible_collections/quorate/swarm")
    shutil.copytree(checkout, home / "checkout", ignore=shutil.ignore_patterns(".*", "build", "__pycache__"))
    monitor = start_monitor(server, "daily", "healthchecks")
    placeholders = {
        "s3:https://s3.example.org/swarm-data": bucket.repository(),
        "LONG_RANDOM_PASSWORD": PASSWORD,
        "S3_KEY_ID": bucket.environment["AWS_ACCESS_KEY_ID"],
        "S3_SECRET_KEY": bucket.environment["AWS_SECRET_ACCESS_KEY"],
        "https://healthchecks.example.org/ping/DAILY_UUID": monitor,
    }
    page = PAGE
    for placeholder, value in placeholders.items():
        assert placeholder in page
        page = page.replace(placeholder, value)
    (home / "swarm").mkdir()
    for name, content in (kept_files or example_files(page)).items():
        # Unlike a real monitor, the test's monitor is lost with its server.
        (home / "swarm" / name).write_text(re.sub(r"(?<=swarm_heartbeat_url: ).*", monitor, content))
    server.run("chown -R ops /home/ops")
    type_commands(server, f"cd checkout\n{INSTALL}")


def back_up(server):
    assert type_commands(server, BACK_UP).count("1 of 1 service would return") == 2  # the backup and its verification
    assert heartbeats(server, "daily").count("up") == 1
    assert "down" not in heartbeats(server, "daily")
    assert unit(server, "quorate-swarm-backup.timer", "ActiveState")["ActiveState"] == "active"


def in_shop(server, script):
    return server.docker("exec", server.docker("ps", "--quiet", "--filter=name=shop.1"), "sh", "-ec", script)


@pytest.mark.timeout(1800)
def test_from_the_setup_to_the_recovery_on_another_machine(lab_factory):
    with lab_factory(managers=1, workers=0) as lab, s3_server(lab) as bucket:
        old = lab.host("m1")
        old.run(DEPLOY)
        in_shop(old, "echo order >/data/file")
        set_up(old, bucket)
        back_up(old)

        new = lab.add("other")
        lab.rm("m1")
        new.docker("image", "prune", "--all", "--force")
        set_up(new, bucket)
        assert "All checks passed" in type_commands(new, PLAN.replace("OLD_ADDRESS", old.address), status=2)
        type_commands(new, RESTORE.replace("OLD_ADDRESS", old.address))
        found = in_shop(new, "cat /program /shop.conf /uploads/file /data/file /run/secrets/token")
        assert found.split() == ["program", "setting", "picture", "order", "token"]
        back_up(new)

        # The anonymous volume hides a part of the selected one, so this service would lose its data.
        new.run(
            f"{CREATE} --name wiki --mount src=wiki,dst=/w --mount dst=/w/pages shop:1 sh -c 'date >/w/pages/1; sleep 1d'"
        )
        assert new.run("systemctl start quorate-swarm-backup", check=False, timeout=600).returncode
        assert heartbeats(new, "daily")[-1] == "down"
        assert [point.is_complete for point in Repository.in_bucket(bucket).points()] == [True] * 3


def replace_server(lab, old, name, bucket, kept_files):
    new = lab.add(name)
    lab.rm(old.name)
    new.docker("image", "prune", "--all", "--force")
    set_up(new, bucket, kept_files)
    return new


def unwrapped(output):
    return " ".join(output.split())


@pytest.mark.timeout(2700)
def test_two_disasters_with_autolock_need_only_the_files_that_were_kept_at_the_setup(lab_factory):
    with lab_factory(managers=1, workers=0, autolock=True) as lab, s3_server(lab) as bucket:
        first = lab.host("m1")
        first.run(DEPLOY)
        in_shop(first, "echo first-order >/data/file")
        set_up(first, bucket)
        type_commands(first, AUTOLOCK)
        kept_files = {name: (first.disk / "home/ops/swarm" / name).read_text() for name in KEPT_WITH_AUTOLOCK}
        back_up(first)

        second = replace_server(lab, first, "second", bucket, kept_files)
        without_address = PLAN.replace(" -e restore_lost_managers=OLD_ADDRESS", "")
        assert first.address in type_commands(second, without_address, status=2)
        assert "already restored" not in unwrapped(type_commands(second, RESTORE.replace("OLD_ADDRESS", first.address)))
        in_shop(second, "echo second-order >>/data/file")
        second.run("echo later | docker secret create later -")
        back_up(second)

        third = replace_server(lab, second, "third", bucket, kept_files)
        third.docker("swarm", "init", f"--advertise-addr={third.address}")
        refusal = unwrapped(type_commands(third, PLAN.replace("OLD_ADDRESS", second.address), status=2))
        assert "server is in a swarm of its own" in refusal
        third.run(re.search(r"run '(.+?)' on server", refusal)[1])
        restore = RESTORE.replace("OLD_ADDRESS", second.address)
        type_commands(third, restore)
        found = in_shop(third, "cat /program /shop.conf /uploads/file /data/file /run/secrets/token")
        assert found.split() == ["program", "setting", "picture", "first-order", "second-order", "token"]
        assert third.docker("secret", "ls", "--format={{.Name}}").split() == ["later", "token"]
        assert third.docker("info", "--format={{.Swarm.Cluster.Spec.EncryptionConfig.AutoLockManagers}}") == "true"

        rerun = unwrapped(type_commands(third, restore))
        assert "already restored from this archive" in rerun and "already restored from recovery point" in rerun
