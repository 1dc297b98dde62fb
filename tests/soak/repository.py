# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The repository of a history: on a small disk of its own, and read with plain restic as docs/reference/recovery_point_format.md says."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.poly1305 import Poly1305
from helpers.data import PASSWORD, password_of, point_of
from soak.applications import EXCLUDED
from soak.records import Copy, Record, copies_in

from quorate_lab.process import execute

_SIZE = 1 << 30


@dataclass(frozen=True)
class Point:
    id: str
    is_complete: bool
    copies: tuple[Copy, ...]
    has_excluded: bool

    def has(self, record: Record) -> bool:
        return any(copy.has(record) for copy in self.copies)


class Repository:
    def __init__(self, directory: Path, keep_last: int) -> None:
        self.directory = directory
        self.keep_last = keep_last
        self._password = f"{PASSWORD}-{directory.name}"
        self._with_excluded: set[str] = set()
        self._read: dict[tuple[str, str], list[Copy]] = {}
        directory.mkdir()
        execute(["mount", "-t", "tmpfs", "-o", f"size={_SIZE},mode=700", "repository", str(directory)])
        for part in ("points", "volumes"):
            _initialize(directory / part, password_of(part, self._password))

    def setting(self) -> dict[str, object]:
        """The value of swarm_data_repository, or an entry of swarm_data_copies."""
        return {"directory": str(self.directory), "password": self._password, "keep_last": self.keep_last}

    def destroy(self) -> None:
        execute(["umount", "--lazy", str(self.directory)])

    def files(self) -> list[str]:
        return sorted(str(path) for path in self.directory.rglob("*") if path.is_file() and path.parent.name != "locks")

    @contextmanager
    def full(self, free: int) -> Iterator[None]:
        """Leave *free* bytes on its disk."""
        self._resize(shutil.disk_usage(self.directory).used + free)
        try:
            yield
        finally:
            self._resize(_SIZE)

    def points(self) -> list[Point]:
        """The recovery points, oldest first, with the records that can be read from them now."""
        if not any(self.directory.glob("points/snapshots/*")):
            return []
        stored = {(path.parents[1].name, path.name) for path in self.directory.glob("volumes*/snapshots/*")}
        found = []
        for snapshot in json.loads(self._restic("points", "snapshots", "--json", "--tag=quorate-swarm-point") or "[]"):
            manifest = json.loads(self._restic("points", "dump", snapshot["id"], "/manifest.json") or "{}")
            parts = {(copy["store"], copy["snapshot"], copy["entry"]) for copy in manifest.get("copies", [])}
            copies = [copy for part in sorted(parts) if part[:2] in stored for copy in self._copies(*part)]
            has_excluded = any(part[1] in self._with_excluded for part in parts)
            found.append(Point(point_of(snapshot), "complete" in snapshot["tags"], tuple(copies), has_excluded))
        return sorted(found, key=lambda point: point.id)

    def _copies(self, store: str, snapshot: str, entry: str) -> list[Copy]:
        if (snapshot, entry) not in self._read:
            content = self._restic(store, "dump", snapshot, f"/{entry}")
            self._read[snapshot, entry] = copies_in(content)
            if EXCLUDED.encode() in content:
                self._with_excluded.add(snapshot)
        return self._read[snapshot, entry]

    def _restic(self, part: str, *args: str) -> bytes:
        """What restic prints; nothing if it fails."""
        command = ["restic", "--no-cache", "--no-lock", f"--repo={self.directory / part}", *args]
        environment = {"PATH": os.environ["PATH"], "RESTIC_PASSWORD": password_of(part, self._password)}
        result = subprocess.run(command, env=environment, capture_output=True, check=False, timeout=120)
        return result.stdout if result.returncode == 0 else b""

    def _resize(self, size: int) -> None:
        execute(["mount", "-o", f"remount,size={size}", str(self.directory)])


def _initialize(directory: Path, password: str) -> None:
    """Create an empty repository whose key is quick to open. One of `restic init` costs each call half a second.

    The format is in restic's design document, under "Keys, Encryption and MAC".
    """
    for name in ("data", "index", "keys", "locks", "snapshots"):
        (directory / name).mkdir(parents=True, mode=0o700)
    master, salt = os.urandom(64), os.urandom(64)
    keys = {"encrypt": _text(master[:32]), "mac": {"k": _text(master[32:48]), "r": _text(master[48:])}}
    sealed = _seal(hashlib.scrypt(password.encode(), salt=salt, n=16, r=8, p=1, dklen=64), keys)
    key = json.dumps({"kdf": "scrypt", "N": 16, "r": 8, "p": 1, "salt": _text(salt), "data": _text(sealed)}).encode()
    (directory / "keys" / hashlib.sha256(key).hexdigest()).write_bytes(key)
    config = {"version": 2, "id": os.urandom(32).hex(), "chunker_polynomial": "3da3358b4dc173"}
    (directory / "config").write_bytes(_seal(master, config))


def _seal(key: bytes, value: object) -> bytes:
    """AES-256-CTR and Poly1305-AES."""
    nonce = os.urandom(16)
    data = Cipher(algorithms.AES(key[:32]), modes.CTR(nonce)).encryptor().update(json.dumps(value).encode())
    pad = Cipher(algorithms.AES(key[32:48]), modes.ECB()).encryptor().update(nonce)
    return nonce + data + Poly1305.generate_tag(key[48:] + pad, data)


def _text(data: bytes) -> str:
    return base64.b64encode(data).decode()
