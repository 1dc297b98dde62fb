# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Escrows that released versions have written open whole.

Each was written by ansible-playbook with that version and its examples, against stand-ins for Vault and AWX. expected.json is
what the same version read back.
"""

from __future__ import annotations

import dataclasses
import json
import shutil
from pathlib import Path

import pytest
from ansible.parsing.vault import VaultSecret

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrow import dump, load
from ansible_collections.quorate.swarm.tests.unit.configured_escrow import configured_escrow

RELEASED = Path(__file__).parents[4] / "fixtures/released"
SECRETS = [("other", VaultSecret(b"other")), ("escrow", VaultSecret(b"fixture"))]


@pytest.fixture(params=["1396835", "8abcfec"])
def folder(request):
    return RELEASED / request.param / "escrows"


def expected(folder, store):
    return sorted(json.loads((folder / "expected.json").read_text())[store], key=lambda entry: entry["key"])


def plain(entries):
    return sorted(map(dataclasses.asdict, entries), key=lambda entry: entry["key"])


@pytest.mark.parametrize(("vault_id", "label"), [("", "escrow"), ("other", "other")])
def test_the_file_opens_and_takes_another_key(folder, tmp_path, vault_id, label):
    path = Path(shutil.copy(folder / "file.vault", tmp_path))
    escrow = configured_escrow({"swarm_escrow_file": str(path), "unlock_key_escrow_vault_id": vault_id}, SECRETS)
    assert plain(escrow.entries()) == expected(folder, "file")
    escrow.add("z" * 25, ["SWMKEY-1-" + "w" * 43])
    assert plain(escrow.entries())[:-1] == expected(folder, "file")
    assert path.read_text().startswith(f"$ANSIBLE_VAULT;1.2;AES256;{label}\n")


def test_the_secrets_of_vault_open(folder):
    secrets = json.loads((folder / "vault.json").read_text()).values()
    assert plain(entry for secret in secrets for entry in load(json.dumps(secret))) == expected(folder, "vault")


def test_the_credential_of_awx_opens_and_is_rewritten(folder):
    text = (folder / "awx.json").read_text()
    assert plain(load(dump(load(text), over=text))) == expected(folder, "awx")
