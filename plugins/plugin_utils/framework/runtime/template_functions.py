# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Offer a function of this collection to templates, as a filter or a test."""

import importlib
import typing as t

from ansible.errors import AnsibleTemplatePluginError

lazy from ....module_utils.errors import SwarmError

_PLUGINS = "ansible_collections.quorate.swarm.plugins"


def in_templates(name: str, module: str) -> t.Callable[..., t.Any]:
    """Wrap a function as a filter or test that reports errors under its own name.

    The function is imported on first use, because Ansible loads all filters of a collection for each task and host.
    A string as input is a number that a template has rendered.

    Args:
        name: Of the function, and of the filter or test.
        module: Where the function is, below plugins.
    """

    def plugin(given: t.Any, *arguments: t.Any, **options: t.Any) -> t.Any:
        function = getattr(importlib.import_module(f"{_PLUGINS}.{module}"), name)
        try:
            return function(int(given) if isinstance(given, str) else given, *arguments, **options)
        except SwarmError as error:
            raise AnsibleTemplatePluginError(f"quorate.swarm.{name}: {error}") from error
        except (AttributeError, KeyError, TypeError, ValueError) as error:
            raise AnsibleTemplatePluginError(f"quorate.swarm.{name}: invalid input ({error!r})") from error

    return plugin
