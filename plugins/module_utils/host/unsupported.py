# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise setups on which some operations do not work (docs/start/requirements.md)."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path

#: The root of the host's file system.
ROOT = Path("/")
_ENGINES = ("usr/bin/dockerd", "usr/sbin/dockerd", "usr/local/bin/dockerd")

SNAP = "Docker is installed as a snap"
ROOTLESS = "Docker runs in rootless mode"
REMEDY = "Use a Docker Engine from deb or rpm packages that runs as root"


def unsupported_engine(docker_host: str = "") -> str:
    """Return the reason why the engine is unsupported if it is rootless or a snap, whose service cannot be found; else empty."""
    if re.match(r"unix:/+(var/)?run/user/\d+/", docker_host):
        return ROOTLESS
    if (ROOT / "snap/docker/current").exists() and not any((ROOT / path).exists() for path in _ENGINES):
        return SNAP
    return ""


def _is_fips() -> bool:
    with contextlib.suppress(OSError):
        return (ROOT / "proc/sys/crypto/fips_enabled").read_bytes().strip() == b"1"
    return False


def _has_only_rootless_engine() -> bool:
    with contextlib.suppress(OSError):
        return not (ROOT / "run/docker.sock").exists() and any(ROOT.glob("run/user/*/docker.sock"))
    return False


def limitations() -> list[str]:
    """Describe each unsupported setup of this host in one sentence. It needs no library and no running engine."""
    found = []
    engine = ROOTLESS if _has_only_rootless_engine() else unsupported_engine()
    if engine:
        found.append(f"{engine}, which is not supported. {REMEDY}")
    if _is_fips():
        found.append("FIPS mode is on: a swarm created by a FIPS build of the engine cannot be verified or restored")
    if (ROOT / "run/openrc").is_dir():
        found.append("The init system is OpenRC, which is untested: test a cold backup and a restore first")
    return found
