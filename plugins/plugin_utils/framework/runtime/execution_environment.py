# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognise a run whose files on the controller are deleted when it ends."""

import os
import typing as t


def is_execution_environment(variables: t.Mapping[str, t.Any]) -> bool:
    """Whether this is a job of AWX, or one that ansible-runner has started in a container.

    AWX 24.6.1 sets AWX_PRIVATE_DATA_DIR (BaseTask.build_env) and awx_job_id (UnifiedJob.awx_meta_vars) in every job.
    ansible-runner 2.4 always sets AWX_ISOLATED_DATA_DIR, in a container to /runner/artifacts/ID (config/_base.py).
    """
    return (
        "AWX_PRIVATE_DATA_DIR" in os.environ
        or "awx_job_id" in variables
        or os.environ.get("AWX_ISOLATED_DATA_DIR", "").startswith("/runner/artifacts/")
    )
