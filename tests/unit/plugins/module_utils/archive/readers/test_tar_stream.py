# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import bz2
import contextlib
import gzip
import hashlib
import io
import lzma
import os
import shutil
import subprocess
import tarfile
from pathlib import Path
from typing import Callable, NamedTuple

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive.formats import open_reader
from ansible_collections.quorate.swarm.plugins.module_utils.archive.readers import tar_stream
from ansible_collections.quorate.swarm.plugins.module_utils.archive.readers.reader import DIRECTORY, is_safe_path
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, MissingLibrary
from ansible_collections.quorate.swarm.tests.unit.programs import needs

LONG_NAME = "directory/" * 12 + "f"


def tar_of(*members: tuple[tarfile.TarInfo, bytes], format: int = tarfile.GNU_FORMAT) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=format) as tar:
        for info, content in members:
            tar.addfile(info, io.BytesIO(content))
    return buffer.getvalue()


def info(name: str, size: int = 0, **more: object) -> tarfile.TarInfo:
    made = tarfile.TarInfo(name)
    made.size = size
    for key, value in more.items():
        setattr(made, key, value)
    return made


def plain(name: str, content: bytes) -> tuple[tarfile.TarInfo, bytes]:
    return info(name, len(content)), content


class Member(NamedTuple):
    name: str
    is_directory: bool
    size: int
    mode: int


def read(data: bytes, directory: Path) -> list[tuple[Member, bytes]]:
    path = directory / "archive"
    path.write_bytes(data)
    with open_reader(path) as tar:
        found = [
            (Member(member.name, member.kind == DIRECTORY, member.size, member.mode), b"".join(tar.chunks()))
            for member in tar.members()
        ]
        assert tar.sha256 == hashlib.sha256(data).hexdigest()
        assert tar.size == len(data)
    return found


PLAIN = tar_of(
    (info("./d", type=tarfile.DIRTYPE, mode=0o700), b""),
    (info("./d/empty", mode=0o600), b""),
    (info("./d/a", 5, mode=0o640), b"aaaaa"),
    (info("d/block", 512), b"b" * 512),
)


@pytest.mark.parametrize("pack", [bytes, gzip.compress, lzma.compress, bz2.compress], ids=["tar", "gz", "xz", "bz2"])
def test_members_of_every_compression(pack: Callable[[bytes], bytes], tmp_path: Path) -> None:
    found = read(pack(PLAIN), tmp_path)
    assert found == [
        (Member("d", is_directory=True, size=0, mode=0o700), b""),
        (Member("d/empty", is_directory=False, size=0, mode=0o600), b""),
        (Member("d/a", is_directory=False, size=5, mode=0o640), b"aaaaa"),
        (Member("d/block", is_directory=False, size=512, mode=0o644), b"b" * 512),
    ]


def test_content_that_is_not_asked_for_is_skipped(tmp_path: Path) -> None:
    (tmp_path / "archive").write_bytes(PLAIN)
    with open_reader(tmp_path / "archive") as tar:
        assert [member.name for member in tar.members()] == ["d", "d/empty", "d/a", "d/block"]


def test_large_content_comes_in_pieces(tmp_path: Path) -> None:
    content = os.urandom(2 * tar_stream.CHUNK + 3)
    (tmp_path / "archive").write_bytes(gzip.compress(tar_of(plain("a", content)), 1))
    with open_reader(tmp_path / "archive") as tar:
        for dummy in tar.members():
            pieces = list(tar.chunks())
    assert [len(piece) for piece in pieces] == [tar_stream.CHUNK, tar_stream.CHUNK, 3]
    assert b"".join(pieces) == content


@pytest.mark.parametrize("format", [tarfile.USTAR_FORMAT, tarfile.GNU_FORMAT, tarfile.PAX_FORMAT])
def test_long_names_of_every_format(format: int, tmp_path: Path) -> None:
    found = read(tar_of(plain(LONG_NAME, b"x"), plain("after", b"y"), format=format), tmp_path)
    assert [(member.name, content) for member, content in found] == [(LONG_NAME, b"x"), ("after", b"y")]


def test_extended_headers_give_path_and_size_and_are_otherwise_ignored(tmp_path: Path) -> None:
    headers = {"mtime": "1.5", "SCHILY.xattr.user.x": "y", "path": "d/\u00e9"}
    found = read(tar_of((info("x", 1, pax_headers=headers), b"z"), format=tarfile.PAX_FORMAT), tmp_path)
    assert [member.name for member, dummy in found] == ["d/\u00e9"]


