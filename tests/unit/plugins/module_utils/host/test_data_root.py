# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host import data_root
from ansible_collections.quorate.swarm.plugins.module_utils.host.data_root import require_of_engine, state_directory


@pytest.fixture
def daemon_json(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The configuration file of the engine, which is not there yet."""
    monkeypatch.setattr(data_root, "DAEMON_JSON", tmp_path / "daemon.json")
    return tmp_path / "daemon.json"


@pytest.mark.parametrize(
    ("option", "engine", "configuration", "expected"),
    [
        ("/given", "/engine", '{"data-root": "/configured"}', "/given"),
        (None, "/engine", '{"data-root": "/configured"}', "/engine/swarm"),
        (None, None, '{"data-root": "/configured"}', "/configured/swarm"),
        (None, "", '{"data-root": "/configured"}', "/configured/swarm"),
        (None, None, '{"debug": true}', "/var/lib/docker/swarm"),
        (None, None, "[]", "/var/lib/docker/swarm"),
        (None, None, "{broken", "/var/lib/docker/swarm"),
        (None, None, None, "/var/lib/docker/swarm"),
    ],
)
def test_state_directory(
    daemon_json: Path, option: str | None, engine: str | None, configuration: str | None, expected: str
) -> None:
    if configuration is not None:
        daemon_json.write_text(configuration)
    assert state_directory({"state_directory": option}, engine, str) == Path(expected)


@pytest.mark.parametrize(
    ("definition", "expected"),
    [
        ("dockerd -H fd:// --data-root /flag", "/flag/swarm"),
        ("dockerd --data-root=/flag -H fd://", "/flag/swarm"),
        ("dockerd --data-root=/first --data-root /last", "/last/swarm"),
        ("dockerd -g /graph", "/graph/swarm"),
        ("dockerd --graph=/graph", "/graph/swarm"),
        ("dockerd --config-file {other}", "/other/swarm"),
        ("dockerd --config-file={other} --data-root=/flag", "/flag/swarm"),
        ("dockerd --config-file=/missing.json", "/var/lib/docker/swarm"),
        ("dockerd -H fd://", "/configured/swarm"),
        ("dockerd $OPTS ; ignore_errors=no\nEnvironment=OPTS=--data-root=/variable A=b", "/variable/swarm"),
        ("dockerd $OPTS ; ignore_errors=no\nOPTS='--debug --config-file={other}'\n", "/other/swarm"),
        ("dockerd --log-tag-g /no --my-data-root /no", "/configured/swarm"),
    ],
)
def test_definition_of_an_engine_that_is_down(daemon_json: Path, definition: str, expected: str) -> None:
    other = daemon_json.with_name("other.json")
    daemon_json.write_text('{"data-root": "/configured"}')
    other.write_text('{"data-root": "/other"}')
    assert state_directory({}, None, lambda: definition.format(other=other)) == Path(expected)


def test_a_variable_in_the_path_is_not_guessed() -> None:
    with pytest.raises(Refused, match=r"sets it with a variable \(\$\{ROOT\}/docker\).*Give state_directory"):
        state_directory({}, None, lambda: "dockerd --data-root ${ROOT}/docker -H fd://")


def test_the_definition_is_only_asked_for_when_the_engine_cannot_be() -> None:
    def definition() -> str:
        raise AssertionError("asked")

    assert state_directory({}, "/engine", definition) == Path("/engine/swarm")
    assert state_directory({"state_directory": "/given"}, None, definition) == Path("/given")


def test_a_directory_of_no_engine_is_refused(tmp_path: Path) -> None:
    """A data root that is reached by a link is the engine's all the same."""
    real, link = tmp_path / "real", tmp_path / "link"
    real.mkdir()
    link.symlink_to(real)
    for directory, root in ((real, real), (link, real), (real, link)):
        require_of_engine(directory / "swarm", str(root))
    require_of_engine(real / "swarm", None)
    with pytest.raises(Refused, match="the engine keeps its state in /var/lib/docker/swarm. Omit state_directory"):
        require_of_engine(real / "swarm", "/var/lib/docker")
