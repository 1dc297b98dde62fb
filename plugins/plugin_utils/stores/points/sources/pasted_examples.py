# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognize the commands that users have pasted from the example stack files of release 1.0.0, and make them safe. Pure.

They ignore the service's PGDATA, omit MariaDB's health check login, and omit the files beside a SQLite database.
"""

import hashlib
import posixpath
import re
import shlex

from .....module_utils.engine.services.storage import BACKUP
from .recipes import Command, assemble

#: The recipe that replaces each command, by the command's _digest().
_EXAMPLES = {
    ("dump", "607b3b32c4cd556f"): "postgresql",
    ("restore", "61ddcda4ef136f0c"): "postgresql",
    ("check", "c913b71374ee99e3"): "postgresql",
    ("dump", "a594c4b0df722ae6"): "mariadb",
    ("restore", "859da6b139ab6cd2"): "mariadb",
    ("check", "b69b671a8a1378c4"): "mariadb",
    ("dump", "c04645e48360d395"): "sqlite",
    ("restore", "d8177cfd2d2d2d32"): "sqlite",
    ("check", "4969360fa7e95f8b"): "sqlite",
}
#: Where the SQLite commands name the database first. Nearly every user had to change that path.
_SQLITE_PATH = re.compile(r"(?:test\s+-s|cat\s+>)\s+(/[\w./-]+)")


def recipe_for(command: Command, script: str) -> str:
    """Return the recipe whose example had this very command; empty if none had."""
    return _EXAMPLES.get((command, _digest(script)), "") if script else ""


def _digest(script: str) -> str:
    """Identify a script, whatever its comments and layout are, and the path of its SQLite database."""
    lines = (line for line in script.replace("\\\n", " ").splitlines() if not line.lstrip().startswith("#"))
    words = " ".join(lines).split()
    found = _SQLITE_PATH.match(" ".join(words))
    if found:
        usual = {found[1]: "/data/app.db", f'{posixpath.dirname(found[1])})"': '/data)"'}
        words = [usual.get(word, word) for word in words]
    return hashlib.sha256(" ".join(words).encode(errors="replace")).hexdigest()[:16]


def resembled(restore: str) -> str:
    """Return the recipe whose example a restore command resembles, even after edits; empty for any other command."""
    if re.search(r"\btar\b", restore) and re.search("PGDATA|/var/lib/postgresql", restore):
        return "postgresql"
    if re.search(r"\bmbstream\b", restore) and "--prepare" in restore:
        return "mariadb"
    return "sqlite" if recipe_for("restore", restore) == "sqlite" else ""


def relies_on_pgdata(restore: str) -> bool:
    """Whether a restore command extracts a base backup to wherever the variable PGDATA points."""
    return resembled(restore) == "postgresql" and "PGDATA" in restore and "PGDATA=" not in restore


def guarded(restore: str, *, is_pgdata_known: bool) -> str:
    """Wrap a restore command in scripts that supply what its example lacked, and fail unless it left a database."""
    recipe = resembled(restore)
    before = ""
    after = ""
    if recipe == "postgresql" and is_pgdata_known:
        creates_pgdata = "true" if "mkdir" in restore else "false"
        before = f"creates_pgdata={creates_pgdata}\n{assemble('pasted_postgresql_before')}"
        after = assemble("pasted_postgresql_after")
    elif recipe == "mariadb":
        after = assemble("mariadb_directory", "pasted_mariadb_after")
    elif recipe == "sqlite" and (path := _SQLITE_PATH.search(restore)):
        after = f"database={path[1]}\n{assemble('pasted_sqlite_after')}"
    else:
        return restore
    # In subshells, no part can end the script early or change the settings of the next.
    return "\n".join(f"(eval {shlex.quote(part)})" for part in (before, restore, after) if part)


def review_dump(service: str, chosen: str, dump: str, restore: str) -> tuple[str, str]:
    """Return the recipe that replaces a service's commands, and a warning. Each is empty if there is none."""
    recipe = recipe_for("dump", dump)
    if not recipe or recipe != recipe_for("restore", restore) or chosen not in ("", recipe):
        return "", _edited_note(service, dump, restore)
    return recipe, (
        f"Service {service} has the example commands of release 1.0.0, so the recipe {recipe} was used instead. "
        f"Replace the commands with the label {BACKUP}.recipe={recipe}"
    )


def _edited_note(service: str, dump: str, restore: str) -> str:
    """Return a warning for commands that are like an example; empty for any others."""
    if "sqlite3" in dump and ".backup" in dump and "tar " not in dump:
        recipe = "sqlite"
    elif resembled(restore) and re.search(r"pg_basebackup|--stream=mbstream", dump):
        recipe = resembled(restore)
    else:
        return ""
    return (
        f"The dump command of service {service} copies only the database, so a restore will not bring back other files "
        f"on its mounts. To include them, replace the commands with the label {BACKUP}.recipe={recipe}"
    )
