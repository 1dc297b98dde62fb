# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import stat

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import POINTS, Repository
from ansible_collections.quorate.swarm.tests.unit.released_repository import with_password

S3 = {"repository": "s3:https://s3.example.org/bucket", "password": "correct horse"}


@pytest.mark.parametrize("typed", ["/srv/data", "/srv/data/", " '/srv/data'\n", "data", "~/data"])
def test_a_path_is_a_directory_that_keeps_14_points(typed, monkeypatch):
    monkeypatch.setattr("os.getcwd", lambda: "/srv")
    monkeypatch.setenv("HOME", "/srv")
    found = Repository.parse(typed)
    assert (found.location, found.is_directory, found.initialize) == ("/srv/data", True, True)
    assert found.keep == {"keep_last": 14, "keep_daily": 14, "keep_weekly": 8, "keep_monthly": 12}


@pytest.mark.parametrize(
    "typed",
    [
        {"repository": "s3:host/bucket", "password": "a, b", "keep_daily": 7, "initialize": True, "directory": None},
        '{"repository": "s3:host/bucket", "password": "a, b", "keep_daily": 7, "initialize": true}',
        "{'repository': 's3:host/bucket', 'password': 'a, b', 'keep_daily': '7', 'initialize': 'yes'}",
        {
            "environment": {"RESTIC_REPOSITORY": "s3:host/bucket", "RESTIC_PASSWORD": "a, b"},
            "keep_daily": 7,
            "initialize": "true",
        },
    ],
    ids=["YAML", "-e", "INI", "environment"],
)
def test_the_forms_of_a_dictionary(typed):
    found = Repository.parse(typed)
    assert (found.location, found.password, found.keep) == ("s3:host/bucket", "a, b", {"keep_daily": 7})
    assert (found.is_directory, found.initialize, found.environment) == (False, True, {})


def test_files_are_read_on_the_controller(tmp_path):
    (tmp_path / "place").write_text("rest:https://host/swarm\n")
    (tmp_path / "password").write_bytes(b"\xef\xbb\xbfhunter2\r\n")
    found = Repository.parse({"repository_file": str(tmp_path / "place"), "password_file": str(tmp_path / "password")})
    assert (found.location, found.password, found.initialize) == ("rest:https://host/swarm", "hunter2", False)


@pytest.mark.parametrize(
    ("typed", "cause"),
    [
        (None, "not set"),
        ("", "not set"),
        (["/srv/hunter2"], "neither a path nor"),
        ("rest:https://me:hunter2@host/", "no password"),
        ({"password": "hunter2"}, "names no place"),
        ({**S3, "directory": "/srv"}, "more than one way: directory, repository"),
        ({"directory": "/srv", "pasword": "hunter2"}, "no key pasword"),
        ({"repository": "https://me:hunter2@host/", "password": "hunter2"}, "not the address of a backend"),
        ({**S3, "password": "hunter2", "password_file": "/etc/x"}, "more than one way: password, password_file"),
        ({"directory": "/srv", "environment": {"RESTIC_PASSWORD_COMMAND": "echo hunter2"}}, "PASSWORD_COMMAND"),
        ({**S3, "environment": ["AWS_SECRET_ACCESS_KEY=hunter2"]}, "not a dictionary"),
        ({**S3, "timeout": "1h"}, "timeout is no number"),
        ({**S3, "keep_last": "all"}, "keep_last"),
        # None of these may become the name of a directory below the working directory.
        ("{repository: s3:host/bucket, password: hunter2}", "not valid JSON"),
        ('{"repository": "s3:host/bucket", "password": "hunter2"', "not valid JSON"),
        ('{"directory":', "not valid JSON"),
        ("https://me:hunter2@host/bucket", "looks like an address"),
        ("me@host:/srv/data", "looks like an address"),
        ({"directory": "s3:host/bucket"}, "looks like an address"),
    ],
)
def test_bad_input_is_refused_without_its_secrets(typed, cause):
    with pytest.raises(Refused, match=cause) as refused:
        Repository.parse(typed)
    assert "hunter2" not in str(refused.value)


def test_it_prints_without_secrets():
    found = Repository.parse({"repository": "rest:https://me:hunter2@host/", "password": "hunter2"})
    assert "hunter2" not in f"{found} {found!r}"


@pytest.mark.parametrize(
    ("location", "address"),
    [
        ("s3:host/bucket", "s3:host/bucket/points"),
        ("rest:http://host:8000/", "rest:http://host:8000/points"),
        ("sftp:me@host:", "sftp:me@host:points"),
        ("b2:bucket", "b2:bucket:points"),
        ("b2:bucket:swarm", "b2:bucket:swarm/points"),
        ("azure:container", "azure:container:/points"),
        ("gs:bucket:/", "gs:bucket:/points"),
    ],
)
def test_addresses_have_the_syntax_of_their_backend(location, address):
    assert Repository.parse({**S3, "repository": location}).address(POINTS) == address


