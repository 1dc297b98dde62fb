# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recovery sheet, as a shell and a YAML parser read it."""

from __future__ import annotations

import re
import subprocess

import pytest
import yaml

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.sheet.facts import SheetNode, SwarmFacts
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.sheet.page import recovery_sheet

MANAGER = SheetNode("id1", "m1", "one", "10.0.0.1", "m1.example.org", "28.5.2", True)


class Loader(yaml.SafeLoader):
    """Reads text that Ansible will not render as a tuple."""


Loader.add_constructor("!unsafe", lambda loader, node: (node.value,))


def sheet_of(*nodes, key="", **variables):
    facts = SwarmFacts("blue", "ab" * 32, key, [MANAGER, *nodes])
    return recovery_sheet(encode(facts), Settings(variables, lambda value: value))


def pasted(sheet, directory):
    """The inventory that the sheet writes, and the arguments of each playbook run."""
    script = f'ansible-playbook() {{ echo "$@"; }}\n{sheet}'
    runs = subprocess.run(["bash", "-ec", script], cwd=directory, capture_output=True, text=True, check=True).stdout
    assert [path.name for path in directory.iterdir()] == ["inventory.yml"]
    return yaml.load((directory / "inventory.yml").read_text(), Loader), runs.splitlines()


@pytest.mark.parametrize("variable", ["swarm_data_repository", "swarm_data_copies", "swarm_copies"])
@pytest.mark.parametrize(
    "keys",
    [
        {"repository": "s3:host/bucket", "environment": {"AWS_SECRET_ACCESS_KEY": "HIDDEN", "ANYTHING": "HIDDEN"}},
        {
            "repository": "b2:bucket",
            "environment": {"B2_ACCOUNT_KEY": "HIDDEN", "RESTIC_PASSWORD": "HIDDEN"},
            "password": "",
        },
        {"repository": "rclone::s3,secret_access_key=HIDDEN:bucket"},
        {"repository": "sftp:me@host:/srv"},
        {"environment": {"RESTIC_REPOSITORY": "rest:https://me:HIDDEN@host/a"}},
        {"environment": {"RESTIC_REPOSITORY": "rest:https://me@example.org:HIDDEN@HIDDEN@host/a"}},
        {"environment": {"RESTIC_REPOSITORY": "rest:https://me:HIDDEN/HIDDEN@host/a"}},
        {"environment": {"RESTIC_REPOSITORY": "rest:https://HIDDEN@host/a"}},
    ],
)
def test_no_secret_is_printed_and_each_one_that_is_used_is_named(tmp_path, variable, keys):
    entry = {"password": "HIDDEN", **keys}
    value = entry if variable == "swarm_data_repository" else [entry]
    sheet = sheet_of(key="uk1:0", swarm_unlock_keys=["HIDDEN"], **{variable: value})
    assert "HIDDEN" not in sheet and "Missing here" not in sheet
    inventory, runs = pasted(sheet, tmp_path)
    secrets = set(re.findall(r"{{ (\w+) }}", sheet)) - set(inventory["all"]["vars"])
    assert len(secrets) >= 2 and secrets <= set(re.findall(r"\w+", sheet.partition("# 3.")[0]))
    assert "-e @secrets.yml" in runs[-1] and runs[-1].endswith("restore_lost_managers=10.0.0.1")
    assert "confirmed" not in "".join(runs)


def test_text_of_hosts_and_users_stays_text(tmp_path):
    text = "a\nEND\ntouch made $(touch made) {{ 7 * 7 }}\u2028b: c"
    worker = SheetNode("id2", "", text, text, "{{ 7 * 7 }}", text, False)
    sheet = sheet_of(worker, swarm_data_repository="/srv/it's {{ x }}", swarm_secrets_kept_in=text)
    inventory, dummy = pasted(sheet, tmp_path)
    assert inventory["swarm_workers"]["hosts"] == {"id2": {"ansible_host": ("{{ 7 * 7 }}",)}}
    assert inventory["all"]["vars"]["main"] == {"directory": ("/srv/it's {{ x }}",)}


def test_the_commands_read_what_outlives_the_controller(tmp_path):
    copies = ["/mnt/disk", {"repository": "s3:host/bucket", "password": "p"}, {"directory": "/a", "typo": 1}]
    sheet = sheet_of(swarm_data_repository="/srv/data", swarm_data_copies=copies)
    variables = pasted(sheet, tmp_path)[0]["all"]["vars"]
    assert (variables["swarm_data_copies"], variables["copy2"]["repository"]) == (["{{ copy2 }}"], "s3:host/bucket")
    assert "could not read it: entry 3 of swarm_data_copies" in sheet

    sheet = sheet_of(swarm_copies=["/srv/near", {"host": "store", "directory": "/srv/far", "recipients": ["age1x"]}])
    inventory, runs = pasted(sheet, tmp_path)
    assert "store" in inventory["all"]["hosts"]
    assert "swarm_archive_on=store -e swarm_backup_directory=/srv/far -e swarm_archive_age_identity=" in runs[-1]


def test_ansible_renders_the_option_that_names_a_repository_of_archives(tmp_path):
    inventory, runs = pasted(sheet_of(swarm_copies=[{"repository": "s3:host/bucket", "password": "p"}]), tmp_path)
    (option,) = re.findall(r"-e (\{.*\}) -e", runs[-1])
    assert yaml.load(option, Loader) == {"swarm_archive_restic": "{{ archives1 }}"}
    assert inventory["all"]["vars"]["archives1"]["repository"] == "s3:host/bucket"


def test_the_backup_password_is_named_once_and_only_if_a_destination_has_it(tmp_path):
    sheet = sheet_of(swarm_copies=["/srv/a", "/srv/b", {"repository": "s3:host/c"}], swarm_backup_password="HIDDEN")
    variables = pasted(sheet, tmp_path)[0]["all"]["vars"]
    assert variables["swarm_backup_password"] == "{{ backup_password }}" and "password" not in variables["archives3"]
    assert sheet.count("backup_password: from swarm_backup_password") == 1 and "HIDDEN" not in sheet
    assert "backup_password" not in sheet_of(swarm_copies=[{"host": "store", "directory": "/srv", "encrypt": False}])


def test_a_remote_main_repository_is_read_before_its_copy(tmp_path):
    main, copy = ({"repository": f"s3:host/{name}", "password": "p"} for name in ("main", "copy"))
    sheet = sheet_of(swarm_data_repository=main, swarm_data_copies=[copy])
    assert pasted(sheet, tmp_path)[0]["all"]["vars"]["swarm_data_copies"] == ["{{ main }}"]


def test_it_says_where_each_secret_is():
    kept_in = {"the_unlock_key": "the safe", "default": "the password manager"}
    sheet = sheet_of(key="uk1:0", swarm_data_repository="/d", swarm_escrow_file="/keys", swarm_secrets_kept_in=kept_in)
    key, password = re.sub(r"\n# +", " ", sheet).split(" - ")[1:]
    assert "the escrow /keys" in key and "Kept in: the safe" in key
    assert "from swarm_backup_password" in password and "Kept in: the password manager" in password


def test_the_inventory_has_the_declarations(tmp_path):
    declared = {"swarm_disposable_volumes": ["web:cache"], "swarm_shared_volumes": ["/mnt/*"]}
    variables = pasted(sheet_of(swarm_data_repository="/d", **declared), tmp_path)[0]["all"]["vars"]
    assert {name: variables[name] for name in declared} == declared
