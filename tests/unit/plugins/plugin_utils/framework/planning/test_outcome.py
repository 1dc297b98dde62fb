# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.outcome import Outcome

SSH = 'Data could not be sent to remote host "10.77.1.12". Make sure this host can be reached over ssh: '
#: What a host wrote whose shutdown emptied /tmp while a module was starting, without most frames.
TRACEBACK = """Traceback (most recent call last):
  File "<stdin>", line 266, in <module>
  File "<frozen zipimport>", line 617, in _get_data
FileNotFoundError: [Errno 2] No such file or directory: '/tmp/ansible_payload.zip'
"""


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_a_connection_lost_during_a_module_is_explained_without_the_traceback(newline):
    cause = Outcome(object, {"unreachable": True, "msg": SSH + TRACEBACK.replace("\n", newline)}).cause
    assert "10.77.1.12" in cause
    assert "FileNotFoundError: [Errno 2]" in cause
    assert "restart" in cause
    assert "Traceback" not in cause and "zipimport" not in cause


@pytest.mark.parametrize(
    "registered",
    [{"failed": True, "msg": TRACEBACK}, {"unreachable": True, "msg": SSH + "Connection refused"}],
    ids=["crash", "refused"],
)
def test_other_messages_are_kept(registered):
    assert Outcome(object, registered).message == registered["msg"]
