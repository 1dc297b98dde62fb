# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's own error names the undefined variable, but not the setting that uses it."""

from __future__ import annotations

import pytest
from ansible import template
from ansible.errors import AnsibleUndefinedVariable
from ansible.parsing.dataloader import DataLoader

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings


@pytest.mark.parametrize(("used", "remedy"), [("inventory_dir", "add 'localhost"), ("site", "Define that variable")])
def test_the_error_names_the_setting_and_a_remedy(used, remedy):
    trusted = getattr(template, "trust_as_template", str)
    variables = {"swarm_escrow_file": trusted(f"{{{{ {used} }}}}/keys")}
    settings = Settings(variables, template.Templar(loader=DataLoader(), variables=variables).template)
    with pytest.raises(AnsibleUndefinedVariable, match=f"Could not read swarm_escrow_file: .*'{used}'.*{remedy}"):
        settings.get("swarm_escrow_file")
