# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The shell scripts that the data figures compare with. They act on the service db and its volume db-data."""

from __future__ import annotations

#: Run on the node.
_SERVICE = r"""
volumes=/var/lib/docker/volumes
containers() { docker ps --quiet --filter label=com.docker.swarm.service.name=db; }
stop() {
    docker service scale --detach db=0 >/dev/null
    while [ -n "$(containers)" ]; do sleep 0.1; done
}
start() {
    docker service scale --detach db=1 >/dev/null
    until docker service ps --filter desired-state=running --format '{{.CurrentState}}' db | grep -q ^Running; do
        sleep 0.1
    done
}
"""
STOP_AND_TAR = f"""
set -eu
{_SERVICE}
stop
tar czf /var/lib/docker/by-hand.tar.gz -C $volumes/db-data _data
start
"""

#: Run on the controller. Arguments: the directory of the repository, a free port, and the ssh command.
#: on_node runs its standard input on the node, where restic then reaches the volumes through ssh.
_CONTROLLER = rf"""
set -euo pipefail
repository=$1 port=$2; shift 2
ssh=("$@")
work=$(mktemp -d)
export RCLONE_USER=node RCLONE_PASS=$(od -An -N16 -tx1 /dev/urandom | tr -d ' ')
rclone serve restic --quiet --append-only --config=/dev/null --addr="127.0.0.1:$port" "$repository/volumes" &
server=$!
trap 'kill $server; rm -r "$work"' EXIT
points() {{ restic --repo "$repository/points" "$@"; }}
on_node() {{
    until (: <"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do kill -0 $server || exit; sleep 0.02; done
    {{
        echo "export RESTIC_PASSWORD=$NODE_PASSWORD RESTIC_REPOSITORY=rest:http://node:$RCLONE_PASS@127.0.0.1:19000/"
        cat - /dev/fd/3
    }} 3<&0 <<'SERVICE' | "${{ssh[0]}}" -o ExitOnForwardFailure=yes -R "19000:127.0.0.1:$port" "${{ssh[@]:1}}" sh -eu
{_SERVICE}
SERVICE
}}
"""
BACKUP = rf"""
{_CONTROLLER}
points cat config >/dev/null
# tar exits with 1 when the log grows meanwhile
"${{ssh[@]}}" 'tar czf - -C /var/lib/docker swarm || [ $? = 1 ]' >"$work/swarm.tar.gz"
on_node >"$work/manifest.json" <<'END'
restic cat config >/dev/null
copy=$(mktemp -d $volumes/.by-hand-XXXXXX)
container=$(containers)
docker pause $container >/dev/null
cp -a --reflink=auto $volumes/db-data/_data $copy/data
docker unpause $container >/dev/null
cd $copy
restic backup --json --quiet --force data </dev/null | grep '"summary"'
rm -r $copy
END
(cd "$work" && points backup --quiet manifest.json swarm.tar.gz)
RESTIC_PASSWORD=$NODE_PASSWORD restic --repo "$repository/volumes" snapshots --no-lock --json >/dev/null &
points snapshots --no-lock --json >/dev/null
wait $!
"""
RESTORE = rf"""
{_CONTROLLER}
snapshot=$(points dump --no-lock latest /manifest.json | sed 's/.*"snapshot_id":"\([0-9a-f]*\)".*/\1/')
on_node <<END
download=\$(mktemp -d \$volumes/.by-hand-XXXXXX)
restic restore --quiet --no-lock --target \$download $snapshot </dev/null
sync --file-system \$download
stop
mv \$volumes/db-data/_data \$download/before
mv \$download/data \$volumes/db-data/_data
start
END
"""
