# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters for playbooks of your own. Each is documented in the file of its name beside this one."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.template_functions import in_templates

#: The filters, by the module with the function that each of them is.
FILTERS = {
    "module_utils.engine.quorum": ("fault_tolerance", "majority", "manager_layout"),
    "plugin_utils.swarm.health.queries": ("swarm_query", "unmet_expectations"),
}


class FilterModule:
    """The filters of this collection."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {name: in_templates(name, module) for module, names in FILTERS.items() for name in names}
