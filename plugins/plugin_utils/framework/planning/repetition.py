# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the command that repeats a run with other variables."""

import shlex
import typing as t

from ....module_utils import say
from .plan import Play


def repetition(play: Play, variables: t.Mapping[str, object], withdrawn: t.Sequence[str] = ()) -> str:
    """Return a clause that says how to repeat this run with other variables, and that ends with the command.

    Args:
        withdrawn: The switches that are on in this run, and must be off in that one, such as its confirmation.
    """
    if not play.command:
        without = f"without {' and '.join(withdrawn)}, and " if withdrawn else ""
        return say.text(t"repeat your command {without}with: {say.options(variables)}")
    words: list[str] = []
    dropped = set()
    for word in shlex.split(play.command):
        name = word.partition("=")[0]
        if words[-1:] == ["-e"] and name in (*variables, *withdrawn) and " " not in word:
            words.pop()
            dropped.add(name)
        else:
            words.append(word)
    set_elsewhere = {name: "false" for name in withdrawn if name not in dropped}  # as in a file of variables
    return "run: " + say.command(t"{say.words(words)} {say.options({**variables, **set_elsewhere})}")
