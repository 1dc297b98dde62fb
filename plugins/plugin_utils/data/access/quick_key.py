# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give a restic repository with a random password a second key, which opens without the half second of scrypt.

scrypt slows down the guessing of a password, which is futile against 256 random bits. The key is an ordinary key file
(restic's design document, "Keys, Encryption and MAC"), and restic's own key stays beside it.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import json
import shutil
import tempfile
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import (
    READ_CONFIG,
    ResticProgram,
    parse_reply,
)
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.host.disk import replace_file
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.json_documents import parse_json, require_size
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.damaged_files import KEYS, files_of

try:
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
    from cryptography.hazmat.primitives.poly1305 import Poly1305

    HAS_CRYPTOGRAPHY = True
except ImportError:
    HAS_CRYPTOGRAPHY = False

#: What restic key list shows as the user of the key. The number is the version of this format.
_NAME = "quorate-swarm-quick-1"
#: The smallest parameters of scrypt that restic accepts.
_STRETCHING = {"N": 2, "r": 1, "p": 1}


def key_hint(repository: Path) -> str:
    """Return the ID of the key that restic should try first: the quick one, or else any that is intact. Empty if none is.

    Without a hint, restic gives up at the first key file that it cannot parse.
    """
    keys = _intact_keys(repository)
    return min(keys, key=lambda name: (keys[name].get("username") != _NAME, name), default="")


def add_quick_key(repository: Path, password: str, restic_at: t.Callable[[Path], ResticProgram]) -> None:
    """Add the quick key unless the repository has it. The password must be random.

    The key gets its place only after restic has opened the repository with it alone. A failure is ignored, because it only
    costs time, and the next backup tries again.
    """
    keys = _intact_keys(repository).values()
    if not HAS_CRYPTOGRAPHY or not keys or any(key.get("username") == _NAME for key in keys):
        return
    with contextlib.suppress(OSError, SwarmError, UnsupportedAlgorithm, ValueError):
        master = parse_reply("cat", restic_at(repository).read(["cat", "masterkey", "--no-lock", "--quiet"]), dict)
        content = _key_file(json.dumps(master, sort_keys=True).encode(), password.encode())
        name = Path(KEYS, hashlib.sha256(content).hexdigest())
        with tempfile.TemporaryDirectory(prefix="quorate-swarm-") as view:
            shutil.copyfile(repository / "config", Path(view, "config"))
            Path(view, KEYS).mkdir()
            (view / name).write_bytes(content)
            restic_at(Path(view)).run_once([*READ_CONFIG, "--no-cache"])
        replace_file(repository / name, content)
        shutil.copymode(repository / "config", repository / name)  # a group may share the repository


def _intact_keys(repository: Path) -> dict[str, dict[str, t.Any]]:
    """Read the key files whose content matches the SHA-256 in their name."""
    keys = {}
    with contextlib.suppress(OSError):  # restic reports a directory that cannot be searched
        for path, status in files_of(repository, KEYS):
            with contextlib.suppress(OSError, SwarmError):
                require_size(status.st_size, str(path))
                content = path.read_bytes()
                if hashlib.sha256(content).hexdigest() == path.name:
                    keys[path.name] = parse_json(content, dict, str(path))
    return keys


def _key_file(master: bytes, password: bytes) -> bytes:
    """Encrypt the master key with the password.

    Salt and nonce are derived from both, so a repository always gets the same file. Parallel backups therefore add one
    key, and the next backup replaces a damaged one without having to guess whose it was.
    """
    salt = hmac.digest(password, b"salt" + master, "sha512")
    nonce = hmac.digest(password, b"nonce" + master, "sha256")[:16]
    derived = hashlib.scrypt(password, salt=salt, n=_STRETCHING["N"], r=_STRETCHING["r"], p=_STRETCHING["p"], dklen=64)
    ciphertext = _encrypt(derived[:32], nonce, master)
    encrypted_nonce = _encrypt(derived[32:48], nonce, bytes(16))
    tag = Poly1305.generate_tag(derived[48:] + encrypted_nonce, ciphertext)
    fields = {
        "username": _NAME,
        "kdf": "scrypt",
        **_STRETCHING,
        "salt": base64.b64encode(salt).decode(),
        "data": base64.b64encode(nonce + ciphertext + tag).decode(),
    }
    return json.dumps(fields).encode()


def _encrypt(key: bytes, nonce: bytes, plaintext: bytes) -> bytes:
    return Cipher(algorithms.AES(key), modes.CTR(nonce)).encryptor().update(plaintext)
