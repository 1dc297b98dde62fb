# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The escrow that some variables configure, without a run of Ansible."""

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrow import escrow_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings


def configured_escrow(variables, vault_secrets=()):
    action = SimpleNamespace(_loader=SimpleNamespace(_vault=SimpleNamespace(secrets=vault_secrets)))
    return escrow_of(action, Settings(variables, lambda value: value))
