# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Services that together use every field of the Engine API's ServiceSpec that the lab can run.

Left out are the fields for Windows (CredentialSpec, a config's Runtime, named pipes) and those that need a plugin
(PluginSpec, cluster volumes). An older engine ignores the fields that it does not know.
"""

from __future__ import annotations

import base64
import json
from typing import Any

from quorate_lab import Host

from .backup import ask

Json = dict[str, Any]

SECOND = 10**9
MEGABYTE = 2**20
#: The services with local data on the node that `deploy` calls home.
WITH_DATA = ("full", "plain", "shards", "hostnet")
JOBS = ("job", "globaljob")
CONTAINER_COUNT = 10
#: The port of the service on the host's own network.
HOST_NETWORK_PORT = 8085

#: Runs once from outside, so that no new container can make up for lost files. Arguments: directories.
_FILL = """
for directory; do
    cd "$directory"
    cat /proc/sys/kernel/random/uuid > index.html
    mkdir -p 'a b/empty' && echo private > 'a b/file' && ln 'a b/file' hard && mkfifo pipe
    ln -s 'a b/file' relative && ln -s /nowhere dangling
    chown -R 70:71 'a b' && chown -h 72:73 relative && chown 74:75 .
    chmod 2750 'a b' && chmod 4640 hard && chmod 1775 .
    python3 -c 'import os; os.setxattr("index.html", "user.origin", b"lab")'
done
"""


def provision(host: Host) -> None:
    """Give an engine the generic resources that a service reserves."""
    path = host.disk / "etc/docker/daemon.json"
    settings = json.loads(path.read_text()) if path.exists() else {}
    settings["node-generic-resources"] = ["licence=4", "card=first"]
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps(settings))
    host.run("systemctl restart docker")


def deploy(manager: Host, home: Host) -> None:
    """Create the services. Those with data need the node label zone=a, which *home* gets; the others run on *manager*."""
    manager.docker("node", "update", "--label-add=zone=a", home.name)
    manager.docker("network", "create", "--driver=overlay", "--subnet=10.90.0.0/24", "front")
    manager.docker("network", "create", "--driver=overlay", "--subnet=10.91.0.0/24", "--internal", "back")
    home.run("mkdir /srv/bound /srv/device")
    home.run("docker volume create parts && mkdir $(docker volume inspect -f '{{.Mountpoint}}' parts)/part")

    in_zone = "node.labels.zone==a"
    on_manager = f"node.hostname=={manager.name}"
    plain = _service("plain", in_zone, port=8081, volume="plain")
    shards = _service("shards", in_zone, port=0, volume="shard{{.Task.Slot}}")
    shards["Mode"] = {"Replicated": {"Replicas": 2}}
    shards["EndpointSpec"]["Mode"] = "dnsrr"
    hostnet = _service("hostnet", in_zone, port=HOST_NETWORK_PORT, target=HOST_NETWORK_PORT, volume="hostnet")
    hostnet["TaskTemplate"]["Networks"] = [{"Target": "host"}]
    unrestarted = _service("unrestarted", on_manager, port=8082)
    unrestarted["TaskTemplate"]["RestartPolicy"] = {"Condition": "none"}
    internal = _service("internal", on_manager, port=8087)  # Docker opens no port on an internal network
    internal["TaskTemplate"]["Networks"] = [{"Target": "back"}]
    agent = _service("agent", on_manager, port=8083, volume="agent")
    agent["Mode"] = {"Global": {}}
    job = _service("job", on_manager, port=8084, volume="job")
    job["Mode"] = {"ReplicatedJob": {"MaxConcurrent": 1, "TotalCompletions": 2}}
    global_job = _service("globaljob", on_manager, port=8086)
    global_job["Mode"] = {"GlobalJob": {}}
    for spec in (_full(manager, in_zone), plain, shards, hostnet, unrestarted, internal, agent, job, global_job):
        ask(manager, "POST", "/services/create", spec)


def fill(host: Host) -> None:
    """Write files, links and owners into all volumes and bind mounts of the containers on a host."""
    directories = set()
    for container in ask(host, "GET", "/containers/json"):
        for mount in ask(host, "GET", f"/containers/{container['Id']}/json")["Mounts"]:
            if mount["Type"] != "tmpfs":
                directories.add(mount["Source"] + ("/part" if mount.get("Name") == "parts" else ""))
    host.run(["sh", "-ec", _FILL, "fill", *directories])


def _service(name: str, constraint: str, *, port: int, target: int = 80, volume: str = "") -> Json:
    """Build a web server on no network, with a port in host mode. It serves its volume, or else its name."""
    prepare = "" if volume else f"mkdir /data; echo {name} > /data/index.html; "
    container = {
        "Image": "busybox:latest",
        "Command": ["sh", "-c"],
        "Args": [f"{prepare}exec httpd -f -h /data -p {target}"],
        "StopGracePeriod": SECOND,
        "Mounts": [{"Type": "volume", "Source": volume, "Target": "/data"}] if volume else [],
    }
    return {
        "Name": name,
        "TaskTemplate": {"ContainerSpec": container, "Placement": {"Constraints": [constraint]}},
        "EndpointSpec": {"Ports": [{"TargetPort": target, "PublishedPort": port, "PublishMode": "host"}]},
    }


def _full(manager: Host, constraint: str) -> Json:
    """Build the service that has all fields that go together."""
    spec = _service("full", constraint, port=8080, target=8000, volume="full")
    spec["Labels"] = {"team": "blue & grün", "empty": ""}
    rollout = {"Parallelism": 2, "Delay": SECOND, "Monitor": 2 * SECOND, "MaxFailureRatio": 0.25}
    spec["UpdateConfig"] = {**rollout, "FailureAction": "rollback", "Order": "start-first"}
    spec["RollbackConfig"] = {**rollout, "FailureAction": "continue", "Order": "stop-first"}
    spec["EndpointSpec"]["Mode"] = "vip"
    spec["EndpointSpec"]["Ports"] += [
        {"Name": "mesh", "Protocol": "tcp", "TargetPort": 8000, "PublishedPort": 9080, "PublishMode": "ingress"},
        {"Name": "datagrams", "Protocol": "udp", "TargetPort": 5300, "PublishedPort": 5300, "PublishMode": "host"},
    ]
    task = spec["TaskTemplate"]
    task["ContainerSpec"].update(_process(), **_references(manager), Mounts=_mounts())
    task["Placement"].update(
        Preferences=[{"Spread": {"SpreadDescriptor": "node.labels.zone"}}],
        MaxReplicas=1,
        Platforms=[ask(manager, "GET", f"/nodes/{manager.name}")["Description"]["Platform"]],
    )
    generic = [{"DiscreteResourceSpec": {"Kind": kind, "Value": 1}} for kind in ("licence", "card")]
    task.update(
        Resources={
            "Limits": {"NanoCPUs": SECOND // 2, "MemoryBytes": 64 * MEGABYTE, "Pids": 100},
            "Reservations": {"NanoCPUs": SECOND // 10, "MemoryBytes": 16 * MEGABYTE, "GenericResources": generic},
        },
        RestartPolicy={"Condition": "on-failure", "Delay": SECOND, "MaxAttempts": 5, "Window": 60 * SECOND},
        Networks=[{"Target": "front", "Aliases": ["www"], "DriverOpts": {"purpose": "test"}}, {"Target": "back"}],
        LogDriver={"Name": "local", "Options": {"max-file": "2"}},
        ForceUpdate=3,
        Runtime="container",
    )
    return spec


def _process() -> Json:
    return {
        "Labels": {"tier": "web"},
        "Hostname": "{{.Service.Name}}-{{.Task.Slot}}",
        "Env": ["PLAIN=a b=c", "EMPTY=", 'TEAM={{index .Service.Labels "team"}}', "TASK={{.Task.Name}}"],
        "Dir": "/data",
        "User": "1000:1001",
        "Groups": ["71"],
        "Privileges": {
            "SELinuxContext": {"User": "system_u", "Role": "system_r", "Type": "container_t", "Level": "s0"},
            "Seccomp": {"Mode": "custom", "Profile": _encoded('{"defaultAction":"SCMP_ACT_ALLOW"}')},
            "AppArmor": {"Mode": "disabled"},
            "NoNewPrivileges": True,
        },
        "TTY": True,
        "OpenStdin": True,
        "ReadOnly": True,
        "Init": True,
        "StopSignal": "SIGUSR1",
        "Healthcheck": {
            "Test": ["CMD-SHELL", "test -d /data"],
            "Interval": 10 * SECOND,
            "Timeout": 20 * SECOND,
            "Retries": 9,
            "StartPeriod": 30 * SECOND,
            "StartInterval": SECOND,
        },
        "Hosts": ["127.0.0.9 legacy old"],
        "DNSConfig": {"Nameservers": ["127.0.0.8"], "Search": ["lab.test"], "Options": ["ndots:2"]},
        "Isolation": "default",
        "Sysctls": {"net.core.somaxconn": "300"},
        "CapabilityAdd": ["CAP_SYS_NICE"],
        "CapabilityDrop": ["CAP_MKNOD"],
        "Ulimits": [{"Name": "nofile", "Soft": 500, "Hard": 600}],
        "OomScoreAdj": 100,
    }


def _mounts() -> list[Json]:
    device = {"Name": "local", "Options": {"type": "none", "o": "bind", "device": "/srv/device"}}
    labelled = {"NoCopy": True, "Labels": {"kind": "pages"}}
    bound = {"Propagation": "rprivate", "NonRecursive": True, "CreateMountpoint": True}
    read_only = {"Type": "bind", "Source": "/srv/bound", "ReadOnly": True}
    scratch = {"SizeBytes": MEGABYTE, "Mode": 0o1770, "Options": [["exec"]]}
    return [
        {"Type": "volume", "Source": "full", "Target": "/data", "VolumeOptions": labelled},
        {"Type": "volume", "Source": "device", "Target": "/device", "VolumeOptions": {"DriverConfig": device}},
        {"Type": "volume", "Source": "parts", "Target": "/part", "VolumeOptions": {"Subpath": "part"}},
        {"Type": "bind", "Source": "/srv/bound", "Target": "/bound", "Consistency": "cached", "BindOptions": bound},
        {**read_only, "Target": "/shallow", "BindOptions": {"ReadOnlyNonRecursive": True}},
        {**read_only, "Target": "/deep", "BindOptions": {"ReadOnlyForceRecursive": True}},
        {"Type": "tmpfs", "Target": "/scratch", "TmpfsOptions": scratch},
    ]


def _references(manager: Host) -> Json:
    """Create a secret and a templated config, and return the fields that refer to them."""
    secret = ask(manager, "POST", "/secrets/create", {"Name": "password", "Data": _encoded("hunter2\n")})
    template = {"Name": "settings", "Data": _encoded("name={{.Service.Name}}"), "Templating": {"Name": "golang"}}
    config = ask(manager, "POST", "/configs/create", template)
    owner = {"UID": "1000", "GID": "71", "Mode": 0o440}
    return {
        "Secrets": [{"SecretID": secret["ID"], "SecretName": "password", "File": {"Name": "login", **owner}}],
        "Configs": [{"ConfigID": config["ID"], "ConfigName": "settings", "File": {"Name": "/etc/app", **owner}}],
    }


def _encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()
