# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the recovery sheet. Everything but the commands is a comment, and pasting all of it restores nothing."""

import collections
import re
import textwrap
import typing as t

from ansible.release import __version__ as ansible_version

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.host.id_ranges import NOT_REMAPPED, setup_for
from .....module_utils.version import COLLECTION_VERSION
from .....module_utils.yaml_text import Template
from ....framework.output.plan_display import printable
from ....framework.planning.decoding import decode
from ....framework.settings.resolver import Settings
from ...points.point.readiness import Readiness
from ...points.readiness.wording import gap_text, headline
from .facts import SheetNode, SwarmFacts
from .inventory_text import block, entry
from .site import Secret, Site

_WIDTH = 110
_UNLOCK_KEY = "the_unlock_key"
#: Stock restic restores the newest manifest with its archive, and one volume. No argument has a password.
_BY_HAND = (
    "export RESTIC_PASSWORD=$SECRET; restic -r $REPO/points restore latest --tag quorate-swarm-point --target point",
    """RESTIC_PASSWORD=$(python3 -c 'import hashlib, os, sys; print(hashlib.scrypt(os.environb[b"RESTIC_PASSWORD"],""",
    """  salt=sys.argv[1].encode(), n=32768, r=8, p=1, maxmem=2**26, dklen=32).hex())' "quorate.swarm $STORE")""",
    "restic -r $REPO/$STORE restore $SNAPSHOT --include /$ENTRY --target volume",
)


def recovery_sheet(facts: Json | None, settings: Settings, readiness: Readiness | None = None) -> str:
    """Return the text of the recovery sheet, from the SwarmFacts in a task's option; empty without them."""
    return _SheetPage(decode(SwarmFacts, facts, "sheet"), Site.of(settings)).text(readiness) if facts else ""


def _comment(text: str, indent: str = "# ") -> list[str]:
    return textwrap.wrap(
        printable(text),
        _WIDTH,
        initial_indent=indent,
        subsequent_indent=f"{indent}   ",
        break_long_words=False,
        break_on_hyphens=False,
    )


def _readiness_part(readiness: Readiness) -> t.Iterator[str]:
    yield from _comment(f"At the last backup: {headline(readiness, None)}.")
    for service in readiness.working:
        for gap in service.gaps:
            yield from _comment(f"- {gap_text(service, gap)}.", "#    ")


