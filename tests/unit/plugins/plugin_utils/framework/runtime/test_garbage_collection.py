# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import gc

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.garbage_collection import (
    pause_garbage_collection,
)


@pytest.mark.parametrize("was_enabled", [True, False])
def test_the_collector_is_as_before_after_a_failed_call(request, was_enabled):
    request.addfinalizer(gc.enable if gc.isenabled() else gc.disable)
    (gc.enable if was_enabled else gc.disable)()
    with pytest.raises(ConnectionError), pause_garbage_collection():
        assert not gc.isenabled()
        raise ConnectionError
    assert gc.isenabled() == was_enabled
