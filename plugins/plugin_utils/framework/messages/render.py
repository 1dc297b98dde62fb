# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the typed values of a message with what the run knows."""

import dataclasses

from ....module_utils import say
from ....module_utils.message import Kind, Message
from ..settings.module_options import variable_of
from ..settings.specs import spec_of
from .commands import PrintedCommands
from .names import Names


@dataclasses.dataclass(frozen=True)
class RenderContext:
    """What is known where a message is rendered. A task knows the role and the commands, and the screen the names."""

    role: str = ""  #: empty in a task of the user, who sets the module's options
    commands: PrintedCommands | None = None
    names: Names | None = None
    is_brief: bool = False  #: whether to leave out the IDs that tell nothing apart


def render(text: str, context: RenderContext) -> str:
    """Replace each value that the context can word better. The others stay typed, for a later context."""
    if not isinstance(text, Message):
        return text
    names = context.names
    has_one_swarm = context.is_brief and names is not None and len(names.swarms) <= 1
    match text.kind, text.parts:
        case Kind.PLAYBOOK, (dummy, playbook) if context.commands:
            return context.commands.playbook(playbook)
        case Kind.AD_HOC, dummy if context.commands:
            return context.commands.ad_hoc()
        case Kind.OPTION, (option,) if variable := variable_of(option, context.role):
            return variable
        case Kind.SWITCH, (verb, option, ending) if variable := variable_of(option, context.role):
            if spec_of(variable).get("type") != "bool":
                return verb + variable + ending
            return ("Add " if verb.istitle() else "add ") + say.options({variable: "true"})
        case Kind.NODE, (hostname, *of_id) if names:
            is_clear = context.is_brief and not names.named_nodes.isdisjoint(of_id)
            return names.host_of(hostname) + ("" if is_clear else "".join(of_id))
        case Kind.SWARM, (noun, dummy) if has_one_swarm:
            return "The swarm" if noun.istitle() else "the swarm"
        case Kind.SWARM_LABEL, dummy if has_one_swarm:
            return ""
        case Kind.KEY, (fingerprint,) if context.is_brief:
            return fingerprint.removeprefix("uk1:")[:8]
    return text.with_parts(render(part, context) for part in text.parts)
