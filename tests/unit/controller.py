# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's parser, for tests of module code that also run on a Python too old for a controller."""

from __future__ import annotations

import sys

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode

IS_SUPPORTED = sys.version_info >= (3, 15)

if IS_SUPPORTED:
    from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning import decoding


def decode(kind, value, **options):
    """Parse a value, or skip the rest of the test."""
    if not IS_SUPPORTED:
        pytest.skip("the controller needs Python 3.15")
    return decoding.decode(kind, value, **options)


def as_json(kind, result):
    """Return the JSON of a module's result. Where possible, check that the controller can parse it as this type."""
    return encode(decode(kind, encode(result)) if IS_SUPPORTED else result)