def test_nodes_get_the_derived_password_only():
    """Stored repositories depend on it. The value is from: openssl kdf -keylen 32 -kdfopt 'pass:correct horse'
    -kdfopt 'salt:quorate.swarm volumes' -kdfopt n:32768 -kdfopt r:8 -kdfopt p:1 SCRYPT
    """
    environment = {"RESTIC_PASSWORD": "correct horse", "AWS_ACCESS_KEY_ID": 7, "GOGC": 20}
    found = Repository.parse({"repository": "s3:host/bucket", "environment": environment})
    assert found.node_options("volumes", "rest:http://tunnel/") == {
        "password": "4bd4fae70f4d998e1a028bb3ab0e08cf7e99b14b3e7051a20288f12efd2917cf",
        "environment": ["GOGC=20", "RESTIC_REPOSITORY=rest:http://tunnel/"],
        "transfer_timeout": 21600,
        "stall_timeout": 1200,
        "limit_upload": 0,
        "limit_download": 0,
    }


def test_no_backup_is_stored_without_a_password_and_none_is_generated(tmp_path):
    repository = Repository.parse(str(tmp_path / "new"))
    with pytest.raises(Refused, match="has no recovery points"):
        repository.restic(POINTS)
    with pytest.raises(Refused, match=r"swarm_backup_password is not set.*ansible-vault encrypt"):
        repository.require_password()

    repository.create_directory()
    assert stat.S_IMODE((tmp_path / "new").stat().st_mode) == 0o700 and not list((tmp_path / "new").iterdir())


def test_existing_points_need_the_password(tmp_path):
    (tmp_path / "points").mkdir()
    with pytest.raises(Refused, match="swarm_backup_password is not set. Set it to the password of these backups"):
        Repository.parse(str(tmp_path)).restic(POINTS)


def test_a_repositorys_own_password_counts_instead_of_the_shared_one():
    settings = with_password("shared\n")
    assert Repository.parse(S3, settings=settings).password == "correct horse"
    assert Repository.parse({"repository": S3["repository"]}, settings=settings).password == "shared"


def test_a_password_file_must_not_lie_among_the_backups(tmp_path):
    for name in ("data", "data2"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "password").write_text("secret")
    Repository.parse(
        {"directory": f"{tmp_path}/data", "password_file": f"{tmp_path}/data2/password"}
    ).require_password()
    inside = Repository.parse({"directory": f"{tmp_path}/data", "password_file": f"{tmp_path}/data/password"})
    with pytest.raises(Refused, match="Move that file out"):
        inside.require_password()


OF_CONTROLLER = {"repository": "s3:host/bucket", "password": "p", "environment": {"A_KEY": "mine", "B_TOKEN": "mine"}}


@pytest.mark.parametrize(
    ("keys", "given"),
    [
        ({"node_environment": {"A_KEY": "theirs"}}, ["A_KEY=theirs", "RESTIC_REPOSITORY=s3:host/bucket/volumes"]),
        ({"node_repository": "rest:http://n:x@gate/"}, ["RESTIC_REPOSITORY=rest:http://n:x@gate/volumes"]),
    ],
)
def test_nodes_with_their_own_access_get_nothing_of_the_controllers(keys, given):
    assert Repository.parse({**OF_CONTROLLER, **keys}).node_options("volumes")["environment"] == given


@pytest.mark.parametrize(
    ("keys", "cause"),
    [
        ({"repository": "rest:http://me:mine@host/", "node_environment": {"A": "b"}}, "Set node_repository too"),
        ({"repository": None, "directory": "/srv", "node_environment": {"A": "b"}}, "without credentials"),
        ({"node_environment": {}}, "node_environment is empty"),
        ({"node_repository": ""}, "node_repository is empty"),
    ],
)
def test_access_for_nodes_that_would_not_keep_the_controllers_apart_is_refused(keys, cause):
    with pytest.raises(Refused, match=cause):
        Repository.parse({**OF_CONTROLLER, **keys})


def test_a_timeout_that_is_given_still_limits_the_whole_transfer():
    given = {"repository": "s3:host/bucket", "password": "x", "timeout": 60}
    assert Repository.parse(given).stall_timeout == 0
    assert Repository.parse({**given, "stall_timeout": "30"}).stall_timeout == 30


def test_a_comment_is_not_taken_for_a_new_directory(tmp_path):
    path = tmp_path / "data  # note"
    with pytest.raises(Refused, match="seems to end with a comment"):
        Repository.parse(str(path))
    path.mkdir()
    assert Repository.parse(str(path)).location == str(path)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le"])
def test_a_password_file_is_read_in_the_encoding_of_its_editor(tmp_path, encoding):
    (tmp_path / "password").write_bytes("pass wörd\r\n".encode(encoding))
    assert (
        Repository.parse({"repository": S3["repository"], "password_file": str(tmp_path / "password")}).password
        == "pass wörd"
    )
