# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A destination that YAML has misread causes a warning, and works as before."""

from __future__ import annotations

import pytest
import yaml

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository


def read(name, text):
    """Return the value of a variable, and the warnings."""
    warnings = []
    value = Settings({name: yaml.safe_load(text)}, lambda value: value, warn=warnings.append).get(name)
    return value, warnings


@pytest.mark.parametrize("form", ["password: %s", "environment: {RESTIC_PASSWORD: %s}"])
@pytest.mark.parametrize(("typed", "used"), [("0123456", "42798"), ("1_000", "1000"), ("3.10", "3.1")])
def test_an_unquoted_password_keeps_its_value_and_is_not_shown(form, typed, used):
    value, (warning,) = read("swarm_data_repository", f"repository: s3:host/bucket\n{form % typed}")
    assert Repository.parse(value).password == used
    assert "The password of swarm_data_repository is not a string" in warning
    assert typed not in warning
    assert used not in warning


@pytest.mark.parametrize("name", ["swarm_copies", "swarm_data_copies"])
@pytest.mark.parametrize("key", ["keep_last", "password", "limit_upload"])
def test_a_key_that_is_indented_too_far_is_named_without_its_value(name, key):
    dummy, (warning,) = read(name, f"- /srv/first\n- environment:\n    TZ: UTC\n    {key}: 4711")
    assert f"In entry 2 of {name}, {key} has no effect" in warning
    assert "4711" not in warning


@pytest.mark.parametrize(
    "text",
    [
        "/srv/data",
        "{directory: /srv/data, password: null, environment: null}",
        "{password: '0123456', keep_last: 3, environment: {GOMAXPROCS: 2, https_proxy: proxy}}",
    ],
)
def test_an_ordinary_destination_causes_no_warning(text):
    assert read("swarm_data_repository", text)[1] == []
