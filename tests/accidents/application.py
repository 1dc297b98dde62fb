# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The images of a web application that keeps each record as a row in its database and as a file among its uploads.

It logs in to the database with its secret, and reads its config at the start. `GET /cgi-bin/api` lists its settings and
records, and `GET /cgi-bin/api?RECORD` stores a record.
"""

from __future__ import annotations

import hashlib
import io
import json
import tarfile
from collections.abc import Mapping
from functools import cache

from quorate_lab import Host, LabError, databases, state

PORT = 8080
UPLOADS = "/uploads"
CONFIG = "/etc/app.conf"
SECRET = "password"
#: 1.0 and 1.1 work. 1.2 crashes at its start. 2.0 runs and writes, but no longer lists the uploads.
RELEASES = ("1.0", "1.1", "1.2", "2.0")

#: Adds the row in its argument, or prints all rows.
_CLIENTS = {
    "postgresql": f"""\
#!/bin/sh
[ "$1" ] && statement="INSERT INTO filler VALUES ('$1')" || statement="SELECT * FROM filler"
export PGPASSWORD="$(cat /run/secrets/{SECRET})" PGCONNECT_TIMEOUT=5
exec psql -h "$DB_HOST" -U postgres -XAtqw -c "$statement" postgres
""",
    "valkey": f"""\
#!/bin/sh
[ "$1" ] && set -- SADD rows "$1" || set -- SMEMBERS rows
REDISCLI_AUTH="$(cat /run/secrets/{SECRET})" exec valkey-cli -e -t 5 -h "$DB_HOST" "$@"
""",
}
DATABASES = tuple(_CLIENTS)
_SERVER = f"""\
#!/bin/sh
set -e
[ "$1" = serve ] || {{ echo "unknown command: $1" >&2; exit 64; }}
[ "$RELEASE" != 1.2 ] || {{ echo "cannot load the module uploads" >&2; exit 1; }}
grep -q '^title=' {CONFIG} || {{ echo "{CONFIG} has no title" >&2; exit 78; }}
test -s /run/secrets/{SECRET} || {{ echo "the secret is missing" >&2; exit 78; }}
if rows 2>&1 | grep -E 'WRONGPASS|authentication failed' >&2; then exit 77; fi
[ "$RELEASE" != 2.0 ] || echo 2 > {UPLOADS}/.format
trap 'exit 0' TERM
httpd -f -p {PORT} -h /www &
[ "$WITHOUT_DATABASE" = exit ] || wait
while rows > /dev/null || {{ sleep 1; rows > /dev/null; }}; do sleep 3 & wait $!; done
exit 69
"""
_API = f"""\
#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
if [ "$QUERY_STRING" ]; then
    rows "row-$QUERY_STRING" > /dev/null && echo "row-$QUERY_STRING"
    echo "file-$QUERY_STRING" > "{UPLOADS}/$QUERY_STRING" && echo "file-$QUERY_STRING"
    exit
fi
echo "release=$RELEASE"
echo "mode=$MODE"
cat {CONFIG}
rows && echo database=connected
[ "$RELEASE" = 2.0 ] || cat {UPLOADS}/*
"""


def image_name(database: str, release: str) -> str:
    return f"lab-app-{database}:{release}"


def load(host: Host, database: str) -> None:
    """Import the images of a database and of its application, unless the host has them."""
    databases.load(host, database)
    if host.api("GET", f"/images/{image_name(database, RELEASES[-1])}/json")[0] == 200:
        return
    status, answer = host.api("POST", "/images/load?quiet=1", _archive(database), timeout=180)
    if status != 200 or "error" in str(answer):
        raise LabError(f"import the application on {host.name}: {status} {answer}")


@cache
def _archive(database: str) -> bytes:
    """Return all releases for `docker load`. They get their client from the layer of the database's image."""
    with tarfile.open(databases.build(state.home(), database)) as archive:
        base = {name: archive.extractfile(name).read() for name in ("config.json", "layer.tar")}
    scripts = {"usr/local/bin/app": _SERVER, "usr/local/bin/rows": _CLIENTS[database], "www/cgi-bin/api": _API}
    layer = _tar({name: text.encode() for name, text in scripts.items()} | {f"{UPLOADS[1:]}/.keep": b""})
    files = {"base.tar": base["layer.tar"], "app.tar": layer}
    manifest = []
    for release in RELEASES:
        config = json.loads(base["config.json"])
        environment = [config["config"]["Env"][0], f"RELEASE={release}"]
        config["config"] = {"Env": environment, "Entrypoint": ["app"], "Cmd": ["serve"]}
        config["rootfs"]["diff_ids"].append(f"sha256:{hashlib.sha256(layer).hexdigest()}")
        files[f"{release}.json"] = json.dumps(config).encode()
        tags = [image_name(database, release)]
        manifest.append({"Config": f"{release}.json", "RepoTags": tags, "Layers": ["base.tar", "app.tar"]})
    return _tar({**files, "manifest.json": json.dumps(manifest).encode()})


def _tar(files: Mapping[str, bytes]) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), 0o755
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()
