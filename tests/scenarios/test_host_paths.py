# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Links between mounts, files in system directories and disposable directories return on a new host."""

from __future__ import annotations

from helpers.markers import Site

FILES = """
set -e
mkdir -p /disk && mount -t tmpfs -o mode=751,size=4g disk /disk
mkdir -p /disk/site /disk/inbox /disk/pages /opt/t/nginx_cache /etc/ssl/certs
cd /opt/t
echo page >/disk/site/f && ln -s /disk/site www
echo scan >/disk/inbox/f && ln -s /disk/inbox inbox
for mode in rw ro; do
    mkdir -p $mode/app/releases/5/public $mode/le/archive/x $mode/le/live/x
    echo code | tee $mode/app/f $mode/app/releases/5/public/f $mode/le/cli.ini
    ln -s releases/5 $mode/app/current
    echo certificate >$mode/le/archive/x/1.pem && ln -s ../../archive/x/1.pem $mode/le/live/x/fullchain.pem
done
chown -hR 33:34 rw inbox nginx_cache /disk/pages && chmod 750 rw nginx_cache
echo certificate >/etc/ssl/certs/site.crt
echo script >/usr/local/bin/entry.sh && chmod 755 /usr/local/bin/entry.sh
echo Europe/Oslo >/etc/timezone
"""
LISTING = """
paths='/disk /opt/t /etc/ssl/certs/site.crt /usr/local/bin/entry.sh'
find $paths -printf '%p %y %U:%G %m %l\\n' -type f -exec md5sum {} + | sort
"""
NESTED = ("app", "app/current/public", "le", "le/live/x/fullchain.pem")
BOUND_CACHE = "src=page_cache,dst=/pages,volume-opt=type=none,volume-opt=o=bind,volume-opt=device=/disk/pages"


def bound(*paths, read_only=False):
    return [f"type=bind,src={path},dst=/{path.replace('/', '_')},readonly={read_only}" for path in paths]


MOUNTS = {
    "cms": bound("/disk/site", "/disk/inbox", *(f"/opt/t/rw/{name}" for name in NESTED[::2])),
    "reader": bound("/opt/t/inbox", *(f"/opt/t/rw/{name}" for name in NESTED[1::2])),
    "web": bound("/opt/t/www", *(f"/opt/t/ro/{name}" for name in NESTED), read_only=True),
    "proxy": [
        *bound("/etc/ssl/certs/site.crt", "/etc/ssl/certs", "/etc/timezone", read_only=True),
        *bound("/usr/local/bin/entry.sh", "/opt/t/nginx_cache"),
        BOUND_CACHE,
    ],
}


def inside(host, service, command):
    return host.run(f"docker exec $(docker ps -qf name={service}) {command}").stdout.split()


def test_paths_return_as_they_were(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        old = lab.host("m1")
        old.run(FILES)
        for name, mounts in MOUNTS.items():
            options = " ".join(f"--mount={mount}" for mount in mounts)
            old.run(
                f"docker service create -q --no-resolve-image --stop-grace-period=1s --name={name} {options} busybox sleep 1d"
            )
        before = old.run(LISTING).stdout
        old.run("touch /opt/t/nginx_cache/stale")
        backup = site.run("backup_data", "swarm_disposable_volumes=*_cache").stdout
        dependencies = "".join(line for line in backup.splitlines() if "depends on" in line)
        assert "host path /etc/ssl/certs" in dependencies and "site.crt" not in dependencies

        lab.rm("m1")
        new = lab.add("m1", address=old.address)
        new.run("echo Etc/UTC >/etc/timezone")
        plan = site.run("restore", "swarm_recovery_point=latest", "--check").stdout
        assert "will create link /opt/t/www -> /disk/site" in plan
        assert "will create empty directory /opt/t/nginx_cache" in plan
        assert "/disk was a separate file system" in plan and "m1 lacks" not in plan
        new.run("test ! -e /opt/t && test ! -e /disk")

        site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true")
        assert new.run(LISTING).stdout == before
        assert inside(new, "proxy", "cat /_etc_timezone /_usr_local_bin_entry.sh") == ["Etc/UTC", "script"]
        inside(new, "cms", "touch /_disk_inbox/new /_disk_site/new")
        assert inside(new, "reader", "ls /_opt_t_inbox") == inside(new, "web", "ls /_opt_t_www") == ["f", "new"]

        site.run("restore_data", "restore_data=/etc/timezone", "restore_data_confirmed=true")
        assert inside(new, "proxy", "cat /_etc_timezone") == ["Europe/Oslo"]
