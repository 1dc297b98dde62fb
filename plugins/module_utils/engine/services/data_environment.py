# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variables of a service that say where its data is. Restore and check commands get them. Pure."""

from __future__ import annotations

from ...encoding import Json

#: They are stored in manifests and appear in results, so none of them may hold a secret.
DATA_VARIABLES = ("PGDATA", "POSTGRES_INITDB_WALDIR")
#: Stands for the argument --datadir, as MariaDB has no such variable.
DATADIR = "QUORATE_SWARM_DATADIR"


def data_environment(spec: Json) -> dict[str, str]:
    """Return the DATA_VARIABLES that a service sets, and DATADIR if it has the argument --datadir."""
    container = spec.get("TaskTemplate", {}).get("ContainerSpec") or {}
    entries = (entry.partition("=") for entry in container.get("Env") or ())
    found = {name: value for name, is_set, value in entries if is_set and name in DATA_VARIABLES}
    words = [*(container.get("Command") or ()), *(container.get("Args") or ())]
    for word, following in zip(words, [*words[1:], ""]):
        option, has_value, value = word.partition("=")
        path = value if has_value else following
        if option == "--datadir" and path.startswith("/"):
            found[DATADIR] = path
    return found
