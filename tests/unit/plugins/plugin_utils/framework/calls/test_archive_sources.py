# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.archive_sources import with_archive_sources

FACTS = {"__swarm_archive_sources": {"/copy/a.tgz": "/srv/a.tgz.age"}}


@pytest.mark.parametrize(("delegate_to", "variables"), [(None, FACTS), ("m2", {"hostvars": {"m2": FACTS}})])
def test_messages_name_the_source_and_paths_stay_usable(delegate_to, variables):
    task = SimpleNamespace(args={"archive": "/copy/a.tgz"}, delegate_to=delegate_to)
    answer = {"msg": "read /copy/a.tgz", "archives": [{"path": "/copy/a.tgz", "warnings": ["/copy/a.tgz:swarm"]}]}
    assert with_archive_sources(answer, task, variables) == {
        "msg": "read /srv/a.tgz.age",
        "archives": [{"path": "/copy/a.tgz", "warnings": ["/srv/a.tgz.age:swarm"]}],
    }
