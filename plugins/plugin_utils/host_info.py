# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What swarm_info reported on one host."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer

HostInfo = Answer
HostInfos = t.Mapping[str, HostInfo]
