# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List, read and write the files of one restic repository, in a directory or on a server of restic's REST protocol.

A path is one of that protocol, such as `config` or `keys/ID`. Every method raises OSError, and FileNotFoundError only
for a file that is proven to be missing.
"""

import base64
import copy
import http.client
import os
import shutil
import ssl
import typing as t
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

from .....module_utils import say
from .....module_utils.host.disk import replace_file, sync_directory
from .....module_utils.parsing.json_documents import REPLY_SIZE, BadJson, OversizedJson, load_json
from .damaged_files import INDEX, KEYS, LOCKS, PACKS, SNAPSHOTS, files_of
from .repository import POINTS

CONFIG = "config"
#: The media type of a listing with sizes.
LISTING = "application/vnd.x.restic.rest.v2"
#: Seconds for which a server may be silent.
TIMEOUT = 120


class LocalFiles:
    """A repository in a directory of the controller."""

    def __init__(self, path: Path) -> None:
        self._path = path

    def below(self, name: str) -> LocalFiles:
        """Return the repository in a subdirectory."""
        return LocalFiles(self._path / name)

    def names(self, kind: str) -> set[str]:
        """Return the names of the keys, locks, snapshots or index files. A missing repository has none."""
        try:
            next((self._path / kind).iterdir(), None)  # files_of() takes an unreadable directory for an empty one
        except FileNotFoundError:
            return set()
        return {path.name for path, dummy in files_of(self._path, kind)}

    def has_config(self) -> bool:
        return CONFIG in os.listdir(self._path) if self._path.exists() else False

    def read(self, path: str, start: int = 0, length: int = REPLY_SIZE) -> bytes:
        """Return a file or a part of it, which is shorter if the file ends before."""
        with self._place(path).open("rb") as file:
            size = file.seek(0, 2)
            file.seek(start)
            return file.read(max(0, min(length, size - start)))

    def create(self) -> None:
        """Create the directories of the repository, with the permissions of the one beside it."""
        mode = 0o700 | (self._path.with_name(POINTS).stat().st_mode & 0o070)
        for name in ("", PACKS, INDEX, KEYS, LOCKS, SNAPSHOTS):
            (self._path / name).mkdir(mode=mode, exist_ok=True)
        sync_directory(self._path.parent)

    def write(self, path: str, content: bytes) -> None:
        replace_file(self._place(path), content)
        if (self._path / CONFIG).exists():
            shutil.copymode(self._path / CONFIG, self._place(path))  # a group may share the repository

    def remove(self, path: str) -> None:
        self._place(path).unlink(missing_ok=True)
        sync_directory(self._place(path).parent)

    def _place(self, path: str) -> Path:
        kind, dummy, name = path.partition("/")
        return self._path / (f"{kind}/{name[:2]}/{name}" if kind == PACKS else path)


class RestFiles:
    """A repository at rest:URL. `environment` has the variables with which restic would reach it."""

    def __init__(self, address: str, environment: t.Mapping[str, str]) -> None:
        parts = urllib.parse.urlsplit(address.removeprefix("rest:"))
        self._url = f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}{parts.path.rstrip('/')}"
        if parts.username:
            login = urllib.parse.unquote(parts.username), urllib.parse.unquote(parts.password or "")
        else:
            login = environment.get("RESTIC_REST_USERNAME", ""), environment.get("RESTIC_REST_PASSWORD", "")
        self._login = basic_login(*login) if any(login) else ""
        is_loopback = parts.hostname in ("127.0.0.1", "::1", "localhost")  # restic uses no proxy for these
        proxy = urllib.request.ProxyHandler({} if is_loopback else urllib.request.getproxies_environment())
        # Loading the system's certificates takes longer than many a request.
        tls = _tls_context(environment) if parts.scheme == "https" else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self._opener = urllib.request.build_opener(proxy, urllib.request.HTTPSHandler(context=tls))

    def below(self, name: str) -> RestFiles:
        """Return the repository in a subdirectory."""
        other = copy.copy(self)
        other._url = f"{self._url}/{name}" if name else self._url
        return other

    def ask(self, method: str, path: str, headers: t.Mapping[str, str], body: t.Any = None) -> t.Any:
        """Send a request, and return the response, whatever its status."""
        request = urllib.request.Request(f"{self._url}/{path}", body, dict(headers), method=method)
        if self._login:
            request.add_unredirected_header("Authorization", self._login)
        try:
            return self._opener.open(request, timeout=TIMEOUT)
        except urllib.error.HTTPError as error:
            return error
        except http.client.HTTPException as error:
            raise OSError(f"the storage sent no valid answer: {error!r}") from error

    def sizes(self, kind: str) -> dict[str, int]:
        """Return the size of each file of a kind, or 0 if the server speaks only version 1 of the protocol."""
        with self.ask("GET", f"{kind}/", {"Accept": LISTING}) as answer:
            _require_success(answer, f"{kind}/")
            try:
                entries = load_json(answer, ([({"name": str}, str)], None), "the listing", REPLY_SIZE) or ()
            except (http.client.HTTPException, BadJson, OversizedJson) as error:
                raise OSError(say.text(t"the storage sent no listing: {error}")) from error
        return dict(
            (entry["name"], entry.get("size", 0)) if isinstance(entry, dict) else (entry, 0) for entry in entries
        )

    def names(self, kind: str) -> set[str]:
        """Return the names of the keys, locks, snapshots or index files. A missing repository has none."""
        try:
            return set(self.sizes(kind))
        except _NotFound:  # so rest-server lists a missing directory, and rclone one that it cannot read
            with self.ask("HEAD", CONFIG, {}) as answer:
                if answer.status == 404 and not answer.headers.get("Server", "").startswith("rclone"):
                    return set()
            raise

    def has_config(self) -> bool:
        """Whether the server finds the repository's file `config`. A "no" proves nothing by itself."""
        with self.ask("HEAD", CONFIG, {}) as answer:
            if answer.status != 404:
                _require_success(answer, CONFIG)
            return bool(answer.status != 404)

    def lacks(self, path: str) -> bool:
        """Whether a listing confirms that a file is absent. No listing shows `config`, which counts as absent if there are no keys.

        rclone answers 404 for errors of its backend too.
        """
        kind, dummy, name = path.rpartition("/")
        if not name:
            return False
        try:
            names = self.names(kind or KEYS)
        except OSError:
            return False
        return bool(names) and name not in names if kind else not names

    def read(self, path: str, start: int = 0, length: int = REPLY_SIZE) -> bytes:
        """Return a file or a part of it, which is shorter if the file ends before."""
        is_part = length != REPLY_SIZE
        with self.ask("GET", path, {"Range": f"bytes={start}-{start + length - 1}"} if is_part else {}) as answer:
            if answer.status == 404 and self.lacks(path):
                raise FileNotFoundError(f"the storage lacks {path}")
            if answer.status == 416:
                return b""
            _require_success(answer, path)
            content: bytes = answer.read(length)
            if len(content) < min(length, int(answer.headers.get("Content-Length", 0))):
                raise OSError(f"the storage has cut {path} short")
            return content

    def create(self) -> None:
        """Create the directories of the repository."""
        with self.ask("POST", "?create=true", {}, b"") as answer:
            _require_success(answer, "a new repository")

    def write(self, path: str, content: bytes) -> None:
        with self.ask("POST", path, {"Content-Type": "application/octet-stream"}, content) as answer:
            _require_success(answer, path)

    def remove(self, path: str) -> None:
        with self.ask("DELETE", path, {}) as answer:
            _require_success(answer, f"the removal of {path}")


