# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small files that exceed a limit of the archive readers, for the tests and for benchmarks/archive_limits.py."""

from __future__ import annotations

import gzip
import io
import tarfile
import zipfile

END = bytes(1024)


def header(name, size=0, kind=tarfile.REGTYPE, pax=None):
    info = tarfile.TarInfo(name)
    info.size, info.type, info.pax_headers = size, kind, pax or {}
    return info.tobuf(tarfile.PAX_FORMAT if pax else tarfile.GNU_FORMAT)


def extension(kind, content):
    return header("x", len(content), kind) + content + bytes(-len(content) % 512)


def tar(*blocks):
    return gzip.compress(b"".join(blocks) + END, 1)


def zipped(names, size=0):
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as file:
        for name in names:
            file.writestr(name, b"")
            file.getinfo(name).file_size = size
    return buffer.getvalue()


#: How to make each file, and the cause that its refusal gives.
OVERSIZED = {
    "tar: 2,000 members": (lambda: tar(*(header(str(n)) for n in range(2000))), "more than 1000 members"),
    "tar: path 33 deep": (lambda: tar(header("d/" * 32 + "f")), "more than 32 levels"),
    "tar: path 20,000 deep": (lambda: tar(header("d/" * 20_000 + "f")), "more than 32 levels"),
    "tar: long name": (lambda: tar(header("f" * 1025)), "more than 1024 characters"),
    "tar: chained long names": (lambda: tar(extension(b"L", b"f\0") * 5000, header("f")), "headers are too long"),
    "tar: many pax records": (
        lambda: tar(*(extension(b"x", b"6 a=b\n" * 10_000) + header(str(n)) for n in range(100))),
        "headers are too long",
    ),
    "tar: pax header of digits": (lambda: tar(header("f", pax={"a": "1" * 60_000})), "header is malformed"),
    "tar: 1 TiB member": (lambda: tar(header("f", 1 << 40)), "more than 64 GiB"),
    "tar: 1 TiB sparse member": (
        lambda: tar(header("f", pax={"GNU.sparse.map": "0,0", "GNU.sparse.size": str(1 << 40)})),
        "more than 64 GiB",
    ),
    "tar: 1 GiB manifest": (lambda: tar(header("manifest.json", 1 << 30)), "has 1073741824 bytes"),
    "tar: 1 GiB after the end": (lambda: tar(header("f")) + gzip.compress(bytes(1 << 20)) * 1024, "16 MiB of padding"),
    "zip: 2,000 members": (lambda: zipped(map(str, range(2000))), "more than 1000 members"),
    "zip: 3 MB index": (lambda: zipped(f"{n:01000}" for n in range(3000)), "headers are too long"),
    "zip: path 20,000 deep": (lambda: zipped(["d/" * 20_000 + "f"]), "more than 32 levels"),
    "zip: 1 TiB member": (lambda: zipped(["f"], 1 << 40), "more than 64 GiB"),
}
