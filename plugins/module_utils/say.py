# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build messages from constant text and typed values. The controller renders them, in messages/render.py.

    say.text(t"{volume} on {say.node(hostname)} is in use. Stop its service: {stop}")    # on the controller
    say.text("{} on {} is in use. Stop its service: {}", volume, say.node(hostname), stop)    # on Python 3.9

A value without a type, such as the name of a service or a volume, is printed as it is.
"""

from __future__ import annotations

import shlex
import string
import typing as t

from .message import Kind, Message, Severity, kind_of, severity_of
from .yaml_text import flow, is_plain, with_commas

if t.TYPE_CHECKING:
    from string.templatelib import Template

    Wording = t.Union[str, Template]

_FORMATTER = string.Formatter()


def text(template: Wording, /, *values: object, **named: object) -> str:
    """Build a message from a template string, or from a constant with the fields of str.format()."""
    return Message.of(Kind.TEXT, *_filled(template, values, named, lambda value: value))


def worded(wording: Wording) -> str:
    """Return a finished text as it is, and a template string as a message."""
    return wording if isinstance(wording, str) else text(wording)


def join(separator: str, texts: t.Iterable[str]) -> str:
    """Join texts like str.join(), and keep their values."""
    parts = [part for item in texts for part in (separator, item)]
    return Message.of(Kind.TEXT, *parts[1:])


def capitalized(clause: str) -> str:
    """Begin a clause with a capital letter, unless it begins with a typed name, a command or a quotation."""
    if not isinstance(clause, Message):
        return clause[:1].upper() + clause[1:]
    if clause.kind not in (Kind.TEXT, Kind.REASON, Kind.SWARM, Kind.SWITCH):
        return clause
    first = next((index for index, part in enumerate(clause.parts) if part), None)
    return clause.with_parts(capitalized(part) if index == first else part for index, part in enumerate(clause.parts))


def warning(wording: Wording) -> str:
    """Return `WARNING: text` as a warning."""
    return Message.of(Kind.TEXT, "WARNING: ", worded(wording), severity=Severity.WARNING)


def failed(wording: Wording) -> str:
    """Return `FAILED: text` as an error. Only Plan.failures makes a run fail."""
    return Message.of(Kind.TEXT, "FAILED: ", worded(wording), severity=Severity.ERROR)


def with_severity(wording: Wording, severity: Severity) -> str:
    """Return a line that states its severity in its own words."""
    return Message.of(Kind.TEXT, worded(wording), severity=severity)


def prefixed(prefix: Wording, line: str) -> str:
    """Put a subject or an indentation before a line, and keep its severity."""
    return Message.of(Kind.TEXT, worded(prefix), line, severity=severity_of(line))


def node(hostname: str, node_id: str = "") -> str:
    """Name a node by its host name. The screen shows its inventory name, and the ID only if the name is ambiguous."""
    return Message.of(Kind.NODE, hostname, *((" (", node_id, ")") if node_id else ()))


def nodes(hostnames: t.Iterable[str]) -> str:
    """List nodes by their host names."""
    return join(", ", map(node, hostnames))


def swarm(cluster_id: str | None) -> str:
    """Say `swarm ID`. The screen shows `the swarm` if the run knows no other."""
    return Message.of(Kind.SWARM, "swarm ", str(cluster_id))


def swarm_label(cluster_id: str | None, ending: str = ": ") -> str:
    """Begin a line with `swarm ID: ` or `swarm ID on `. The screen leaves that out if the run knows no other swarm."""
    return Message.of(Kind.SWARM_LABEL, "swarm ", str(cluster_id), ending)


def key(fingerprint: str | None) -> str:
    """Name an unlock key by its fingerprint. The screen shows eight digits."""
    return Message.of(Kind.KEY, str(fingerprint))


def option(name: str) -> str:
    """Name an option of a module. In a role it becomes the variable that the user sets."""
    return Message.of(Kind.OPTION, name)


def switch(name: str, ending: str = "") -> str:
    """Say `set NAME`, with an ending such as ` to true`. In a role it becomes `add -e VARIABLE=true`."""
    return Message.of(Kind.SWITCH, "set ", name, ending)


def quoted(error: object) -> str:
    """Quote the error of another program. It is never changed or broken into lines."""
    return Message.of(Kind.QUOTED, str(error))


def literal(value: object) -> str:
    """Mark a path, a file name or a setting that the reader may copy. No full stop follows it at the end of a line."""
    return Message.of(Kind.LITERAL, str(value))


def command(template: Wording, /, *values: object, **named: object) -> str:
    """Build a shell command like text(). Each value is quoted as one word, except commands, options() and words()."""

    def as_argument(value: str) -> str:
        return value if kind_of(value) in (Kind.COMMAND, Kind.LITERAL, Kind.AD_HOC) else words([value])

    return Message.of(Kind.COMMAND, *_filled(template, values, named, as_argument))


def words(arguments: t.Iterable[object]) -> str:
    """Quote each argument for a shell, as a piece of a command()."""
    return Message.of(Kind.LITERAL, join(" ", (_word(_value(argument, "")) for argument in arguments)))


def options(variables: t.Mapping[str, object]) -> str:
    """Write variables as the options -e of a command. A list of words becomes `a,b`, and a dictionary `a=1,b=2`."""
    written = []
    for name, value in variables.items():
        joined = with_commas(value)
        written.append(text("-e {}={}", name, joined) if is_plain(joined) else "-e " + _word(flow({name: value})))
    return Message.of(Kind.LITERAL, join(" ", written))


def playbook(name: str, variables: t.Mapping[str, object] | None = None) -> str:
    """Build the command that runs one of our playbooks. It gets the inventory and the login options of the run."""
    start = Message.of(Kind.PLAYBOOK, "ansible-playbook quorate.swarm.", name)
    return Message.of(Kind.COMMAND, start, *((" ", options(variables)) if variables else ()))


def ad_hoc(hosts: str, arguments: str, *, module: str = "", become: bool = True) -> str:
    """Build the command that runs a module, by default ansible.builtin.command, with the options of the run."""
    further = [*(["--become"] if become else []), *(["-m", module] if module else [])]
    return command("{} {}", Message.of(Kind.AD_HOC, "ansible"), words([hosts, *further, "-a", arguments]))


def module(hosts: str, name: str, arguments: str) -> str:
    """Build the ad hoc command that runs one of our modules."""
    return ad_hoc(hosts, arguments, module=f"quorate.swarm.{name}")


def _word(value: str) -> str:
    """Quote a word. Its values stay separate parts if the quotes change nothing inside."""
    word = shlex.quote(value)
    return value if word == value else text("'{}'", value) if word[1:-1] == value else word


def _filled(
    template: Wording, values: t.Sequence[object], named: t.Mapping[str, object], convert: t.Callable[[str], str]
) -> t.Iterator[str]:
    """Yield the constant pieces of a template, and its values as `convert` returns them."""
    if isinstance(template, str):
        unnamed = iter(values)
        for constant, name, spec, conversion in _FORMATTER.parse(template):
            yield constant
            if name is not None:
                yield convert(_value(named[name] if name else next(unnamed), spec or "", conversion))
        return
    for piece in template:
        yield piece if isinstance(piece, str) else convert(_value(piece.value, piece.format_spec, piece.conversion))


def _value(value: object, spec: str, conversion: str | None = None) -> str:
    """Format a value. A message stays one, also that which the __str__() of an object returns."""
    value = _FORMATTER.convert_field(value, conversion)
    return value if isinstance(value, Message) and not spec else format(value, spec)
