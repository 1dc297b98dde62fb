# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The escrow of unlock keys: an Ansible Vault file, or another store behind a user's program."""

import contextlib
import dataclasses
import fcntl
import json
import re
import subprocess
import typing as t
from pathlib import Path

from ansible import constants

from ....module_utils import say
from ....module_utils.encoding import encode
from ....module_utils.errors import BadEscrow, Refused, WrongKey
from ....module_utils.message import masked
from ....module_utils.moment import moment_text
from ....module_utils.parsing.json_documents import BadJson, parse_json, require_shape
from ....module_utils.parsing.paths import parse_path
from ....module_utils.parsing.text import trimmed
from ....module_utils.results.escrow import EscrowEntry
from ....module_utils.state import node_keys
from ..runtime import ansible_internals
from ..settings.persistence import escrow_refusal
from ..settings.removed_names import ESCROW, REMOVED, refuse_removed, removed_names
from ..settings.resolver import Settings
from .vault_file import VaultFile

SCHEMA = 1
#: Seconds to wait for another run that changes the escrow, and for the program.
TIMEOUT = 30
#: The variables that select where the keys are stored.
STORES = ("swarm_escrow_file", "swarm_escrow_program")

_KEY = re.compile(r"SWMKEY-1-[\w+/]*")
_CLUSTER_ID = re.compile(r"[a-z0-9]{25}")
_TIME = re.compile(r"\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}Z")


def without_keys(text: str) -> str:
    """Mask the unlock keys in a string of unknown origin, such as a program's error output."""
    return masked(text, lambda plain: _KEY.sub("(an unlock key)", plain))


@dataclasses.dataclass(frozen=True)
class EscrowedKey:
    """One unlock key of one swarm. Times are in UTC, as YYYY-MM-DDTHH:MM:SSZ."""

    cluster_id: str
    fingerprint: str
    created: str  #: when the key was created or first stored
    retired: str | None  #: since when no manager needs it; None while one may. It still opens old archives
    key: str = dataclasses.field(repr=False)  #: as docker swarm unlock-key prints it

    def as_result(self, *, with_key: bool = False) -> EscrowEntry:
        """Return the entry as modules report it."""
        return EscrowEntry(
            cluster_id=self.cluster_id,
            fingerprint=self.fingerprint,
            created=self.created,
            retired=self.retired,
            key=self.key if with_key else None,
        )

    def shown(self) -> dict[str, str | None]:
        """Return the entry as JSON, without the key."""
        return dict(encode(self.as_result()))


def entry_of(cluster_id: t.Any, key: t.Any) -> EscrowedKey:
    """Build the escrow entry for an unlock key of a swarm. Raises BadEscrow, which never quotes the key, if an argument is malformed."""
    attempted = "read an unlock key for the escrow"
    if not _CLUSTER_ID.fullmatch(str(cluster_id)):
        raise BadEscrow(attempted, "its cluster_id is not the ID of a swarm", "Take cluster_id from swarm_info")
    try:
        found = node_keys.parse_unlock_key(str(key))
    except WrongKey as error:
        raise BadEscrow(attempted, t"the key is malformed: {error.cause}", error.remedy) from None
    return EscrowedKey(cluster_id, node_keys.fingerprint(found), moment_text(), None, node_keys.unlock_key_text(found))


def load(text: str | None) -> list[EscrowedKey]:
    """Parse the content of an escrow: newest first, retired keys last.

    Raises BadEscrow, which never quotes the content, when it is not what dump() writes.
    """
    if text is None:
        return []
    attempted = "read the escrow"
    remedy = "Inspect the escrow, and restore an undamaged copy"
    try:
        content = _in_current_layout(parse_json(text, object, "the escrow"))
        require_shape(content, {"unlock_keys": [{"retired?": (str, None)}]}, "the escrow")
    except BadJson:
        raise BadEscrow(attempted, "its content is not JSON with a list of unlock keys", remedy) from None
    if content.get("schema") != SCHEMA:
        cause = f"its schema is not {SCHEMA}, which this version of the collection requires"
        raise BadEscrow(attempted, cause, "Use the version of quorate.swarm that wrote it, or a newer one")
    found = content["unlock_keys"]
    entries = []
    for place, raw in enumerate(found, 1):
        entry = entry_of(raw.get("cluster_id"), raw.get("key"))
        entry = dataclasses.replace(entry, created=str(raw.get("created")), retired=raw.get("retired"))
        times = [entry.created, entry.retired or entry.created]
        if dataclasses.asdict(entry) != {"fingerprint": entry.fingerprint, **raw} or not all(
            map(_TIME.fullmatch, times)
        ):
            cause = "it must have only cluster_id, key, created, retired and, optionally, fingerprint"
            raise BadEscrow(f"{attempted}, entry {place} of {len(found)}", cause, remedy)
        entries.append(entry)
    return in_order(entries)


