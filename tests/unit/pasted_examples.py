# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands in the example stack files of release 1.0.0."""

from __future__ import annotations

from pathlib import Path

import yaml


def example(name):
    """Its dump, restore and check, as the labels of a deployed service have them."""
    stack = yaml.safe_load((Path(__file__).parent / f"fixtures/pasted_examples/{name}.yml").read_text())
    labels = stack["services"]["db"]["deploy"]["labels"]
    return {key: labels[f"quorate.swarm.backup.{key}"].replace("$$", "$") for key in ("dump", "restore", "check")}