def test_root_directory_has_the_empty_name(tmp_path: Path) -> None:
    found = read(tar_of((info("./", type=tarfile.DIRTYPE), b""), plain("./a", b"")), tmp_path)
    assert [member.name for member, dummy in found] == ["", "a"]


def refused(data: bytes, directory: Path) -> str:
    with pytest.raises(BadArchive) as caught:
        read(data, directory)
    assert str(directory / "archive") in str(caught.value)
    assert caught.value.remedy
    return caught.value.cause


def sparse(extents: str) -> bytes:
    headers = {"GNU.sparse.map": extents, "GNU.sparse.size": "6"}
    return tar_of((info("x", 2, pax_headers=headers), b"ab"), format=tarfile.PAX_FORMAT)


def test_holes_of_a_sparse_file_are_zeros(tmp_path: Path) -> None:
    assert read(sparse("1,1,4,1"), tmp_path)[0][1] == b"\0a\0\0b\0"


@pytest.mark.parametrize("extents", ["4,1,1,1", "5,2", "0,-2", "-1,2", "0,0"])
def test_impossible_sparse_map(extents: str, tmp_path: Path) -> None:
    assert "sparse map" in refused(sparse(extents), tmp_path)


@pytest.mark.parametrize("name", ["/swarm/x", "swarm//x", "swarm/./x"])
def test_names_become_relative_and_normal(name: str, tmp_path: Path) -> None:
    assert read(tar_of(plain(name, b"x")), tmp_path)[0][0].name == "swarm/x"


@pytest.mark.parametrize("name", ["/../x", "../x", "swarm/../../x", ".", ".."])
def test_paths_that_may_lead_elsewhere(name: str, tmp_path: Path) -> None:
    assert "has an unsafe path" in refused(tar_of(plain(name, b"x")), tmp_path)


def test_path_of_an_extended_header_that_leads_elsewhere(tmp_path: Path) -> None:
    data = tar_of((info("x", 1, pax_headers={"path": "../x"}), b"z"), format=tarfile.PAX_FORMAT)
    assert "has an unsafe path" in refused(data, tmp_path)


def test_directory_with_content(tmp_path: Path) -> None:
    data = bytearray(tar_of((info("d", type=tarfile.REGTYPE, size=1), b"x")))
    header = tarfile.TarInfo("d")
    header.type, header.size = tarfile.DIRTYPE, 1
    data[:512] = header.tobuf(tarfile.GNU_FORMAT)
    assert "directory with content" in refused(bytes(data), tmp_path)