def in_order(entries: t.Iterable[EscrowedKey]) -> list[EscrowedKey]:
    """Sort escrow entries: active keys before retired ones, each newest first."""
    return sorted(entries, key=lambda entry: (entry.retired is None, entry.created), reverse=True)


def with_unknown(held: t.Sequence[EscrowedKey], others: t.Iterable[EscrowedKey]) -> list[EscrowedKey]:
    """Return the existing entries, plus the other entries whose key is new."""
    known = {(entry.cluster_id, entry.key) for entry in held}
    return in_order([*held, *(entry for entry in others if (entry.cluster_id, entry.key) not in known)])


def _in_current_layout(content: t.Any) -> t.Any:
    """Convert an escrow from the layouts of the task files for AWX (a list) and HashiCorp Vault (entries) to the current one."""
    if isinstance(content, list):
        return {"schema": SCHEMA, "unlock_keys": content}
    if isinstance(content, dict) and "entries" in content:
        return {"schema": SCHEMA, "unlock_keys": content["entries"], **content}
    return content


def dump(entries: t.Iterable[EscrowedKey], *, over: str | None = None) -> str:
    """Serialize an escrow. The old content's version is kept for stores with compare-and-swap."""
    content: dict[str, t.Any] = {"schema": SCHEMA, "unlock_keys": [dataclasses.asdict(entry) for entry in entries]}
    version = _in_current_layout(parse_json(over, (dict, list), "the escrow")).get("version") if over else None
    return json.dumps({**content, **({} if version is None else {"version": version})}, indent=2) + "\n"


class Store(t.Protocol):
    """Where the text of an escrow is kept."""

    def read(self) -> str | None:
        """Return the text of the escrow, or None when there is none yet."""

    def replace(self, text: str) -> None:
        """Replace the text of the escrow."""

    def lock(self, *, timeout: float) -> t.ContextManager[None]:
        """Keep other runs from writing, where the store can."""


class ProgramStore:
    """A program that keeps the text: PROGRAM read prints it, and nothing when there is none; PROGRAM write reads it."""

    def __init__(self, path: Path) -> None:
        self._path = path

    @contextlib.contextmanager
    def lock(self, *, timeout: float) -> t.Iterator[None]:
        """Serialize the writes of this run's hosts. The stored version detects concurrent runs."""
        with open(Path(constants.DEFAULT_LOCAL_TMP, "escrow.lock"), "w", encoding="utf-8") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    def read(self) -> str | None:
        """Return the escrow's text as the program prints it; None if it prints nothing. Raises BadEscrow."""
        return trimmed(self._run("read", "")) or None

    def replace(self, text: str) -> None:
        """Pass the escrow's text to the program, and verify it by reading it back. Raises BadEscrow."""
        self._run("write", text)
        if load(self.read()) != load(text):
            attempted = f"write the escrow with {self._path}"
            raise BadEscrow(attempted, "the data read back differs from what was written", "Repair the program")

    def _run(self, action: str, text: str) -> str:
        attempted = f"{action} the escrow with {self._path}"
        command = [str(self._path), action]
        try:
            done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=TIMEOUT, check=False)
        except (OSError, subprocess.TimeoutExpired) as error:
            cause = getattr(error, "strerror", "") or f"it timed out after {TIMEOUT} seconds"
            raise BadEscrow(attempted, cause, "Set swarm_escrow_program to an executable file") from None
        if done.returncode:
            error_output = without_keys(done.stderr.strip()) or "no error output"
            raise BadEscrow(
                attempted,
                t"exit status {done.returncode}: {say.quoted(error_output)}",
                "Run the program manually for details",
            )
        return done.stdout


