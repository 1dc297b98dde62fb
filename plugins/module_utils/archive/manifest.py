# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifest of a backup archive, and the archive's name (docs/reference/archive_format.md). Pure."""

from __future__ import annotations

import re
import typing as t

from .. import say
from ..errors import BadArchive
from ..parsing.json_documents import BadJson, parse_json
from ..version import COLLECTION_VERSION
from .readers.reader import is_safe_path

SCHEMA = 1
MEMBER = "manifest.json"
STATE = "swarm/"
#: What is added to the name of an archive that was encrypted with age.
ENCRYPTED = ".age"

_READ = "read the manifest of the archive"
_DAMAGED = "The archive was not written by this collection, or was changed; use another one"
_NAME = re.compile(
    r"(?:.*/)?swarm_([A-Za-z0-9.-]+)_[A-Za-z0-9.-]+_(\d{4})(\d{2})(\d{2})T(\d{2})(\d{2})(\d{2})Z\.tar\.gz(?:\.age)?"
)

#: The form of a field: a pattern for texts, or a type; numbers are not negative, and lists are of objects with an ID.
Form = t.Union[str, type]

_ID = r"[A-Za-z0-9_.-]+"
_DIGEST = r"[0-9a-f]{64}"
_TIME = r"\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}Z"
_FINGERPRINT = r"uk1:[0-9a-f]{32}"
_VERSION = r"[0-9A-Za-z.+-]{1,40}"

#: What every manifest has.
_REQUIRED: dict[str, Form] = {
    "created": _TIME,
    "cluster.id": _ID,
    "node.id": _ID,
    "node.hostname": str,
    "engine.version": str,
    "autolock": bool,
    "unlock_key_fingerprint": _FINGERPRINT,  # or null
    "raft.term": int,
    "raft.commit_index": int,
    "raft.last_index": int,
    "raft.snapshot_index": int,
    "inventory.nodes": list,
    "inventory.services": list,
    "inventory.networks": list,
    "inventory.secrets": list,
    "inventory.configs": list,
}
#: What a manifest may have. A new field belongs here, because older archives do without it.
_OPTIONAL: dict[str, Form] = {
    "method": str,
    "series": str,
    "collection_version": str,
    "cluster.root_ca_sha256": _DIGEST,
    "cluster.root_ca_expires": _TIME,
    "node.address": str,
    "node.advertise_address": str,
    "node.certificate_expires": _TIME,
    "raft.since": _TIME,
    "kek_version": int,
    "inventory.volumes": list,
}
_FILE_FIELDS: dict[str, Form] = {"size": int, "sha256": _DIGEST, "mode": "0[0-7]{3}"}
_MISSING = object()


def _has_form(value: t.Any, form: Form) -> bool:
    if isinstance(form, str):
        return isinstance(value, str) and re.fullmatch(form, value) is not None
    if form is int:
        return isinstance(value, int) and not isinstance(value, bool) and value >= 0
    if form is list:
        return isinstance(value, list) and all(isinstance(i, dict) and _has_form(i.get("id"), _ID) for i in value)
    return isinstance(value, form)


def parse_manifest(data: bytes) -> dict[str, t.Any]:
    """Read manifest.json. Raises BadArchive when it is not a manifest that check_manifest accepts."""
    try:
        manifest = parse_json(data, object, MEMBER)
    except BadJson as error:
        raise BadArchive(
            _READ, say.text("manifest.json is not JSON that can be read: {}", error.cause), _DAMAGED
        ) from None
    return check_manifest(manifest)


def check_manifest(manifest: t.Any) -> dict[str, t.Any]:
    """Validate a manifest against the schema. Fields that the schema does not know are left alone.

    Raises:
        BadArchive: The schema is a newer one, a required field is missing, a field is of another form, or two fields
            contradict each other.
    """
    if not isinstance(manifest, dict) or not _has_form(manifest.get("schema"), int):
        raise BadArchive(_READ, "manifest.json is not a manifest: it has no schema number", _DAMAGED)
    if manifest["schema"] > SCHEMA:
        writer = manifest.get("collection_version")
        raise BadArchive(
            _READ,
            f"it has schema {manifest['schema']}, and quorate.swarm {COLLECTION_VERSION} reads schemas up to {SCHEMA}",
            f"Install quorate.swarm {writer} or newer"
            if _has_form(writer, _VERSION)
            else "Install a newer quorate.swarm",
        )
    for name, form in {**_REQUIRED, **_OPTIONAL}.items():
        value: t.Any = manifest
        for part in name.split("."):
            value = value.get(part, _MISSING) if isinstance(value, dict) else _MISSING
        if value is _MISSING and name in _REQUIRED:
            raise BadArchive(_READ, f"manifest.json has no {name}", _DAMAGED, field=name)
        if value is not _MISSING and not _has_form(value, form) and (value, form) != (None, _FINGERPRINT):
            raise BadArchive(_READ, f"manifest.json has an invalid {name}", _DAMAGED, field=name)
    if not isinstance(manifest.get("files"), dict) or not manifest["files"]:
        raise BadArchive(_READ, "manifest.json lists no files", _DAMAGED)
    for path, facts in manifest["files"].items():
        if not path.startswith(STATE) or not is_safe_path(path):
            raise BadArchive(_READ, f"manifest.json lists a file outside {STATE}", _DAMAGED, file=path)
        for name, form in _FILE_FIELDS.items():
            if not isinstance(facts, dict) or not _has_form(facts.get(name), form):
                raise BadArchive(_READ, f"manifest.json has no valid {name} of {path}", _DAMAGED, file=path)
    if manifest["autolock"] != (manifest["unlock_key_fingerprint"] is not None):
        raise BadArchive(_READ, "manifest.json contradicts itself about autolock and the unlock key", _DAMAGED)
    return manifest


def is_unchanged(older: t.Mapping[str, t.Any], newer: t.Mapping[str, t.Any]) -> bool:
    """Whether the swarm is unchanged between two backups of a manager: the only new raft entry is the backup's own settling entry."""
    before = older["raft"]
    now = newer["raft"]
    return bool(now["term"] == before["term"] and now["last_index"] - before["last_index"] == 1)


def archive_name(*, cluster: str, node: str, created: str) -> str:
    """Return the file name of an archive: `swarm_<cluster>_<node>_<YYYYmmddTHHMMSSZ>.tar.gz`.

    Characters of the cluster's and the node's ID or name that do not belong in it become `-`.
    """
    parts = [re.sub(r"[^A-Za-z0-9.-]", "-", part) or "-" for part in (cluster, node)]
    return "_".join(["swarm", *parts, re.sub("[-:]", "", created)]) + ".tar.gz"


def plain_name(path: str) -> str:
    """Return the name or path of an archive without the ending that encryption adds."""
    return path.removesuffix(ENCRYPTED)


def time_of_name(path: str) -> str:
    """Return the time in the name of a plain or encrypted archive, as `YYYY-MM-DDTHH:MM:SSZ`; empty for any other name."""
    match = _NAME.fullmatch(path)
    return "{}-{}-{}T{}:{}:{}Z".format(*match.groups()[1:]) if match else ""


def cluster_of_name(path: str) -> str:
    """Return the cluster part of an archive's file name; empty for any other name."""
    match = _NAME.fullmatch(path)
    return match[1] if match else ""