@pytest.mark.parametrize(
    "damaged",
    [
        gzip.compress(PLAIN)[:-1],
        gzip.compress(PLAIN)[: len(gzip.compress(PLAIN)) // 2],
        gzip.compress(PLAIN) + b"garbage",
        gzip.compress(PLAIN)[:-8] + bytes(8),
        lzma.compress(PLAIN)[:-1],
        bz2.compress(PLAIN)[:-1],
        bz2.compress(PLAIN)[:20] + b"x" * 20,
        PLAIN[:700],
        PLAIN[: 3 * 512],
    ],
)
def test_damaged_and_cut_short(damaged: bytes, tmp_path: Path) -> None:
    cause = refused(damaged, tmp_path)
    assert "damaged" in cause or "truncated" in cause


def test_a_flipped_bit_of_the_compressed_data_is_seen_or_changes_nothing(tmp_path: Path) -> None:
    sound = gzip.compress(PLAIN)
    members = read(sound, tmp_path)
    refusals = 0
    for position in range(10, len(sound)):
        damaged = bytearray(sound)
        damaged[position] ^= 0x10
        try:
            assert read(bytes(damaged), tmp_path) == members
        except BadArchive:
            refusals += 1
    assert refusals > len(sound) // 2


def test_damaged_header_in_the_middle_is_not_the_end(tmp_path: Path) -> None:
    damaged = bytearray(PLAIN)
    damaged[512] ^= 1
    assert "header is damaged" in refused(bytes(damaged), tmp_path)


def test_data_after_the_end_mark(tmp_path: Path) -> None:
    assert "data follows the end" in refused(PLAIN + b"x", tmp_path)
    assert "data follows the end" in refused(gzip.compress(PLAIN + PLAIN), tmp_path)


def test_end_mark_is_missing(tmp_path: Path) -> None:
    assert "truncated" in refused(PLAIN[: len(PLAIN.rstrip(b"\0"))], tmp_path)


@pytest.mark.parametrize("record", [b"8 path=x\n", b"x path=x\n", b"8 path x\n", b"99 path=x\n", b"0 path=x\n"])
def test_damaged_extended_header_is_refused_or_left_out(record: bytes, tmp_path: Path) -> None:
    """By the version of Python."""
    data = tar_of((info("x", len(record), type=tarfile.XHDTYPE), record), plain("a", b""))
    with contextlib.suppress(BadArchive):
        assert read(data, tmp_path) == [(Member("a", False, 0, 0o644), b"")]


def cause_of_a_negative_size() -> str:
    """Newer Pythons reject such a header before the collection sees it."""
    try:
        tarfile.TarInfo()._block(-1)
    except tarfile.HeaderError:
        return "is damaged or truncated"
    return "negative size"


def test_extended_header_with_a_size_that_is_none(tmp_path: Path) -> None:
    record = b"11 size=-1\n"
    data = tar_of((info("x", len(record), type=tarfile.XHDTYPE), record), plain("a", b""))
    assert cause_of_a_negative_size() in refused(data, tmp_path)


def test_extended_header_that_is_too_long(tmp_path: Path) -> None:
    data = tar_of((info("x", 1 << 21, type=tarfile.XHDTYPE), bytes(1 << 21)))
    assert "too long" in refused(data, tmp_path)


def test_global_header_that_renames_everything(tmp_path: Path) -> None:
    record = b"14 path=swarm\n"
    data = tar_of((info("x", len(record), type=tarfile.XGLTYPE), record), plain("a", b""))
    assert "global header" in refused(data, tmp_path)


def test_negative_size(tmp_path: Path) -> None:
    header = bytearray(info("x", 1).tobuf(tarfile.GNU_FORMAT))
    header[124:136] = b"\xff" * 12
    header[148:156] = b"%06o\0 " % (sum(header[:148]) + sum(header[156:512]) + 8 * 32)
    assert cause_of_a_negative_size() in refused(bytes(header) + bytes(1024), tmp_path)


def test_no_tar_file(tmp_path: Path) -> None:
    assert "not a tar file" in refused(b"", tmp_path)
    assert "not a tar file" in refused(b"hello" * 1000, tmp_path)
    assert "empty" in refused(gzip.compress(bytes(10240)), tmp_path)
    assert "truncated" in refused(gzip.compress(b""), tmp_path)


# zstd


ZSTD = shutil.which("zstd")
needs_zstd = needs("zstd")


def zstd(data: bytes) -> bytes:
    return subprocess.run([str(ZSTD), "-q"], input=data, check=True, stdout=subprocess.PIPE).stdout


@needs_zstd
def test_zstd_is_decompressed_by_the_program(tmp_path: Path) -> None:
    large = tar_of(plain("a", os.urandom(3_000_000)), plain("b", bytes(5_000_000)))
    assert read(zstd(large), tmp_path) == read(large, tmp_path)


@needs_zstd
@pytest.mark.parametrize("damage", [lambda data: data[:-50], lambda data: data[:5000] + b"?" + data[5001:]])
def test_damaged_zstd_is_seen(damage: Callable[[bytes], bytes], tmp_path: Path) -> None:
    data = damage(zstd(tar_of(plain("a", os.urandom(300_000)))))
    assert "damaged or truncated" in refused(data, tmp_path)


@needs_zstd
def test_an_archive_may_be_left_in_the_middle(tmp_path: Path) -> None:
    (tmp_path / "archive").write_bytes(zstd(tar_of(plain("a", os.urandom(3_000_000)), plain("b", b""))))
    with open_reader(tmp_path / "archive") as tar:
        assert next(tar.members()).name == "a"


def test_zstd_without_the_program(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "archive").write_bytes(b"\x28\xb5\x2f\xfd" + bytes(600))
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(MissingLibrary, match="Install zstd"):
        open_reader(tmp_path / "archive")


def test_no_file(tmp_path: Path) -> None:
    with pytest.raises(BadArchive, match="No such file"):
        open_reader(tmp_path / "missing")
    os.mkfifo(tmp_path / "fifo")
    with pytest.raises(BadArchive, match="not a regular file"):
        open_reader(tmp_path / "fifo")


@pytest.mark.parametrize(("name", "normal"), [("a/b.c", True), ("..a", True), ("", False), ("a/", False)])
def test_is_normal(name: str, normal: bool) -> None:
    assert is_safe_path(name) is normal
