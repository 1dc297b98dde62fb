# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that several modules share. Each table is documented by the doc fragment of its name."""

from __future__ import annotations

import os
import re
import typing as t

from ansible.module_utils.basic import AnsibleModule, env_fallback
from ansible.module_utils.errors import AnsibleFallbackNotFound

from . import say
from .message_json import pack


def in_cert_path(name: str) -> str:
    """Return a file in the folder of the docker command's certificates, as a fallback for an option."""
    if not os.environ.get("DOCKER_CERT_PATH"):
        raise AnsibleFallbackNotFound
    return os.path.join(os.environ["DOCKER_CERT_PATH"], name)


#: How a module reaches the engine.
DOCKER: dict[str, t.Any] = {
    "docker_host": {
        "type": "str",
        "default": "unix:///var/run/docker.sock",
        "fallback": (env_fallback, ["DOCKER_HOST"]),
        "aliases": ["docker_url"],
    },
    "tls": {"type": "bool", "default": False, "fallback": (env_fallback, ["DOCKER_TLS"])},
    "validate_certs": {
        "type": "bool",
        "default": False,
        "fallback": (env_fallback, ["DOCKER_TLS_VERIFY"]),
        "aliases": ["tls_verify"],
    },
    "ca_path": {
        "type": "path",
        "fallback": (in_cert_path, ["ca.pem"]),
        "aliases": ["ca_cert", "tls_ca_cert", "cacert_path"],
    },
    "client_cert": {
        "type": "path",
        "fallback": (in_cert_path, ["cert.pem"]),
        "aliases": ["tls_client_cert", "cert_path"],
    },
    "client_key": {
        "type": "path",
        "no_log": False,
        "fallback": (in_cert_path, ["key.pem"]),
        "aliases": ["tls_client_key", "key_path"],
    },
    "api_version": {
        "type": "str",
        "default": "auto",
        "aliases": ["docker_api_version"],
    },
    "timeout": {"type": "int", "default": 60, "fallback": (env_fallback, ["DOCKER_TIMEOUT"])},
}

#: Where the engine of this host is.
DAEMON: dict[str, t.Any] = {
    "service_name": {"type": "str", "default": "docker"},
    "state_directory": {"type": "path"},
}

#: The action plugin adds the keys. A module gets this option only if the plugin will take a key out of its result.
ESCROW: dict[str, t.Any] = {"escrow_cluster_id": {"type": "str"}}
UNLOCK_KEYS: dict[str, t.Any] = {
    "unlock_keys": {"type": "list", "elements": "str", "default": [], "no_log": True, "aliases": ["unlock_key"]}
}

#: What the user declares about the storage of services.
VOLUMES: dict[str, t.Any] = {
    "disposable_volumes": {"type": "list", "elements": "str", "default": []},
    "shared_volumes": {"type": "list", "elements": "str", "default": []},
    "allow_empty_volumes": {"type": "bool", "default": False},
}

#: All three are in timeouts.py. A module may have another default.
WAIT: dict[str, t.Any] = {"wait_timeout": {"type": "int", "default": 120}}
SETTLE: dict[str, t.Any] = {"settle_timeout": {"type": "int", "default": 30}}
DEAD_MAN: dict[str, t.Any] = {"dead_man_timeout": {"type": "int", "default": 300}}

#: The most that an engine, a service manager and a clock take alike.
_MOST = 2**31 - 1


def checked_arguments(module: AnsibleModule) -> dict[str, t.Any]:
    """Return the parameters of a module. Fails the module if a value has the right type but is invalid."""
    for name, argument in sorted(module.argument_spec.items()):
        value = module.params.get(name)
        problem = ""
        values = value if isinstance(value, list) else [value]
        texts = [text for text in values if isinstance(text, str)]
        if isinstance(value, (int, float)) and not 0 <= value <= _MOST:
            problem = f"is {value}; use a number from 0 to {_MOST}"
        elif name == "timeout" and value == 0 and "docker_host" in module.params:
            problem = "is 0; give the engine at least 1 second to answer"
        elif any(re.search(r"[\x00-\x1f\x7f]", text) for text in texts):
            problem = "contains a line break or another control character; remove it"
        elif argument["type"] == "path" and texts and not os.path.isabs(value):
            problem = "is not an absolute path; it must begin with /"
        elif name == "service_name" and not re.match(r"[A-Za-z0-9_][A-Za-z0-9:_.@\\-]*\Z", value):
            problem = "is not a valid service name; use letters, digits, and : _ . @ - between them"
        if problem:  # the value of a text is not in it: that may be a secret
            option = say.option(name) if "_" in name else name  # a role's `timeout` or `directory` is another option
            module.fail_json(**pack({"msg": option + f" {problem}"}))
    return module.params
