# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.moment import (
    days_since,
    moment,
    moment_text,
)


@pytest.mark.parametrize(
    ("seconds", "text"),
    [(0, "1970-01-01T00:00:00Z"), (1769824984, "2026-01-31T02:03:04Z"), (1709164800, "2024-02-29T00:00:00Z")],
)
def test_a_time_and_its_text(seconds: int, text: str) -> None:
    assert moment(text) == seconds
    assert moment_text(seconds) == text
    assert days_since(text, seconds + 43200) == 0.5


def test_the_current_time() -> None:
    assert abs(moment(moment_text()) - time.time()) < 5


@pytest.mark.parametrize("text", ["", "2026-01-31", "2026-01-31T02:03:04+00:00", "2026-02-30T00:00:00Z"])
def test_another_form_is_an_error(text: str) -> None:
    with pytest.raises(ValueError):
        moment(text)