class Escrow:
    """The stored unlock keys of all swarms. No key is ever removed."""

    def __init__(self, store: Store, write_refusal: Refused | None = None) -> None:
        self._store = store
        self._write_refusal = write_refusal

    def require_writable(self) -> None:
        """Raise Refused if the store would not keep a new key."""
        if self._write_refusal:
            raise self._write_refusal

    def rewrite(self) -> None:
        """Write the entries back unchanged, which proves that the store accepts a write. Raises as add() does."""
        self._change(list, check=False, force=True)

    def entries(self, cluster_id: str = "") -> list[EscrowedKey]:
        """Return the entries of a swarm, or all of them. Raises BadEscrow."""
        return [entry for entry in load(self._store.read()) if cluster_id in ("", entry.cluster_id)]

    def add(self, cluster_id: str, keys: t.Sequence[str], *, in_use: bool = False, check: bool = False) -> bool:
        """Add keys of a swarm, newest first. Existing entries are unchanged.

        With in_use, retired keys become active again, because a restored swarm has an old key.

        Returns: whether anything was changed, or would be.

        Raises:
            BadEscrow: They could not be written; the escrow is unchanged.
        """
        entries = (entry_of(cluster_id, key) for key in keys)
        added = {entry.fingerprint: entry for entry in entries}

        def change(held: list[EscrowedKey]) -> list[EscrowedKey]:
            known = {entry.fingerprint: entry for entry in held if entry.cluster_id == cluster_id}
            new = [added[name] for name in added if name not in known]
            return new + _with_retirement(held, [known[name] for name in added if name in known and in_use], None)

        return self._change(change, check=check)

    def import_entries(self, entries: t.Sequence[EscrowedKey], *, check: bool = False) -> bool:
        """Add the entries of another escrow with their times. Known keys stay as they are. Returns and raises as add() does."""
        return self._change(lambda held: with_unknown(held, entries), check=check)

    def retire(self, cluster_id: str, fingerprints: t.Sequence[str], *, check: bool = False) -> bool:
        """Mark keys of a swarm as retired: no manager needs them any more. Returns and raises as add() does."""

        def change(held: list[EscrowedKey]) -> list[EscrowedKey]:
            known = {entry.fingerprint: entry for entry in held if entry.cluster_id == cluster_id}
            missing = [name for name in fingerprints if name not in known]
            if missing:
                raise BadEscrow(
                    f"retire {', '.join(missing)}", t"the escrow has no such key of {say.swarm(cluster_id)}"
                )
            return _with_retirement(
                held, [known[name] for name in fingerprints if not known[name].retired], moment_text()
            )

        return self._change(change, check=check)

    def _change(
        self, change: t.Callable[[list[EscrowedKey]], list[EscrowedKey]], *, check: bool, force: bool = False
    ) -> bool:
        with self._store.lock(timeout=TIMEOUT):
            for is_last in (False, False, True):
                text = self._store.read()
                before = load(text)
                after = change(before)
                if check or (after == before and not force):
                    return after != before
                self.require_writable()
                try:
                    self._store.replace(dump(after, over=text))
                    return True
                except BadEscrow:
                    if is_last or self._store.read() == text:
                        raise  # nobody else has written meanwhile, so there is nothing new to be merged
        raise AssertionError("the last attempt returns or raises")


def _with_retirement(
    held: t.Iterable[EscrowedKey], selected: t.Container[EscrowedKey], retired: str | None
) -> list[EscrowedKey]:
    """Return the entries, with the retirement time set or cleared for some of them."""
    return [dataclasses.replace(entry, retired=retired) if entry in selected else entry for entry in held]


def escrow_of(action: t.Any, settings: Settings) -> Escrow | None:
    """Return the escrow of an action plugin's task, or None. A file that the controller would lose is read-only.

    Raises BadEscrow if two are configured, and Refused if a removed variable names one.
    """
    refuse_removed([name for name in removed_names(settings) if REMOVED[name].role == ESCROW], "find the escrow")
    settings = settings.owner_of(*STORES)
    file = settings.get("swarm_escrow_file")
    program = settings.get("swarm_escrow_program")
    if file and program:
        raise BadEscrow("find the escrow", "both swarm_escrow_file and swarm_escrow_program are set", "Set one of them")
    if program:
        return Escrow(ProgramStore(Path(parse_path(program))))
    if not file:
        return None
    vault_id = str(settings.get("unlock_key_escrow_vault_id"))
    store = VaultFile(Path(parse_path(file)), ansible_internals.vault_secrets(action), vault_id)
    store.warn_if_missing()
    return Escrow(store, escrow_refusal(settings))
