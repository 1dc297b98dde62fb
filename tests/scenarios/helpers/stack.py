# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stack with something of everything, and what became of it in a swarm."""

from __future__ import annotations

import json
import re
from typing import Any

from helpers.backup import ask

from quorate_lab import Host

#: The tasks of bring_back and replay that print the plan and the report.
PLAN = "Report what would be created, and check that it was confirmed"
REPORT = "Report what was created"

STACK: dict[str, Any] = {
    "version": "3.8",
    "services": {
        "web": {
            "image": "busybox:latest",
            "command": "sleep 1000000",
            "stop_grace_period": "1s",
            "environment": {"COLOUR": "blue"},
            "networks": {"front": {"aliases": ["www"]}},
            "secrets": [{"source": "password", "target": "db", "mode": 0o400}],
            "configs": ["settings"],
            "ports": ["8080:80"],
            "healthcheck": {"test": ["CMD", "true"], "interval": "2s"},
            "deploy": {"replicas": 2, "labels": {"stage": "test"}, "resources": {"limits": {"memory": "64M"}}},
        },
        "api": {
            "image": "busybox:latest",
            "command": "sleep 1000000",
            "stop_grace_period": "1s",
            "networks": ["front"],
            "secrets": ["password"],
        },
    },
    "secrets": {"password": {"file": "/root/password"}},
    "configs": {"settings": {"file": "/root/settings"}},
    "networks": {"front": {"driver": "overlay", "ipam": {"config": [{"subnet": "10.44.0.0/24"}]}}},
}


def specs(manager: Host) -> dict[str, Any]:
    """The specs of all services by name, with names in place of IDs."""
    names = {
        found.get("ID") or found["Id"]: found.get("Name") or found["Spec"]["Name"]
        for kind in ("networks", "secrets", "configs")
        for found in ask(manager, "GET", f"/{kind}")
    }
    text = json.dumps({found["Spec"]["Name"]: found["Spec"] for found in ask(manager, "GET", "/services")})
    found: dict[str, Any] = json.loads(re.sub("|".join(names), lambda match: names[match[0]], text))
    return found


def running(manager: Host) -> dict[str, int]:
    listed = ask(manager, "GET", "/services?status=true")
    return {found["Spec"]["Name"]: found["ServiceStatus"]["RunningTasks"] for found in listed}


def create_service(manager: Host, name: str, *options: str, image: str = "busybox") -> None:
    """Create a service that sleeps, without waiting for it."""
    fixed = ("--detach", "--no-resolve-image", "--stop-grace-period=1s", f"--name={name}")
    manager.docker("service", "create", *fixed, *options, image, "sleep", "1d")
