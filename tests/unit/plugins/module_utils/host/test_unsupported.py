# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import daemon, data_root, unsupported


@pytest.fixture
def create(tmp_path, monkeypatch):
    monkeypatch.setattr(unsupported, "ROOT", tmp_path)

    def files(*names):
        for name in names:
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text("1\n")

    return files


@pytest.mark.parametrize(
    "file, word",
    [
        ("snap/docker/current", "snap"),
        ("run/user/1000/docker.sock", "rootless"),
        ("proc/sys/crypto/fips_enabled", "FIPS"),
        ("run/openrc/softlevel", "OpenRC"),
    ],
)
def test_each_setup_is_named(create, file, word):
    create(file)
    (found,) = unsupported.limitations()
    assert word in found


def test_other_engines_beside_a_normal_one_do_not_matter(create):
    create("snap/docker/current", "run/user/1000/docker.sock", "usr/bin/dockerd", "run/docker.sock")
    assert unsupported.limitations() == []


def test_the_data_root_of_a_stopped_snap_is_not_guessed(create):
    create("snap/docker/current")
    with pytest.raises(Refused, match="snap"):
        data_root.state_directory({}, None, str)


def test_the_data_root_in_the_options_of_an_init_script(tmp_path, monkeypatch):
    monkeypatch.setattr(daemon, "INIT_SETTINGS", [tmp_path])
    (tmp_path / "docker").write_text('DOCKER_OPTS="--data-root /srv/docker"\n#DOCKER_OPTS="-g /old"\n')
    definition = daemon.Daemon(None, systemd=False).definition
    assert str(data_root.state_directory({}, None, definition)) == "/srv/docker/swarm"
