# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the command line and configuration file that dockerd will use at its next start, and what it would reject."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
import shlex
import typing as t
from pathlib import Path

from .. import say
from ..errors import SwarmError
from ..redaction import redacted
from . import data_root
from .daemon import Daemon
from .runner import Runner

#: The search path of a systemd service (systemd.exec(5)). dockerd looks for docker-proxy in it.
_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
MIN_API_VARIABLE = "DOCKER_MIN_API_VERSION"
#: With it, the variables by which dockerd finds its TLS files. Others, such as a proxy's address, may contain a password.
_PUBLIC_VARIABLES = ("DOCKER_CERT_PATH", "DOCKER_CONFIG", "HOME", MIN_API_VARIABLE)
_SHORT_FLAGS = {
    "-b": "bridge",
    "-D": "debug",
    "-G": "group",
    "-g": "graph",
    "-H": "host",
    "-l": "log-level",
    "-p": "pidfile",
    "-s": "storage-driver",
}
#: Flags that have another name in the file (Docker docs, dockerd, Daemon configuration file).
_KEYS = {
    "authorization-plugin": "authorization-plugins",
    "default-address-pool": "default-address-pools",
    "default-ulimit": "default-ulimits",
    "dns-opt": "dns-opts",
    "exec-opt": "exec-opts",
    "host": "hosts",
    "insecure-registry": "insecure-registries",
    "label": "labels",
    "log-opt": "log-opts",
    "node-generic-resource": "node-generic-resources",
    "registry-mirror": "registry-mirrors",
    "storage-opt": "storage-opts",
}
#: Answers of `dockerd --validate` that say nothing about the configuration: the engine is older than 23.0, systemctl
#: has printed an argument without its quotes, or this user cannot read a file.
_NO_VERDICT = re.compile(r"unknown flag: --validate|accepts no argument|permission denied")


@dataclasses.dataclass(frozen=True)
class DaemonConfig:
    """The configuration that dockerd will use at its next start.

    Attributes:
        argv: The command line.
        flags: Its values, by the name that each flag has in the file.
        path: The configuration file, which need not exist.
        settings: The content of the file.
        file_error: Why dockerd cannot load the file; empty if it can.
        environment: The service's variables that the validation needs, as NAME=VALUE.
    """

    argv: t.Sequence[str]
    flags: t.Mapping[str, list[str]]
    path: Path
    settings: t.Mapping[str, t.Any]
    file_error: str
    environment: t.Sequence[str] = ()

    @property
    def live_restore_source(self) -> str:
        """Where live-restore is enabled; empty if it is not."""
        return self._source("live-restore") if self.is_enabled("live-restore", default=False) else ""

    @property
    def nftables_source(self) -> str:
        """Where nftables is chosen as the firewall backend; empty if it is not."""
        return self._source("firewall-backend") if self._value("firewall-backend") == "nftables" else ""

    def is_enabled(self, name: str, *, default: bool) -> bool:
        """Return the value of a boolean option."""
        value = self._value(name)
        return default if value is None else _is_true(value)

    def has_feature(self, name: str) -> bool:
        """Whether a feature is switched on in the file, or with `--feature NAME[=BOOLEAN]`."""
        in_file = self.settings.get("features")
        features = dict(in_file) if isinstance(in_file, dict) else {}
        for flag in self.flags.get("feature", ()):
            feature, dummy, value = flag.partition("=")
            features[feature] = value or True
        return _is_true(features.get(name))

    def _value(self, name: str) -> t.Any:
        return self.flags[name][-1] if name in self.flags else self.settings.get(name)

    def _source(self, name: str) -> str:
        return "the command line of dockerd" if name in self.flags else str(self.path)

    @property
    def api_addresses(self) -> list[str]:
        """The TCP addresses on which the Engine API will listen."""
        in_file = self.settings.get("hosts")
        urls = [*self.flags.get("hosts", []), *(in_file if isinstance(in_file, list) else [])]
        return [url[len("tcp://") :] for url in map(str, urls) if url.startswith("tcp://")]

    def rejection(self, run: Runner) -> str:
        """Say why dockerd would reject this configuration; empty if no reason is known."""
        if self.file_error:
            return self.file_error
        as_service = ["env", "-i", f"PATH={_PATH}", *self.environment]
        rc, out, err = run([*as_service, self.argv[0], "--validate", *self.argv[1:]])
        if rc == 0:
            return ""
        if not _NO_VERDICT.search(err + out):
            return "dockerd --validate fails: " + say.quoted(redacted((err or out).partition("Usage:")[0]))
        conflicts = ", ".join(sorted(set(self.flags).intersection(self.settings)))
        return f"{self.path} and the command line of dockerd both set {conflicts}" if conflicts else ""


