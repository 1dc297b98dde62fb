# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an error proves. The messages follow the source of restic and of the libraries of its backends."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.programs import run_program
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.operations.restore_data.failures import is_interruption
from ansible_collections.quorate.swarm.plugins.module_utils.restic.proof import rejects_copy, shows_damage
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import NoRepository, failure


def not_opened(cause, status=1):
    text = f"Fatal: unable to open config file: {cause} Is there a repository at the following location? s3:host/404"
    return failure("cat", status, text)


@pytest.mark.parametrize(
    "cause",
    [
        "stat /srv/my data/config: no such file or directory",
        "Lstat: file does not exist",
        "<config/> does not exist",
        "Stat: The specified key does not exist.",
        "Stat: The specified bucket does not exist",
        "Stat: b2_download_file_by_name: 404:",
        "blob.GetProperties: storage: service returned error: StatusCode=404, ErrorCode=404",
        "blob.GetProperties: HEAD https://a.example/c/config ---- RESPONSE 404: 404 The specified blob does not exist.",
        "service.Objects.Get: storage: object doesn't exist",
        "conn.Object: Object Not Found",
    ],
)
def test_each_backend_can_say_that_it_has_no_repository(cause):
    assert isinstance(not_opened(cause), NoRepository) and "restic init" in not_opened(cause).remedy


@pytest.mark.parametrize(
    "cause",
    [
        "Stat: Access Denied.",
        "Stat: 503 Service Unavailable",
        "Stat: The AWS Access Key Id you provided does not exist in our records.",
        "Stat: b2_download_file_by_name: 403:",
        'Stat: Head "http://10.0.0.1:404/config": dial tcp: lookup store: no such host',
        "stat /mnt/nas/config: stale NFS file handle",
        "unexpected HTTP response (500): 500 Internal Server Error",
        "words of a future release",
    ],
)
def test_any_other_answer_leaves_the_repository_alone(cause):
    assert not isinstance(not_opened(cause), NoRepository) and "init" not in not_opened(cause).remedy


def test_a_newer_restic_says_it_by_its_status():
    assert isinstance(not_opened("words of a future release", 10), NoRepository)


@pytest.mark.parametrize(
    ("argv", "is_rejected"),
    [
        (["sh", "-c", "echo database disk image is malformed >&2; exit 1"], True),
        (["sh", "-c", "echo the server has not started: connection refused >&2; exit 2"], True),
        (["dd", "if=/dev/zero", "of=/dev/full", "count=1"], False),
        (["sh", "-c", "no-such-checker"], False),
        (["sh", "-c", "kill $$"], False),
        (["no-such-docker"], False),
    ],
)
def test_a_command(argv, is_rejected):
    with pytest.raises(CopyFailed) as raised:
        run_program(argv, attempted="pass the check command", remedy="", timeout=60, environment={"LC_ALL": "C"})
    assert rejects_copy(raised.value) is is_rejected


@pytest.mark.parametrize(
    ("status", "text", "is_damage", "is_kept"),
    [
        (1, "decrypting blob 4a5b6c7d failed: ciphertext verification failed", True, False),
        (1, "ignoring error for /data/rows: nonce is invalid", True, False),
        (1, "read blob <data/4a5b6c7d> from 86960d5c: wrong data returned, hash is 0a1b2c3d", True, False),
        (1, "write /data/rows: no space left on device", False, False),
        (1, "dial tcp 127.0.0.1:8000: connect: connection refused", False, True),
        (1, "StreamPack: <data/86960d5c5c> does not exist", False, True),
        (1, "StreamPack: Download cap exceeded", False, True),
        (1, "Fatal: load <index/86960d5c5c>: invalid data returned", False, True),
        (1, "Fatal: config or key 4a5b6c7d is damaged: ciphertext verification failed", False, True),
        (1, "id 4a5b6c7d not found in repository", False, True),
        (1, "words of a future release", False, True),
        (-9, "", False, True),
    ],
)
def test_a_download(status, text, is_damage, is_kept):
    error = failure("restore", status, text)
    assert (shows_damage(error), is_interruption(error)) == (is_damage, is_kept)
