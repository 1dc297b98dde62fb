# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the recovery sheet beside a repository, where it can be read without the repository's password."""

import shutil
import subprocess
from pathlib import Path

from .....module_utils import say
from .....module_utils.archive.sheet_file import STORED_SHEET, sheet_name, write_sheet
from .....module_utils.errors import SwarmError, error_text
from .....module_utils.parsing.destinations import public_address
from .....module_utils.restic.restic_program import OPEN_TIMEOUT, without_secrets
from . import rclone_remote
from .repository import POINTS, Repository


def place_sheet(repository: Repository, cluster_id: str, sheet: str) -> str:
    """Store the recovery sheet, and return the report line with its location.

    A failure is a warning, because each point has the sheet too.
    """
    name = sheet_name(cluster_id)
    inside = f"{STORED_SHEET} in the snapshots of {public_address(repository.address(POINTS))}"
    try:
        if repository.local_path:
            write_sheet(Path(repository.local_path), cluster_id, sheet)
        elif repository.backend in rclone_remote.BACKENDS and shutil.which("rclone"):
            _upload(rclone_remote.with_working_key(rclone_remote.remote_of(repository, name)), sheet)
        else:
            return f"Recovery sheet: {inside}"
    except (OSError, SwarmError) as error:
        return say.warning(t"{name} could not be written ({error_text(error)}). The current recovery sheet is {inside}")
    return say.text(t"Recovery sheet: {say.literal(public_address(repository.address(name)))}")


def _upload(remote: rclone_remote.Remote, sheet: str) -> None:
    """Upload the sheet to a remote backend. Raises OSError."""
    command = ["rclone", "rcat", "--retries=1", "--low-level-retries=2", "--", remote.path]
    environment = {**remote.environment, "RCLONE_S3_NO_HEAD": "true"}  # as for s3:, if the user's own remote is S3
    try:
        subprocess.run(
            command, input=sheet.encode(), env=environment, capture_output=True, timeout=OPEN_TIMEOUT, check=True
        )
    except subprocess.CalledProcessError as error:
        message = without_secrets(error.stderr.decode(errors="replace"), remote.environment)[-300:]
        has_settings = "=" in remote.path  # which may be secret, and which the message may quote
        raise OSError(f"rclone has failed{'' if has_settings else f': {message}'}") from None
    except subprocess.TimeoutExpired:
        raise OSError(f"rclone rcat did not finish within {OPEN_TIMEOUT} s") from None
