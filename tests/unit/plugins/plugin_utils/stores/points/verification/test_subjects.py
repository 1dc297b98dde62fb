# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.options.verify_backup import (
    VerifyBackupOptions,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification.subjects import Subjects

SITE = {"swarm_data_repository": "/srv/data"}


@pytest.mark.parametrize(
    ("settings", "points", "listed_archives", "parts"),
    [
        ({}, False, True, 0),
        ({"swarm_archive": "latest"}, False, False, 0),
        (SITE, True, False, 12),
        ({**SITE, "verify_backup_data": False}, False, True, 0),
        ({**SITE, "swarm_archive": "latest"}, False, False, 0),
        ({**SITE, "swarm_archive_on": "localhost"}, True, True, 12),
        ({**SITE, "swarm_archive_restic": {"repository": "/srv/archives"}}, True, True, 12),
        ({**SITE, "swarm_archive_on": "localhost", "verify_backup_data": True}, True, False, 12),
        ({**SITE, "swarm_data_use_copy": "offsite"}, True, False, 12),
        ({**SITE, "verify_backup_read_parts": 0}, True, False, 0),
        ({**SITE, "verify_backup_read_parts": 3, "verify_backup_data": False}, True, False, 3),
        ({**SITE, "verify_backup_data_select": ["volume/db"]}, True, False, 0),
        ({**SITE, "swarm_recovery_point": "2d ago"}, True, False, 0),
    ],
)
def test_what_is_verified(settings, points, listed_archives, parts):
    options = decode(
        VerifyBackupOptions, {name.removeprefix("verify_backup_"): value for name, value in settings.items()}
    )
    assert Subjects.of(options, settings.__contains__) == Subjects(points, listed_archives, parts)
