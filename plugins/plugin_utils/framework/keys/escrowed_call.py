# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a module with the escrowed unlock keys of its swarm, and escrow a key that it returns. No key enters a variable."""

import dataclasses
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.module_utils.secrets import register_secret
from ansible.utils.display import Display

from ....module_utils import say
from ....module_utils.encoding import Json, encode
from ....module_utils.errors import BadEscrow, Refused, SwarmError, failure
from ....module_utils.state import kept_key
from ..settings.module_options import SHARED_OPTIONS
from .escrow import Escrow, EscrowedKey, without_keys

#: As a cluster ID: the swarm is not known yet, so the keys of all swarms are tried.
ANY_SWARM = "any"
#: The options with which swarm_unlock_key changes something.
CHANGING_OPTIONS = frozenset({"autolock", "rotate", "raft_key", "keep_key_file"})
#: A task without run_once changes the key on every manager at once. Docker recommends at most seven managers.
_ATTEMPTS = 7
#: The modules that open a manager's own state without a quorum, and may recover the key of an interrupted rotation.
_RECOVERING = frozenset({"history", "move", "recover", "repair", "unlock", "worker_identity"})


@dataclasses.dataclass(frozen=True)
class EscrowedCall:
    """One module call that gets its unlock keys from the escrow, and stores new keys there."""

    module: str  #: its name without swarm_
    execute: t.Callable[[Json], Json]  #: runs the module with these options
    escrow: Escrow | None
    cluster_id: str
    check: bool = False
    is_async: bool = False
    no_log: bool = False

    def run(self, options: Json) -> Json:
        """Run the module with the escrowed keys, and escrow any key that it returns. Raises SwarmError if the escrow is unusable."""
        if self.module == "unlock_key":
            changes = options.keys() & {"autolock", "rotate", "raft_key"}
            return self._change_key(options) if changes else self._run_and_escrow(options)
        if self.escrow is None:
            return self.execute(options)
        try:
            entries = self.escrow.entries("" if self.cluster_id == ANY_SWARM else self.cluster_id)
        except BadEscrow as error:
            if not options.get("unlock_keys"):
                raise
            Display().warning(f"{error} Only the given unlock keys are tried.")
            return self.execute(options)
        options = self._with_keys(options, entries)
        can_store = self.cluster_id != ANY_SWARM and not self.is_async
        if self.module in _RECOVERING and entries and can_store:
            return self._run_and_escrow_recovered(options, self.escrow)
        return self.execute(options)

    def run_for_own_swarm(self, options: Json) -> Json:
        """Run swarm_unlock_key with the cluster ID that the manager reports.

        Raises SwarmError, before any change, if the escrow cannot be used.
        """
        self._writable_escrow()
        found = self.execute(_read_only(options))
        if found.get("failed"):
            return _masked(found)
        call = dataclasses.replace(self, cluster_id=found["cluster_id"])
        for dummy in range(_ATTEMPTS):
            stored = call._run_and_escrow(_read_only(options))
            if stored.get("error") == "bad_escrow":
                raise BadEscrow("store the current unlock key", stored["msg"].rstrip("."))
            if stored.get("failed"):
                return stored
            current = stored["unlock_key_fingerprint"]
            self._test_write(options, current)
            result = call._run_and_escrow({**options, "current_fingerprint": current})
            result["changed"] = bool(result.get("changed") or stored.get("changed"))
            if result.get("error") != "refused" or result.get("unlock_key_fingerprint") == current:
                break
        return result

    def _writable_escrow(self) -> Escrow:
        """Return the escrow. Raises Refused if this task could not store a new key in it."""
        attempted = "change the unlock key"
        if self.escrow is None:
            raise Refused(attempted, "there is no escrow for it", "Set swarm_escrow_file or swarm_escrow_program")
        if self.is_async:
            raise Refused(attempted, "an asynchronous task cannot escrow the new key", "Remove async")
        self.escrow.require_writable()
        return self.escrow

    def _test_write(self, options: Json, current_fingerprint: str | None) -> None:
        """Prove that the escrow is writable before these options make a new key. Raises Refused if the write fails."""
        rotates = boolean(options.get("rotate"), strict=False) or options.get("raft_key") == "replace"
        enables = boolean(options.get("autolock"), strict=False) and not current_fingerprint
        if self.check or not (rotates or enables):
            return
        try:
            self._writable_escrow().rewrite()
        except BadEscrow as error:
            raise Refused(error.attempted, error.cause, error.remedy) from None

    def _change_key(self, options: Json) -> Json:
        """Escrow the current unlock key, then run the module that changes it, and escrow the new key."""
        entries = self._writable_escrow().entries(self.cluster_id)
        current = options.get("current_fingerprint")
        if current not in [entry.fingerprint for entry in entries]:
            result = self._run_and_escrow(_read_only(options))
            if result.get("failed"):
                return result
            current = current or result["unlock_key_fingerprint"]
        self._test_write(options, current)
        return self._run_and_escrow({**options, "current_fingerprint": current})

    def _run_and_escrow(self, options: Json) -> Json:
        """Run swarm_unlock_key, and move the key from its result into the escrow.

        The result is read unparsed: it may be cut off or incomplete, and a key in it must be saved regardless.
        """
        if self.escrow is None or self.is_async:
            return self.execute(options)
        entries = self.escrow.entries(self.cluster_id)
        returns_key = self.no_log and boolean(options.get("return_key"), strict=False)
        options = {**self._with_keys(options, entries), "return_key": True, "escrow_cluster_id": self.cluster_id}
        result = self.execute(options)
        key = result.pop("unlock_key", "")
        result = _masked(result)
        fingerprint = str(result.get("unlock_key_fingerprint") or result.get("previous_fingerprint"))
        if returns_key:
            result["unlock_key"] = key
        if key and not any(entry.fingerprint == fingerprint and not entry.retired for entry in entries):
            register_secret(key)
            try:
                self.escrow.add(self.cluster_id, [key], in_use=True, check=self.check)
            except SwarmError as error:
                result.update(failure(error))
                result["msg"] += say.text(t" Only the swarm has the key {say.key(fingerprint)}: run this again.")
            else:
                result["changed"] = result.get("changed") or not self.check
                if options.get("keep_key_file") is False and not self.check:
                    self._discard_key_file_copy(options, key)
        return {**result, "escrow": encode([entry.shown() for entry in entries])}

    def _run_and_escrow_recovered(self, options: Json, escrow: Escrow) -> Json:
        """Run a module, and store the key that it has recovered, if any. A failed write must not stop a recovery."""
        result = self.execute({**options, "escrow_cluster_id": self.cluster_id})
        key = result.pop(kept_key.RESULT_FIELD, "")
        if key and not self.check:
            register_secret(key)
            try:
                escrow.add(self.cluster_id, [key], in_use=True)
                result.update(escrowed=True, changed=True)
            except SwarmError as error:
                Display().warning(f"{error} {kept_key.NOT_STORED}")
        return _masked(result)

    def _discard_key_file_copy(self, options: Json, key: str) -> None:
        """Delete the copy of the key file that the module kept until the key was stored. The old key opens it."""
        changed = {"keep_key_file": False, "unlock_keys": [key], "current_fingerprint": None, "return_key": False}
        self.execute({**_read_only(options), **changed})

    def _with_keys(self, options: Json, entries: t.Sequence[EscrowedKey]) -> Json:
        """Add the escrowed keys to the options. A backup needs only their fingerprints."""
        for entry in entries:
            register_secret(entry.key)
        if self.module == "backup":
            return {**options, "escrowed_fingerprints": [entry.fingerprint for entry in entries]}
        if self.module in SHARED_OPTIONS["unlock_keys"][1]:
            given = options.get("unlock_keys") or []
            return {**options, "unlock_keys": given + [entry.key for entry in entries]}
        return options


def _read_only(options: Json) -> Json:
    return {name: value for name, value in options.items() if name not in CHANGING_OPTIONS}


def _masked(result: Json) -> Json:
    """Mask the keys in a result. Ansible includes the whole output of a module that was cut off."""
    return {name: without_keys(value) if isinstance(value, str) else value for name, value in result.items()}
