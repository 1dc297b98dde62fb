# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import runpy

import pytest
from ansible import errors

from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import plugin_errors


def test_the_exceptions_are_those_that_ansible_documents():
    assert plugin_errors.FilterFailed is errors.AnsibleFilterError
    assert plugin_errors.LookupFailed is errors.AnsibleLookupError


@pytest.mark.skipif(not hasattr(errors, "AnsibleTemplatePluginError"), reason="the older names are no aliases yet")
def test_the_aliases_are_not_needed(monkeypatch):
    monkeypatch.delattr(errors, "AnsibleFilterError")
    monkeypatch.delattr(errors, "AnsibleLookupError")
    assert runpy.run_path(plugin_errors.__file__)["LookupFailed"] is errors.AnsibleTemplatePluginError