def read_config(daemon: Daemon) -> DaemonConfig | None:
    """Return the configuration of dockerd's next start; None if its command line cannot be found.

    Where the service runs a wrapper script, or there is no systemd, the running process stands in for the next one.
    """
    definition = daemon.definition()
    argv = command_line(definition)
    if not _is_dockerd(argv):
        argv = daemon.running_command()
    if not _is_dockerd(argv):
        return None
    flags = _flags(argv[1:])
    path = Path(flags["config-file"][-1]) if "config-file" in flags else data_root.DAEMON_JSON
    settings, file_error = _load(path, required="config-file" in flags)
    environment = [f"{name}={value}" for name, value in _variables(definition).items() if name in _PUBLIC_VARIABLES]
    return DaemonConfig(argv, flags, path, settings, file_error, environment)


def command_line(definition: str) -> list[str]:
    """Return dockerd's arguments from the ExecStart of a service definition, with variables expanded (systemd.service(5))."""
    found = re.search(r"^ExecStart=.*? argv\[\]=(.*?) ; ignore_errors=", definition, re.MULTILINE)
    if not found:
        return []
    variables = _variables(definition)
    argv: list[str] = []
    for word in found[1].split():
        if re.fullmatch(r"\$\w+", word):
            argv += _words(variables.get(word[1:], ""))
        else:
            argv.append(re.sub(r"\$\{(\w+)\}", lambda name: variables.get(name[1], ""), word))
    return argv


def _variables(definition: str) -> dict[str, str]:
    """Return the variables of the unit, overridden by those of its environment files. A quoted value may span lines."""
    variables = {}
    for line in re.findall(r"^Environment=(.*)", definition, re.MULTILINE):
        for assignment in _words(line):
            name, dummy, value = assignment.partition("=")
            variables[name] = value
    pattern = r"""^[ \t]*(\w+)[ \t]*=[ \t]*(?:"((?:\\.|[^"\\])*)"|'([^']*)'|(.*))"""
    for name, double, single, bare in re.findall(pattern, definition.replace("\\\n", ""), re.MULTILINE):
        variables[name] = double.replace('\\"', '"') or single or bare.strip()
    return variables


def _words(text: str) -> list[str]:
    with contextlib.suppress(ValueError):
        return shlex.split(text)
    return text.split()


def _is_true(value: object) -> bool:
    return str(value).lower() in ("true", "t", "1")


def _is_dockerd(argv: t.Sequence[str]) -> bool:
    return bool(argv) and os.path.basename(argv[0]) == "dockerd"


def _flags(arguments: t.Sequence[str]) -> dict[str, list[str]]:
    """Parse the flags of a dockerd command line.

    dockerd has no positional arguments, so a word without a dash is the value of the flag before it.
    """
    flags: dict[str, list[str]] = {}
    for word, following in zip(arguments, [*arguments[1:], "-"]):
        if word.startswith("--"):
            name, dummy, value = word[2:].partition("=")
        elif word[:2] in _SHORT_FLAGS:
            name = _SHORT_FLAGS[word[:2]]
            value = word[2:].lstrip("=")
        else:
            continue
        if not value:
            value = "true" if following.startswith("-") else following
        flags.setdefault(_KEYS.get(name, name), []).append(value)
    return flags


def _load(path: Path, *, required: bool) -> tuple[dict[str, t.Any], str]:
    """Return the settings in a configuration file, and why dockerd cannot load it. An empty file is valid."""
    try:
        settings = data_root.read_daemon_json(path)
    except FileNotFoundError:
        return {}, f"{path} does not exist" if required else ""
    except PermissionError:  # dockerd runs as root
        return {}, ""
    except OSError as error:
        return {}, f"{path} cannot be read: " + say.quoted(error.strerror)
    except SwarmError as error:
        return {}, f"{path} is not valid JSON: " + error.cause
    if settings is not None and not isinstance(settings, dict):
        return {}, f"{path} is not a JSON object"
    return settings or {}, ""
