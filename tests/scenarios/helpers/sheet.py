# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow a recovery sheet on a new controller."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

from ansible.parsing.vault import VaultLib, VaultSecret

from .new_user import environment, run_as_new_user
from .runner import collections_path

VAULT_PASSWORD = "typed at the prompt"


def new_controller(lab, home, names=None):
    """A home directory with the collection from its tarball. The inventory names lead to the lab's current hosts."""
    home.mkdir()
    env = environment(lab, home, names or {name: name for name in lab.hosts})
    for socket in Path(env["ANSIBLE_SSH_CONTROL_PATH_DIR"]).glob("*"):  # the connections of the old controller
        subprocess.run(["ssh", f"-oControlPath={socket}", "-Oexit", "host"], capture_output=True, check=False)
    checkout = Path(collections_path(), "ansible_collections/quorate/swarm")
    run_as_new_user(
        f"ansible-galaxy collection build {checkout}; ansible-galaxy collection install *.tar.gz", home, env
    )
    return env


def follow(sheet, home, env, secrets):
    """Do what the sheet says, with the secrets that it names. Returns the output of each playbook."""
    print(sheet)
    named = re.findall(r"\w+", " ".join(re.findall(r"(?m)^# +- (.*?): from", sheet)))
    assert set(secrets) <= set(named)
    assert not [name for name, value in secrets.items() if value in sheet]
    assert len(sheet.splitlines()) <= 66
    text = "".join(f"{name}: !unsafe '{value}'\n" for name, value in secrets.items())
    (home / "secrets.yml").write_bytes(VaultLib().encrypt(text, VaultSecret(VAULT_PASSWORD.encode())))
    beginning, outputs = sheet.partition("\nplay ")[0], []
    for command in re.findall(r"(?m)^(?:# If the plan is right: )?((?:play|restore) .*)", sheet):
        is_plan = command.startswith("restore") and "confirmed" not in command
        typed = f"{VAULT_PASSWORD}\n"
        outputs.append(run_as_new_user(f"{beginning}\n{command}", home, env, typed=typed, status=2 if is_plan else 0))
        assert not is_plan or "All checks passed" in outputs[-1]
    return outputs
