# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and replace a file on the controller that is encrypted with Ansible Vault: never in clear on disk, never half
written, and never by two runs at once.
"""

import contextlib
import os
import re
import typing as t
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleError
from ansible.parsing.vault import VaultLib, match_encrypt_secret, parse_vaulttext, parse_vaulttext_envelope
from ansible.utils.display import Display

from ....module_utils import say
from ....module_utils.errors import BadEscrow
from ....module_utils.host.disk import sync_directory
from ....module_utils.host.file_lock import try_lock
from ....module_utils.parsing.text import saved_lines
from ....module_utils.wait import watch

Secrets = t.Sequence[tuple[str, t.Any]]
#: Bytes in a block of AES. Ansible Vault pads the content to whole blocks.
_BLOCK = 16
_RESTORE = "Put back the copy that you keep outside the controller"


class VaultFile:
    """One encrypted file. Its directory must exist; the file need not.

    The vault ID defaults to the file's current one, then to the default of ansible-vault.
    """

    def __init__(self, path: Path, secrets: Secrets, vault_id: str = "") -> None:
        self.path = Path(os.path.realpath(path))  # replacing a symbolic link would leave two escrows
        self._secrets = secrets
        self._vault_id = vault_id

    def warn_if_missing(self) -> None:
        """Warn that the escrow file does not exist: its path may be mistyped. It is no error, because the first key creates it."""
        if os.path.exists(self.path):
            return
        hint = "If you had that file, put it back. Otherwise the first key will create it."
        try:
            os.listdir(self.path.parent)
        except FileNotFoundError:
            hint = "Its directory does not exist either."
        except OSError:
            return  # read() reports this
        Display().warning(f"The escrow file {self.path} does not exist, so the escrow has no keys. {hint}")

    @contextlib.contextmanager
    def lock(self, *, timeout: float) -> t.Iterator[None]:
        """Lock the file for a change. Raises BadEscrow after the timeout.

        The lock is a second file beside it, which stays: if it were removed, two runs could hold a lock each.
        """
        attempted = f"lock {self.path}"
        try:
            lock = os.open(self.path.with_name(f".{self.path.name}.lock"), os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
        except OSError as error:
            remedy = "Create the directory: " + say.command(t"mkdir -p -m 0700 {self.path.parent}")
            if not isinstance(error, FileNotFoundError):
                remedy = f"Run Ansible as a user who can write to {self.path.parent} and its lock file"
            raise BadEscrow(attempted, error.strerror or str(error), remedy) from None
        with open(lock, "wb") as file:
            if not watch(lambda: try_lock(file), bool, first=False, timeout=timeout):
                raise BadEscrow(attempted, "another run holds the lock", "Run again when that run has finished")
            yield

    def read(self) -> str | None:
        """Return the decrypted content, None when there is no such file. Raises BadEscrow."""
        encrypted = self._read_vault()
        return None if encrypted is None else self._decrypt(encrypted)[0]

    def replace(self, text: str) -> None:
        """Replace the file with the encrypted text, after verifying a temporary copy. The caller must hold the lock.

        Raises:
            BadEscrow: The write failed. The file is unchanged unless the message says otherwise.
        """
        attempted = f"write {self.path}"
        vault_id, secret = self._encrypting_secret()
        encrypted = VaultLib(self._secrets).encrypt(text, secret, vault_id=vault_id)
        temporary = self.path.with_name(f".{self.path.name}.partial")
        try:
            temporary.unlink(missing_ok=True)  # of a run that was killed
            with open(os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, 0o600), "wb") as file:
                file.write(encrypted)
                file.flush()
                os.fsync(file.fileno())
            if self._decrypt(temporary.read_bytes())[0] != text:
                raise BadEscrow(
                    attempted, "the written file does not decrypt to the expected content", "Check the disk"
                )
            os.replace(temporary, self.path)
            sync_directory(self.path.parent)
        except OSError as error:
            raise BadEscrow(attempted, error.strerror or str(error), "The file is unchanged") from None
        finally:
            temporary.unlink(missing_ok=True)
        if self._read_bytes() != encrypted:
            raise BadEscrow(
                attempted, "its content differs from what was written", "Check what else writes to this file"
            )

    def _read_bytes(self) -> bytes | None:
        try:
            return self.path.read_bytes()
        except FileNotFoundError:
            return None
        except OSError as error:
            cause = error.strerror or str(error)
            raise BadEscrow(f"read {self.path}", cause, "Run Ansible as the owner of the file") from None

    def _read_vault(self) -> bytes | None:
        """Return the encrypted content as ansible-vault would write it, or None without a file. Raises BadEscrow if plain or damaged."""
        content = self._read_bytes()
        if content is None:
            return None
        attempted = f"decrypt {self.path}"
        try:
            text = saved_lines(content)
            if not re.fullmatch(r"\$.*|[0-9a-f\n]*", text, re.DOTALL):  # neither its header nor its body
                remedy = "If it is the right file, encrypt it: " + say.command(t"ansible-vault encrypt {self.path}")
                raise BadEscrow(attempted, "it is not encrypted with Ansible Vault", remedy)
            ciphertext = parse_vaulttext(parse_vaulttext_envelope(text.encode())[0])[0]
        except AnsibleError, UnicodeDecodeError:
            ciphertext = b""
        if not ciphertext or len(ciphertext) % _BLOCK:
            raise BadEscrow(attempted, "it is damaged: a part is missing, or was changed", _RESTORE)
        return text.encode()

    def _decrypt(self, encrypted: bytes) -> tuple[str, t.Any]:
        """Decrypt the file. Returns the text, and the secret that opens it."""
        attempted = f"decrypt {self.path}"
        known = self._known_ids(attempted)
        try:
            text, dummy, secret = VaultLib(self._secrets).decrypt_and_get_vault_id(encrypted)
            return bytes(text).decode("utf-8"), secret
        except AnsibleError, UnicodeDecodeError:
            cause = f"no vault secret of this run decrypts it (vault IDs: {known})"
            remedy = (
                "Supply the vault password that encrypted the file. If that is the one you gave, the file is damaged"
            )
            raise BadEscrow(attempted, cause, remedy) from None

    def _encrypting_secret(self) -> tuple[str, t.Any]:
        """Choose the vault ID to write into the file, and its secret."""
        attempted = f"encrypt {self.path}"
        known = self._known_ids(attempted)
        current = self._read_vault()
        if current and self._vault_id in ("", parse_vaulttext_envelope(current)[3]):
            # By its ID alone it could get another password: a run may have several of one ID.
            return str(parse_vaulttext_envelope(current)[3]), self._decrypt(current)[1]
        wanted = self._vault_id or constants.DEFAULT_VAULT_ENCRYPT_IDENTITY
        if wanted and wanted not in dict(self._secrets):
            cause = f"this run has no vault secret with the ID {wanted} (vault IDs: {known})"
            raise BadEscrow(attempted, cause, f"Supply it with --vault-id {wanted}@...")
        return match_encrypt_secret(self._secrets, encrypt_vault_id=wanted or None)

    def _known_ids(self, attempted: str) -> str:
        """List the vault IDs of this run, for messages. Raises BadEscrow when there is none."""
        if not self._secrets:
            remedy = (
                "Supply one with --vault-id, --vault-password-file or --ask-vault-pass; in AWX, with a Vault credential"
            )
            raise BadEscrow(attempted, "this run has no vault secret", remedy)
        return ", ".join(sorted(dict(self._secrets)))
