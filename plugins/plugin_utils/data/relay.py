# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serve the volumes of a backend on the controller's loopback, for a reader that must not get its credentials.

Nothing can be deleted or replaced through a relay. rclone reaches most backends; a REST server has its own relay.
"""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import typing as t
import urllib.parse

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import rest_relay
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.server import Server, serving, without_rclone_settings

#: Those of restic's backends that the controller can relay.
_BACKENDS = ("s3", "rest", "sftp", "rclone", "local")
_REMOTE = "relayed"


def can_relay(repository: Repository) -> bool:
    return repository.is_directory or backend_of(repository) in _BACKENDS


def backend_of(repository: Repository) -> str:
    return "local" if repository.is_directory else repository.location.partition(":")[0]


@contextlib.contextmanager
def relaying(repository: Repository, password: str) -> t.Iterator[Server]:
    """Raises SwarmError."""
    backend, dummy, place = repository.address(VOLUMES).partition(":")
    environment = repository.controller_environment
    if backend == "rest":
        with rest_relay.serving(place, password, environment) as server:
            yield server
        return
    if backend not in _BACKENDS:
        remedy = (
            f"Give {repository.variable} read-only credentials as node_environment, or address it as rclone:REMOTE:PATH"
        )
        raise Refused(f"relay {repository}", f"the controller cannot relay the backend {backend}", remedy)
    if backend != "rclone":
        environment = without_rclone_settings(environment)
    if backend in ("s3", "sftp"):
        path, settings = _s3_remote(place, environment) if backend == "s3" else _sftp_remote(place)
        place = f"{_REMOTE}:{path}"
        environment.update({f"RCLONE_CONFIG_{_REMOTE}_{name}".upper(): value for name, value in settings.items()})
    with serving(place, password, environment) as server:
        yield server


def _s3_remote(place: str, environment: t.Mapping[str, str]) -> tuple[str, dict[str, str]]:
    """The path and the settings for rclone. Both programs read the credentials from the variables AWS_*."""
    url = urllib.parse.urlsplit(place if re.match("https?://", place) else f"https://{place.lstrip('/')}")
    settings = {"type": "s3", "env_auth": "true", "no_check_bucket": "true"}
    if url.netloc == "s3.amazonaws.com":  # rclone finds the region of the bucket only without an endpoint
        settings["provider"] = "AWS"
    else:
        settings.update(provider="Other", endpoint=f"{url.scheme}://{url.netloc}")
    named = re.fullmatch(r"s3[.-]([a-z0-9-]+)\.amazonaws\.com", url.netloc)
    if region := environment.get("AWS_DEFAULT_REGION") or (named[1] if named else ""):
        settings["region"] = region
    return url.path.lstrip("/"), settings


def _sftp_remote(place: str) -> tuple[str, dict[str, str]]:
    """The path and the settings for rclone. restic runs ssh, so its configuration says how to log in."""
    if place.startswith("//"):
        url = urllib.parse.urlsplit(place)
        user, host, path = url.username, url.hostname or "", url.path[1:]
        options = [f"-p{url.port}"] if url.port else []
    else:
        login, dummy, path = place.partition(":")
        (user, dummy, host), options = login.rpartition("@"), []
    config = _ssh_configuration([*options, *([f"-l{user}"] if user else []), "--", host])
    settings = {"type": "sftp", "host": config["hostname"][0], "port": config["port"][0], "user": config["user"][0]}
    settings.update(shell_type="none", disable_hashcheck="true")
    keys = _existing(config.get("identityfile", ()))
    if keys and not os.environ.get("SSH_AUTH_SOCK"):
        settings["key_file"] = keys[0]
    if known_hosts := _existing(" ".join(config.get("userknownhostsfile", ())).split()):
        settings["known_hosts_file"] = known_hosts[0]
    return path, settings


def _ssh_configuration(arguments: t.Sequence[str]) -> dict[str, list[str]]:
    done = subprocess.run(["ssh", "-G", *arguments], capture_output=True, text=True, check=False)
    if done.returncode:
        raise Refused("read the configuration of ssh", done.stderr.strip(), "Correct the address of the repository")
    config: dict[str, list[str]] = {}
    for line in done.stdout.splitlines():
        name, dummy, value = line.partition(" ")
        config.setdefault(name, []).append(value)
    return config


def _existing(paths: t.Iterable[str]) -> list[str]:
    return [path for path in map(os.path.expanduser, paths) if os.path.isfile(path)]
