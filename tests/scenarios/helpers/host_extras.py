# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an administrator adds to a host by hand: a network share, and a plugin for logs and volumes."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator

from quorate_lab import Host

#: A FUSE mount whose server never reads a request. Every access blocks, as on a hard NFS mount without its server.
_DEAD_SHARE = """
import ctypes, os, signal, sys
descriptor = os.open("/dev/fuse", os.O_RDWR)
options = b"fd=%d,rootmode=40000,user_id=0,group_id=0" % descriptor
if ctypes.CDLL(None).mount(b"files:/export", os.fsencode(sys.argv[1]), b"fuse.sshfs", 0, options) == 0:
    signal.pause()
"""
#: It discards all logs, and has one directory for all volumes.
_PLUGIN = """
import http.server, json, socketserver
volumes = {}
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"] or 0)) or "{}") or {}
        name = request.get("Name")
        if self.path.endswith(".Create"):
            volumes[name] = {"Name": name}
        answer = {"Volume": volumes.get(name), "Volumes": list(volumes.values()), "Mountpoint": "/volume"}
        self.send_response_only(200)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())
socketserver.ThreadingUnixStreamServer("/run/docker/plugins/plugin.sock", Handler).serve_forever()
"""


@contextlib.contextmanager
def dead_share(host: Host, point: str) -> Iterator[None]:
    host.run(f"mkdir -p {point}; test -e /dev/fuse || mknod /dev/fuse c 10 229")
    host.run(["systemd-run", "--unit=dead-share", "python3", "-c", _DEAD_SHARE, point])
    host.run("timeout 30 sh -c 'until grep -q fuse.sshfs /proc/mounts; do sleep 0.2; done'")
    try:
        yield
    finally:
        host.run(f"systemctl stop dead-share; umount --lazy {point}")


def install_plugin(host: Host, name: str) -> None:
    """Install a managed plugin, which runs on the host's Python."""
    config = {
        "entrypoint": ["/usr/bin/python3", "-c", _PLUGIN],
        "interface": {"socket": "plugin.sock", "types": ["docker.logdriver/1.0", "docker.volumedriver/1.0"]},
        "mounts": [{"type": "bind", "source": "/usr", "destination": "/usr", "options": ["rbind", "ro"]}],
        "network": {"type": "host"},
    }
    host.run("mkdir -p /root/plugin/rootfs/volume && ln -s usr/lib usr/lib64 /root/plugin/rootfs")
    host.run(["sh", "-c", 'printf %s "$0" >/root/plugin/config.json', json.dumps(config)])
    host.docker("plugin", "create", name, "/root/plugin")
    host.docker("plugin", "enable", name)
