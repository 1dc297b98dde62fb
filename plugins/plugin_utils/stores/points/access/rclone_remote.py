# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Translate the address and the credentials of a restic backend for rclone."""

import collections
import dataclasses
import os
import re
import subprocess
import typing as t
import urllib.parse

from .....module_utils import say
from .....module_utils.errors import Refused
from .....module_utils.restic.restic_program import RCLONE_NOT_FOUND
from .repository import Repository
from .server import without_rclone_settings

#: The remote backends of restic, apart from rest.
BACKENDS = ("s3", "sftp", "rclone", "b2", "azure", "gs", "swift")
_REMOTE = "backend"
_KEY_FILE = "RCLONE_CONFIG_BACKEND_KEY_FILE"


@dataclasses.dataclass(frozen=True, repr=False)
class Remote:
    """An rclone remote. The credentials are only in the environment."""

    path: str
    environment: dict[str, str]
    keys: t.Sequence[str] = ()  #: the key files that ssh would try. The empty one stands for the agent


def remote_of(repository: Repository, name: str) -> Remote:
    """Return the rclone remote for an entry at the top of a repository in one of BACKENDS. Raises Refused."""
    place = repository.address(name).partition(":")[2]
    environment = repository.controller_environment
    if repository.backend == "rclone":
        return Remote(place, environment)
    keys: list[str] = []
    if repository.backend == "s3":
        path, settings = _s3_remote(place, environment)
    elif repository.backend == "sftp":
        path, settings, keys = _sftp_remote(place)
    else:
        bucket, dummy, prefix = place.partition(":")
        path = f"{bucket}/{prefix.lstrip('/')}"
        settings = _cloud_settings(repository.backend, bucket, environment)
    variables = {f"RCLONE_CONFIG_{_REMOTE}_{key}".upper(): value for key, value in settings.items()}
    environment.pop("AWS_CA_BUNDLE", None)  # restic ignores it, and rclone 1.60 does not start with it
    if authority := environment.get("RESTIC_CACERT"):
        variables["RCLONE_CA_CERT"] = authority
    return Remote(f"{_REMOTE}:{path}", {**without_rclone_settings(environment), **variables}, keys)


def with_working_key(remote: Remote) -> Remote:
    """Select the SSH key with which rclone can log in.

    rclone before 1.64 tries only one key file or the agent. If none works, its error with the last one is reported.
    """
    for key in remote.keys:
        remote = dataclasses.replace(remote, environment={**remote.environment, _KEY_FILE: key})
        if key == remote.keys[-1] or _logs_in(remote):
            break
    return remote


def _logs_in(remote: Remote) -> bool:
    command = ["rclone", "lsf", "--retries=1", "--low-level-retries=1", "--", remote.path]
    try:
        done = subprocess.run(
            command, env=remote.environment, stdin=subprocess.DEVNULL, capture_output=True, timeout=30, check=False
        )
    except OSError, subprocess.TimeoutExpired:
        return False
    return done.returncode in (0, RCLONE_NOT_FOUND)


def _s3_remote(place: str, environment: t.Mapping[str, str]) -> tuple[str, dict[str, str]]:
    """Translate an S3 address into rclone's path and settings. Both programs read the credentials from the variables AWS_*."""
    url = urllib.parse.urlsplit(place if re.match("https?://", place) else f"https://{place.lstrip('/')}")
    settings = {"type": "s3", "env_auth": "true", "no_check_bucket": "true"}
    # After an upload, rclone would ask for the version that it has stored. R2 and keys without s3:GetObjectVersion refuse.
    settings["no_head"] = "true"
    if url.netloc == "s3.amazonaws.com":  # rclone finds the region of the bucket only without an endpoint
        settings["provider"] = "AWS"
    else:
        settings.update(provider="Other", endpoint=f"{url.scheme}://{url.netloc}")
    named = re.fullmatch(r"s3[.-]([a-z0-9-]+)\.amazonaws\.com", url.netloc)
    if region := environment.get("AWS_DEFAULT_REGION") or (named[1] if named else ""):
        settings["region"] = region
    return url.path.lstrip("/"), settings


def _cloud_settings(backend: str, bucket: str, environment: t.Mapping[str, str]) -> dict[str, str]:
    """Translate restic's credential variables for b2, azure, gs or swift into settings for rclone."""
    variable = collections.defaultdict(str, environment)
    if backend == "b2":
        settings = {"type": "b2", "account": variable["B2_ACCOUNT_ID"], "key": variable["B2_ACCOUNT_KEY"]}
        settings["hard_delete"] = "true"
    elif backend == "azure":
        account = variable["AZURE_ACCOUNT_NAME"]
        endpoint = f"https://{account}.blob.{variable['AZURE_ENDPOINT_SUFFIX'] or 'core.windows.net'}"
        settings = {"type": "azureblob", "account": account, "key": variable["AZURE_ACCOUNT_KEY"]}
        settings["endpoint"] = endpoint if variable["AZURE_ENDPOINT_SUFFIX"] else ""
        if not settings["key"] and (signature := variable["AZURE_ACCOUNT_SAS"].lstrip("?")):
            settings = {"type": "azureblob", "sas_url": f"{endpoint}/{bucket}?{signature}"}
        elif not settings["key"]:
            settings["env_auth"] = "true"
    elif backend == "gs":
        settings = {"type": "gcs", "bucket_policy_only": "true", "no_check_bucket": "true", "env_auth": "true"}
        settings["service_account_file"] = variable["GOOGLE_APPLICATION_CREDENTIALS"]
        settings["access_token"] = variable["GOOGLE_ACCESS_TOKEN"]
    else:
        settings = {"type": "swift", "env_auth": "true"}
    return {name: value for name, value in settings.items() if value}


def _sftp_remote(place: str) -> tuple[str, dict[str, str], list[str]]:
    """Translate an SFTP address into rclone's path, settings and key files. Like restic, it takes the login from ssh's configuration."""
    if place.startswith("//"):
        url = urllib.parse.urlsplit(place)
        user = url.username
        host = url.hostname or ""
        path = url.path[1:]
        options = [f"-p{url.port}"] if url.port else []
    else:
        login, dummy, path = place.partition(":")
        user, dummy, host = login.rpartition("@")
        options = []
    options += [f"-l{user}"] if user else []
    config = _ssh_configuration([*options, "--", host])
    settings = {"type": "sftp", "host": config["hostname"][0], "port": config["port"][0], "user": config["user"][0]}
    settings.update(shell_type="none", disable_hashcheck="true")
    settings["ssh"] = " ".join(["ssh", *options, host])  # rclone 1.64 runs this. Older ones need the other settings
    keys = _existing(config.get("identityfile", ()))
    if os.environ.get("SSH_AUTH_SOCK"):
        keys.append("")
    if known_hosts := _existing(" ".join(config.get("userknownhostsfile", ())).split()):
        settings["known_hosts_file"] = known_hosts[0]
    return path, settings, keys


def _ssh_configuration(arguments: t.Sequence[str]) -> dict[str, list[str]]:
    done = subprocess.run(["ssh", "-G", *arguments], capture_output=True, text=True, check=False)
    if done.returncode:
        remedy = "Correct the address of the repository"
        raise Refused("read the configuration of ssh", say.quoted(done.stderr.strip()), remedy)
    config: dict[str, list[str]] = {}
    for line in done.stdout.splitlines():
        name, dummy, value = line.partition(" ")
        config.setdefault(name, []).append(value)
    return config


def _existing(paths: t.Iterable[str]) -> list[str]:
    return [path for path in map(os.path.expanduser, paths) if os.path.isfile(path)]
