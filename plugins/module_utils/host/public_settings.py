# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pick the settings of dockerd that services depend on. Any other may hold a secret, such as a proxy's password."""

from __future__ import annotations

import re
import typing as t

from ..encoding import Json
from .daemon_config import MIN_API_VARIABLE, DaemonConfig

_STRINGS = ("default-runtime", "default-shm-size", "log-driver", "min-api-version")
_LISTS = ("dns", "dns-opts", "dns-search", "labels", "node-generic-resources")
_ADDRESSES = ("insecure-registries", "registry-mirrors")
_LOG_OPTIONS = ("max-file", "max-size")


def public_settings(config: DaemonConfig) -> Json:
    """Return the non-secret settings of dockerd in the form of daemon.json, even if they come from flags. Malformed ones are left out."""
    found: Json = {}
    for name in _STRINGS:
        found[name] = config.flags[name][-1] if name in config.flags else _in_file(config, name, str)
    for name in (*_LISTS, *_ADDRESSES):
        entries = [entry for entry in config.flags.get(name) or _in_file(config, name, list) if isinstance(entry, str)]
        found[name] = list(map(_without_login, entries)) if name in _ADDRESSES else entries
    log_options = {**_in_file(config, "log-opts", dict), **_pairs(config.flags.get("log-opts", ()))}
    found["log-opts"] = {name: log_options[name] for name in _LOG_OPTIONS if name in log_options}
    found["default-ulimits"] = _ulimits(config)
    found["min-api-version"] = found["min-api-version"] or _pairs(config.environment).get(MIN_API_VARIABLE)
    return {name: value for name, value in found.items() if value}


def _in_file(config: DaemonConfig, name: str, kind: type) -> t.Any:
    value = config.settings.get(name)
    return value if isinstance(value, kind) else kind()


def _pairs(assignments: t.Iterable[str]) -> dict[str, str]:
    return dict(assignment.split("=", 1) for assignment in assignments if "=" in assignment)


def _without_login(address: str) -> str:
    return re.sub(r"^(\w+://)?.*@", r"\1", address).partition("?")[0]


def _ulimits(config: DaemonConfig) -> Json:
    texts = _pairs(config.flags.get("default-ulimits", ()))
    for name, limit in _in_file(config, "default-ulimits", dict).items():
        if isinstance(limit, dict):
            fields = {key.lower(): value for key, value in limit.items()}  # dockerd ignores their case
            texts[name] = f"{fields.get('soft')}:{fields.get('hard')}"
    limits = {}
    for name, text in texts.items():
        if numbers := re.fullmatch(r"(-?\d+)(?::(-?\d+))?", text):
            limits[name] = {"Name": name, "Soft": int(numbers[1]), "Hard": int(numbers[2] or numbers[1])}
    return limits
