# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The former place of module_utils/yaml_text.py, until its last importers have moved."""

from ansible_collections.quorate.swarm.plugins.module_utils.yaml_text import *  # noqa: F403
