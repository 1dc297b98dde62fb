# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Offer a function of this collection to templates, as a filter or a test."""

from __future__ import annotations

import importlib
import typing as t

from ansible.utils.display import Display

from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime.plugin_errors import FilterFailed

_PLUGINS = "ansible_collections.quorate.swarm.plugins"


def in_templates(name: str, module: str, *, takes_text: bool = False, replacement: str = "") -> t.Callable[..., t.Any]:
    """Wrap a function as a filter or test that reports errors under its own name.

    The function is imported on first use, because Ansible loads all filters of a collection for each task and host.

    Args:
        name: Of the function, and of the filter or test.
        module: Where the function is, below plugins.
        takes_text: Whether its input may be a string. Otherwise a string is a number that a template has rendered.
        replacement: What to use instead, if it is deprecated.
    """

    def plugin(given: t.Any, *arguments: t.Any, **options: t.Any) -> t.Any:
        errors = importlib.import_module(f"{_PLUGINS}.module_utils.errors")
        function = getattr(importlib.import_module(f"{_PLUGINS}.{module}"), name)
        if replacement:
            Display().warning(f"The filter quorate.swarm.{name} is deprecated. Use {replacement} instead.")
        try:
            answer = function(int(given) if isinstance(given, str) and not takes_text else given, *arguments, **options)
        except errors.SwarmError as error:
            raise FilterFailed(f"quorate.swarm.{name}: {error}") from error
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise FilterFailed(f"quorate.swarm.{name}: invalid input ({error!r})") from error
        return ansible_internals.untrusted(answer)

    return plugin
