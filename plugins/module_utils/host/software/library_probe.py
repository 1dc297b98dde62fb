# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether the required Python libraries work in this interpreter.

Another interpreter can run this source as a script, so it imports nothing from the collection.
"""

from __future__ import annotations

import os
import re
import typing as t
from importlib import import_module

MISSING = "is not installed"


def _use_docker() -> None:
    """Send a request to a socket that cannot exist. An SDK that does not fit requests or urllib3 fails before that."""
    client = import_module("docker.api.client").APIClient(base_url=f"unix://{os.devnull}/socket", version="1.41")
    try:
        client.get(f"{client.base_url}/_ping", timeout=1)
    except import_module("requests.exceptions").ConnectionError:
        pass
    finally:
        client.close()


def _use_cryptography() -> None:
    import_module("cryptography.x509")
    hashes = import_module("cryptography.hazmat.primitives.hashes")
    hashes.Hash(hashes.SHA256()).finalize()


def _use_nacl() -> None:
    import_module("nacl.secret").SecretBox(bytes(32)).encrypt(b"")


def _use_crc32c() -> None:
    import_module("crc32c").crc32c(b"", 0)


#: The oldest version and a test of each library. Before 3.1, cryptography needs a backend argument in every call.
#: The crc32c of Debian 12 does not state its version.
_TESTS: dict[str, tuple[str, t.Callable[[], None]]] = {
    "docker": ("5.0.3", _use_docker),
    "cryptography": ("3.1", _use_cryptography),
    "nacl": ("1.0", _use_nacl),
    "crc32c": ("", _use_crc32c),
}


def _numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def _problem(name: str) -> str:
    oldest, use = _TESTS[name]
    try:
        version = getattr(import_module(name), "__version__", "")
        if _numbers(version) < _numbers(oldest):
            return f"is too old ({version}; {oldest} or newer is required)"
        use()
    except Exception as error:  # a broken library can raise anything
        if isinstance(error, ModuleNotFoundError) and error.name == name:
            return MISSING
        return f"is broken ({type(error).__name__}: {error})"
    return ""


def library_problems() -> dict[str, str]:
    """Say what is wrong with each library that does not work, by its import name."""
    found = {name: _problem(name) for name in _TESTS}
    return {name: problem for name, problem in found.items() if problem}
