# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A controller whose OpenSSL is in FIPS mode."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES, Repository


def test_the_refusal_names_fips_mode(tmp_path):
    repository = Repository.parse({"directory": str(tmp_path), "password": "secret"})
    unsupported = ValueError("[digital envelope routines] unsupported")
    with mock.patch("hashlib.scrypt", side_effect=unsupported), pytest.raises(Refused, match="FIPS mode"):
        repository.restic(VOLUMES)
