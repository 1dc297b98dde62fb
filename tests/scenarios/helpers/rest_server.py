# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""restic's own REST server, from Debian 13, on this machine's address in the subnet of a lab."""

from __future__ import annotations

import base64
import hashlib
import re
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from quorate_lab import Lab, image
from quorate_lab.process import wait_until


@contextmanager
def rest_server(lab: Lab, directory: Path, password: str, *, append_only: bool = False) -> Iterator[str]:
    """Serve a directory to the one user with this password. Yields the address of a repository, with that password."""
    tree = image.plain_tree(lab.files.home, "restserver", "trixie", ("restic-rest-server",))
    directory.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="rest-") as work:
        users, log = Path(work, "users"), Path(work, "log")
        users.write_text(f"user:{{SHA}}{base64.b64encode(hashlib.sha1(password.encode()).digest()).decode()}\n")
        argv = [
            *("setpriv", "--pdeathsig=KILL", str(tree / "usr/bin/restic-rest-server")),
            *(f"--listen={lab.network.gateway}:0", f"--path={directory}", f"--htpasswd-file={users}"),
            *(["--append-only"] if append_only else []),
        ]
        with log.open("w") as output, subprocess.Popen(argv, stdout=output, stderr=output) as server:

            def endpoints() -> list[str]:
                assert server.poll() is None, log.read_text()
                return re.findall(r"start server on (\S+)\n", log.read_text())

            try:
                wait_until(lambda: bool(endpoints()), timeout=60, what="the REST server")
                yield f"rest:http://user:{password}@{endpoints()[0]}/swarm"
            finally:
                server.kill()