class _SheetPage:
    def __init__(self, facts: SwarmFacts, site: Site) -> None:
        self._facts = facts
        self._site = site
        self._managers = [node for node in facts.nodes if node.is_manager]
        self._namesakes = collections.Counter(node.host or node.hostname for node in facts.nodes)
        self._secrets = list(site.secrets)
        if facts.unlock_key:
            origin = site.escrow or "docker swarm unlock-key, only while the swarm runs"
            self._secrets.insert(0, Secret(_UNLOCK_KEY, origin))
        self._has_vault = any(secret.is_variable for secret in self._secrets)

    def text(self, readiness: Readiness | None) -> str:
        """Return the text of the sheet. It has no date, so that it changes only when it should be printed again."""
        parts = [self._head(), self._secrets_part(), self._inventory(), self._commands()]
        if self._site.repositories:
            parts.append(self._by_hand())
        if readiness:
            parts.append(_readiness_part(readiness))
        text = "\n\n".join("\n".join(map(printable, lines)) for lines in parts)
        return re.sub("[\u2028\u2029]", " ", text) + "\n"  # line breaks for YAML

    def _head(self) -> t.Iterator[str]:
        facts = self._facts
        yield f"# RECOVERY SHEET of Docker Swarm {facts.cluster_id}. It contains no secret."
        yield f"# Written on {self._site.controller} by quorate.swarm {COLLECTION_VERSION} with ansible-core {ansible_version}."
        yield f"# Root CA, SHA-256: {facts.root_ca}"
        if facts.unlock_key:
            yield f"# Autolock is on. Unlock key: {facts.unlock_key}; older backups may need older keys."
        if self._site.unreadable:
            yield from _comment(
                f"Missing here, because the backup could not read it: {', '.join(self._site.unreadable)}"
            )
        yield from _comment(
            "1. Set up a controller with these or newer versions, restic 0.14 or newer, and rclone. Set up a host for each "
            "node below, with its engine version. A newer one can break services, such as an old Traefik on Engine 29: "
            "the plan of step 4 prints the settings to add. Make sure that the old managers stay off."
        )
        for node in facts.nodes:
            if node.id_range not in ("", NOT_REMAPPED):
                yield from _comment(f"- On {self._name(node)}, {setup_for(node.id_range)}.", "#    ")

    def _secrets_part(self) -> t.Iterator[str]:
        if not self._secrets:
            yield "# 2. No secret is needed."
            return
        text = "2. Get the secrets. Those of destinations that you do not read are not needed."
        if self._has_vault:
            text += " Run ansible-vault create secrets.yml, and enter each that is not marked as a file: NAME: !unsafe 'VALUE'"
        yield from _comment(text)
        names = collections.defaultdict(list)
        kept_in = self._site.kept_in
        for secret in self._secrets:
            kept = kept_in.get(secret.name) or kept_in.get("default") or "_" * 24
            names[secret.origin, kept].append(secret.name if secret.is_variable else f"{secret.name} (file)")
        for (origin, kept), own in names.items():
            yield from _comment(f"- {', '.join(own)}: from {origin}. Kept in: {kept}", "#    ")

    def _name(self, node: SheetNode) -> str:
        is_usable = re.fullmatch(r"\w[\w.-]*", node.hostname, re.ASCII) and self._namesakes[node.hostname] == 1
        return node.host or (node.hostname if is_usable else re.sub(r"\W", "", node.id))

    def _inventory(self) -> t.Iterator[str]:
        yield "# 3. Write the inventory. Keep the names, and change each ansible_host or directory that has moved."
        yield "cat >inventory.yml <<'END'"
        workers = [node for node in self._facts.nodes if not node.is_manager]
        for group, nodes in (("swarm_managers", self._managers), ("swarm_workers", workers)):
            yield from (f"{group}:", "  hosts:") if nodes else ()
            for node in nodes:
                host = entry(self._name(node), {"ansible_host": node.ssh_address})
                yield f"    {host}  # node {node.hostname} at {node.address}, engine {node.engine}"
        yield "all:"
        if stores := sorted({archive["swarm_archive_on"] for archive in self._site.archives} - {"localhost"}):
            yield f"  {entry('hosts', {host: {} for host in stores})}"
        yield "  vars:"
        yield from block(self._variables(), "    ", _WIDTH)
        if self._site.repositories:
            names = (f"{name} ({own})" if own else name for name, own in self._site.repositories.items())
            chosen = entry("swarm_data_copies", [Template.of(self._site.first_choice)])
            yield f"    {chosen}  # read one of: {', '.join(names)}"
            yield '    swarm_data_use_copy: "1"'
        yield "END"

    def _variables(self) -> Json:
        keys = {"swarm_unlock_keys": [Template.of(_UNLOCK_KEY)]} if self._facts.unlock_key else {}
        return {
            "swarm_archive_cluster_id": self._facts.cluster_id,
            **keys,
            **self._site.variables,
        }

    def _commands(self) -> t.Iterator[str]:
        yield "# 4. Restore. Add your SSH options to the first line, such as -u USER -K. The last line prints the plan."
        vault = " -e @secrets.yml --ask-vault-pass" if self._has_vault else ""
        yield "export ANSIBLE_STDOUT_CALLBACK=quorate.swarm.summary"
        yield f'play() {{ ansible-playbook -i inventory.yml{vault} "$@"; }}'
        lost = say.options({"restore_lost_managers": ",".join(node.address for node in self._managers)})
        yield 'restore() { play quorate.swarm.restore "$@" -e restore_move_address=true \\'
        yield f"  {lost}; }}"
        yield "play quorate.swarm.prepare  # if restic is too old, add -e prepare_restic=official"
        sources = list(self._archive_sources())
        if self._site.repositories:
            yield "play quorate.swarm.list_backups -e list_backups_require_all=false"
            if len(self._site.repositories) > 1:
                yield "# A copy can be behind. List each repository in turn (swarm_data_copies above), and take the newest."
            yield "# latest takes the newest good copy of each volume, also from incomplete points. Read the plan's warnings."
            sources.insert(0, "-e swarm_recovery_point=latest")
        for source in sources[:1]:
            yield f"restore {source}"
            yield f"# If the plan is right: restore {source} -e restore_confirmed=true"
        for source in sources[1:]:
            yield from _comment(f"Or, without volume data: restore {source}")
        yield "# 5. Set up the escrow, the backups and their schedule again: docs/runbooks/controller_lost.md"

    def _by_hand(self) -> t.Iterator[str]:
        yield "# Without the collection: set REPO and SECRET. The manifest names the STORE, SNAPSHOT and ENTRY of each volume."
        yield from (f"#    {command}" for command in _BY_HAND)
        if stores := [node.store for node in self._facts.nodes if node.store]:
            yield from _comment(f"The stores of the hosts: {', '.join(stores)}")

    def _archive_sources(self) -> t.Iterator[str]:
        """Yield the arguments that restore from each copy of archives; those on the lost controller come last."""

        def is_on_controller(reading: t.Mapping[str, str]) -> bool:
            return reading["swarm_archive_on"] == "localhost" and "swarm_backup_directory" in reading

        for reading in sorted(self._site.archives, key=is_on_controller):
            yield say.options({"swarm_archive": "latest", **reading})
