# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuse an unsupported controller before Ansible loads an action plugin of this folder."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils import require_current_controller

require_current_controller()
