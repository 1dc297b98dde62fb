# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sphinx configuration. tools/checks/distribution.py assembles the pages."""

from __future__ import annotations

import re
import sys
from pathlib import Path
from typing import Any

import yaml
from docutils import nodes

HERE = Path(__file__).resolve().parent
GALAXY = yaml.safe_load((HERE / "galaxy.yml").read_text())

project = f"{GALAXY['namespace']}.{GALAXY['name']}"
title = html_title = html_short_title = f"{project} {GALAXY['version']}"
copyright = "the quorate.swarm contributors"
version = release = GALAXY["version"]

sys.path.append(str(HERE / "docs/site"))
extensions = ["myst_parser", "sphinx_antsibull_ext", "indexes"]
exclude_patterns = ["docs/site"]
#: Generate the same heading anchors as GitHub.
myst_heading_anchors = 3
default_role = "any"
nitpicky = True
highlight_language = "YAML+Jinja"
pygments_style = "ansible"

html_theme = "sphinx_ansible_theme"
html_theme_options = {"documentation_home_url": "https://docs.ansible.com/"}
html_static_path = ["docs/site/static"]
html_css_files = ["manual.css"]
html_show_sphinx = False
html_use_index = False
html_copy_source = False

#: Labels of Ansible's own documentation to which antsibull-docs refers. An inventory of it would have to be downloaded.
_ANSIBLE = "https://docs.ansible.com/ansible/latest"
_ANSIBLE_MODULE = re.compile(r"ansible_collections\.ansible\.builtin\.(\w+_module)")
_ANSIBLE_LABELS = {
    "action_plugins": f"{_ANSIBLE}/plugins/action.html",
    "ansible_configuration_settings": f"{_ANSIBLE}/reference_appendices/config.html",
    "callback_plugins": f"{_ANSIBLE}/plugins/callback.html",
    "common_return_values": f"{_ANSIBLE}/reference_appendices/common_return_values.html",
}


def link_to_ansible(app: Any, environment: Any, reference: Any, content: Any) -> Any:
    """Return the link for a label of Ansible's documentation, and nothing for any other that is missing."""
    label = reference.get("reftarget", "")
    module = _ANSIBLE_MODULE.fullmatch(label)
    page = f"{_ANSIBLE}/collections/ansible/builtin/{module[1]}.html" if module else None
    address = page or _ANSIBLE_LABELS.get(label)
    return nodes.reference("", "", content, refuri=address) if address else None


def setup(app: Any) -> None:
    """Called by Sphinx."""
    app.connect("missing-reference", link_to_ansible)