type RepositoryFiles = LocalFiles | RestFiles


class _NotFound(OSError):
    """The server has answered 404, which alone proves nothing."""


def exists(files: RepositoryFiles) -> bool:
    """Whether a restic repository exists at this place, even a damaged one. An interrupted creation leaves at most keys."""
    return files.has_config() or bool(files.names(SNAPSHOTS) or files.names(INDEX))


def basic_login(user: str, password: str) -> str:
    """Return the HTTP Authorization header value for basic authentication."""
    return f"Basic {base64.b64encode(f'{user}:{password}'.encode()).decode()}"


def _require_success(answer: t.Any, subject: str) -> None:
    if answer.status not in (200, 206):
        kind = _NotFound if answer.status == 404 else OSError
        raise kind(f"the storage answered HTTP {answer.status} for {subject}")


def _tls_context(environment: t.Mapping[str, str]) -> ssl.SSLContext:
    tls = ssl.create_default_context(cafile=environment.get("RESTIC_CACERT") or environment.get("SSL_CERT_FILE"))
    tls.verify_flags &= ~ssl.VERIFY_X509_STRICT  # since Python 3.13, it refuses private CAs that restic accepts
    if certificate := environment.get("RESTIC_TLS_CLIENT_CERT"):
        tls.load_cert_chain(certificate)
    return tls
