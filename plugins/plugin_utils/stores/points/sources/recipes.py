# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes: dump, restore and check commands for known databases, assembled from the files in recipe_scripts."""

import dataclasses
import functools
import posixpath
import typing as t
from pathlib import Path

from .....module_utils.engine.services.data_environment import DATADIR
from .....module_utils.host.mounts import is_within

#: The version of the dumps that the scripts write and read. Their first line has it too.
FORMAT = 1
#: Restore and check commands run as root, so that every file gets its owner back.
USER = "0:0"
_SCRIPTS = Path(__file__).with_name("recipe_scripts")

Command = t.Literal["dump", "restore", "check"]


@dataclasses.dataclass(frozen=True)
class Recipe:
    name: str
    #: Where the official images keep the database, whatever their version. Empty if it can be anywhere.
    default_directory: str = ""
    variable: str = ""  #: the one that moves it
    more_variables: tuple[str, ...] = ()  #: those that move a part of it
    #: The files that a command needs before its own.
    shared: t.Mapping[Command, tuple[str, ...]] = dataclasses.field(default_factory=dict)
    has_dump: bool = True  #: without one, the files are copied in a pause, and the recipe only checks them

    def script(self, command: Command) -> str:
        stream = {"dump": ("sending",), "restore": ("receiving",), "check": ()}[command]
        return assemble(*stream, *self.shared.get(command, ()), f"{self.name}_{command}")

    def targets(self, environment: t.Mapping[str, str], targets: t.Collection[str]) -> list[str]:
        """Return the mount targets that hold the database. If none does, all of them: the dump then says what is wrong."""
        directories = [environment.get(self.variable) or self.default_directory]
        directories += [environment.get(name, "") for name in self.more_variables]
        chosen: set[str] = set()
        paths = {target: Path(posixpath.normpath(target)) for target in targets}
        for name in filter(None, directories):
            directory = Path(posixpath.normpath(name))
            chosen.update(target for target in targets if is_within(paths[target], directory))
            holders = [target for target in targets if is_within(directory, paths[target])]
            if holders:
                chosen.add(max(holders, key=len))
        return [target for target in targets if target in chosen or not chosen]


RECIPES = {
    recipe.name: recipe
    for recipe in (
        Recipe("postgresql", "/var/lib/postgresql", "PGDATA", ("POSTGRES_INITDB_WALDIR",)),
        Recipe(
            "mariadb", "/var/lib/mysql", DATADIR, shared={"dump": ("mariadb_locks",), "check": ("mariadb_directory",)}
        ),
        Recipe("mysql", "/var/lib/mysql", DATADIR, shared={"restore": ("mysql_server",), "check": ("mysql_server",)}),
        # mongodump of a standalone server is not of one moment, and fsyncLock would block all writes for the whole upload.
        Recipe("mongodb", has_dump=False),
        Recipe("sqlite", shared={"dump": ("sqlite_databases",), "check": ("sqlite_databases",)}),
    )
}


@functools.cache
def assemble(*names: str) -> str:
    """Join common.sh and the named recipe scripts into one script, without their comments and empty lines."""
    lines = []
    for name in ("common", *names):
        lines += (_SCRIPTS / f"{name}.sh").read_text(encoding="utf-8").splitlines()
    return "".join(f"{line}\n" for line in lines if line and not line.lstrip().startswith("#"))
