# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypt and decrypt archives on the controller, in the format of age. Passwords and identities stay there."""

import contextlib
import fcntl
import subprocess
import typing as t
from pathlib import Path

from ....module_utils import say
from ....module_utils.errors import BadArchive, CopyFailed, Refused, WrongPassword
from ....module_utils.host.files import translate_os_errors, write_atomically
from ....module_utils.parsing.text import saved_lines
from ...framework.runtime.temporary_directories import create_temporary_directory
from ...framework.settings.backup_password import FORMER_PASSWORDS, PASSWORD, backup_password, former_passwords
from ...framework.settings.resolver import Settings

try:
    import pyrage
except ImportError:
    HAS_PYRAGE = False
else:
    HAS_PYRAGE = True

#: pyrage has one class for all errors. These begin the messages that do not mean damage.
_WRONG_PASSWORD = "Decryption failed"
_TOO_SLOW = "Excessive work"
#: pyrage times a few milliseconds of scrypt, and refuses a file that would take 16 s. A busy moment misleads it.
_TIMINGS = 5
#: What the program age says of a damaged file (age.go, Decrypt(), and internal/stream).
_DAMAGE = ("failed to read header", "bad header MAC", "failed to read nonce", "payload chunk", "unexpected EOF")


def known_passwords(settings: Settings) -> list[str]:
    """Return the passwords that may open a backup, the current one first."""
    return list(dict.fromkeys(filter(None, [backup_password(settings), *former_passwords(settings)])))


def require_pyrage(attempted: str) -> None:
    """Raise Refused if the controller cannot use passwords on archives."""
    if not HAS_PYRAGE:
        cause = "pyrage is not installed on the controller for Ansible's Python interpreter"
        raise Refused(attempted, cause, t"Install it there: {say.command('pip install pyrage')}")


def encrypt(plain: Path, target: Path, password: str) -> None:
    """Encrypt a file with a password. pyrage cannot stream that format, so the file is held in memory. Raises SwarmError."""
    attempted = f"encrypt {plain.name}"
    require_pyrage(attempted)
    with translate_os_errors(attempted), _take_turns(), write_atomically(target) as file:
        file.write(pyrage.passphrase.encrypt(plain.read_bytes(), password))


def decrypt(encrypted: Path, target: Path, passwords: t.Sequence[str]) -> str:
    """Decrypt a file with the first password that fits, and return that password.

    Raises:
        WrongPassword: None fits.
        BadArchive: The file is damaged.
        SwarmError: Nothing is known about the file.
    """
    attempted = f"decrypt {encrypted.name}"
    require_pyrage(attempted)
    if not passwords:
        raise WrongPassword(
            attempted, f"{PASSWORD} is not set", "Set it to the password with which the backup was made"
        )
    with translate_os_errors(attempted), _take_turns():
        content = encrypted.read_bytes()
        for password in passwords:
            plain = _try_password(content, password, attempted)
            if plain is not None:
                with write_atomically(target) as file:
                    file.write(plain)
                return password
    remedy = f"Add the password with which the backup was made to {FORMER_PASSWORDS}"
    raise WrongPassword(attempted, f"it has another password than {PASSWORD}", remedy)


@contextlib.contextmanager
def _take_turns() -> t.Iterator[None]:
    """Let one host of the run at a time encrypt or decrypt. Besides the file, scrypt takes 256 MB to 2 GB of memory."""
    with Path(create_temporary_directory("encryption"), "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _try_password(content: bytes, password: str, attempted: str) -> bytes | None:
    """Return the decrypted content, or None for a wrong password. Raises as decrypt() does."""
    for dummy in range(_TIMINGS):
        try:
            return bytes(pyrage.passphrase.decrypt(content, password))
        except pyrage.DecryptError as error:
            if str(error).startswith(_WRONG_PASSWORD):
                return None
            if not str(error).startswith(_TOO_SLOW):
                cause = say.text(t"it is damaged or cut short ({say.quoted(error)})")
                raise BadArchive(attempted, cause, "Use another copy") from None
    cause = "pyrage finds the controller too slow or too busy to try a password on it"
    raise CopyFailed(attempted, cause, t"Run again, or decrypt it with {say.command('age --decrypt')}")


def decrypt_with_identity(encrypted: Path, target: Path, identity: str) -> None:
    """Decrypt a file that was encrypted for recipients. Raises CopyFailed, or BadArchive for a damaged file."""
    attempted = f"decrypt {encrypted.name}"
    if not identity:
        remedy = "Set swarm_archive_age_identity to the identity file that decrypts the archive"
        raise CopyFailed(attempted, "no age identity is set", remedy)
    damaged = CopyFailed(attempted, f"{identity} is damaged, or no identity of age", "Use another copy of that file")
    try:
        keys = saved_lines(Path(identity).expanduser().read_bytes())
    except OSError as error:
        remedy = "Correct swarm_archive_age_identity"
        raise CopyFailed(attempted, t"{identity} cannot be read: {say.quoted(error.strerror)}", remedy) from None
    except UnicodeDecodeError:
        raise damaged from None
    command = ["age", "--decrypt", "--identity", "-", "--output", str(target), str(encrypted)]
    try:
        done = subprocess.run(command, input=keys, capture_output=True, text=True, check=False, start_new_session=True)
    except OSError as error:
        raise CopyFailed(attempted, t"age: {say.quoted(error.strerror)}", "Install age on the controller") from error
    if done.returncode and 'reading "-"' in done.stderr:  # the rest of that message may quote the key
        raise damaged
    if done.returncode and "could not read passphrase" in done.stderr:
        key = Path(identity).expanduser()
        copy = f"{key}.open"
        opening = say.command(t"install -m 600 {key} {copy} && ssh-keygen -p -N '' -f {copy}")
        remedy = "Use a copy of the key without the passphrase, and delete that afterwards. For an SSH key: " + opening
        raise CopyFailed(attempted, f"{identity} has a passphrase, for which Ansible cannot ask", remedy)
    if done.returncode and any(words in done.stderr for words in _DAMAGE):
        cause = t"it is damaged or cut short ({say.quoted(done.stderr.splitlines()[0])})"
        raise BadArchive(attempted, cause, "Use another copy")
    if done.returncode:
        remedy = "Use the identity for which the archive was encrypted"
        raise CopyFailed(attempted, say.quoted(done.stderr.strip()), remedy)
