# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of the function through which code on a host runs commands."""

from __future__ import annotations

import typing as t

#: Runs a command: argv -> (return code, stdout, stderr). Never through a shell.
Runner = t.Callable[[list[str]], tuple[int, str, str]]
