# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The example programs for Vault and AWX, against stand-ins on loopback, with what released versions have stored. No lab."""

from __future__ import annotations

import json
import ssl
import subprocess
import sys
from pathlib import Path

import pytest
from helpers.controller import running_controller
from helpers.vault import running_vault

ROOT = Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "docs/examples"
VAULT, AWX = "escrow_hashi_vault.py", "awx/escrow.py"
EMPTY = '{"schema": 1, "unlock_keys": []}'


def fixture(commit, name):
    return json.loads((ROOT / f"tests/unit/fixtures/released/{commit}/escrows/{name}.json").read_text())


def call(program, action, env, text=""):
    command = [sys.executable, EXAMPLES / program, action]
    return subprocess.run(command, env=env, input=text, capture_output=True, text=True, check=False)


def by_key(entries):
    return sorted(entries, key=lambda entry: entry["key"])


@pytest.mark.parametrize("commit", ["1396835", "8abcfec"])
def test_vault_is_read_whole_and_migrated_by_the_first_write(commit):
    stored, expected = fixture(commit, "vault"), by_key(fixture(commit, "expected")["vault"])
    with running_vault() as vault:
        vault.secrets = {path: [data] for path, data in stored.items()}
        escrow = json.loads(call(VAULT, "read", vault.env).stdout)
        assert by_key(escrow["unlock_keys"]) == expected
        escrow["unlock_keys"][0]["retired"] = "2027-01-01T00:00:00Z"
        assert call(VAULT, "write", vault.env, json.dumps(escrow)).returncode == 0
        assert json.loads(call(VAULT, "read", vault.env).stdout)["unlock_keys"] == escrow["unlock_keys"]
        vault.may_list = False
        assert json.loads(call(VAULT, "read", vault.env).stdout)["unlock_keys"] == escrow["unlock_keys"]


def test_a_vault_that_cannot_be_listed_is_not_an_empty_escrow():
    with running_vault() as vault:
        vault.secrets = {path: [data] for path, data in fixture("1396835", "vault").items()}
        vault.may_list = False
        done = call(VAULT, "read", vault.env)
    assert done.returncode == 1
    assert "Allow list on secret/metadata/quorate/" in done.stderr


def test_the_awx_credential_of_one_swarm_is_migrated_whole(playbook, tmp_path):
    variables = {
        "quorate_awx_entries": json.dumps(fixture("1396835", "awx")),
        "swarm_escrow_program": str(EXAMPLES / AWX),
    }
    with running_controller() as (address, controller):
        credential, env = controller.job_with_escrow(address, tmp_path / "escrow")
        for changed in (1, 0):
            run = playbook(None, EXAMPLES / "awx/migrate_escrow.yml", variables, inventory="localhost,", env=env)
            assert run.recap["localhost"]["changed"] == changed
    assert json.loads(credential["inputs"]["secret"])["unlock_keys"] == fixture("1396835", "expected")["awx"]


@pytest.mark.parametrize(
    ("api", "more"),
    [
        ("/api/v2/", {}),
        ("/api/controller/v2/", {}),
        ("/api/own/v2/", {"CONTROLLER_OPTIONAL_API_URLPATTERN_PREFIX": "/api/own/"}),
    ],
)
def test_the_api_of_awx_is_found(tmp_path, api, more):
    with running_controller(api) as (address, controller):
        credential, env = controller.job_with_escrow(address, tmp_path / "escrow")
        assert call(AWX, "write", env | more, EMPTY).stderr == ""
    assert credential["description"] == "version 1"


def test_a_host_without_scheme_uses_tls_and_is_verified_unless_switched_off(tmp_path):
    key, certificate = tmp_path / "key", tmp_path / "certificate"
    request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=awx -addext subjectAltName=IP:127.0.0.1"
    subprocess.run([*request.split(), "-keyout", key, "-out", certificate], check=True, capture_output=True)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, key)
    with running_controller(tls=tls) as (address, controller):
        credential, env = controller.job_with_escrow(address.removeprefix("https://"), tmp_path / "escrow")
        for verify in ("True", ""):
            done = call(AWX, "write", env | {"CONTROLLER_VERIFY_SSL": verify}, EMPTY)
            assert "CERTIFICATE_VERIFY_FAILED" in done.stderr
        assert call(AWX, "write", env | {"CONTROLLER_VERIFY_SSL": "False"}, EMPTY).stderr == ""
    assert credential["description"] == "version 1"
