# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluate JMESPath queries over swarm facts, and compare the results with expected values. Pure."""

import contextlib
import json
import typing as t

from ....module_utils import say
from ....module_utils.errors import MissingLibrary, Refused

try:
    import jmespath
    import jmespath.exceptions
    import jmespath.functions
except ImportError:
    HAS_JMESPATH = False
else:
    HAS_JMESPATH = True

_SYNTAX = "Put strings in single quotes, numbers and booleans in backquotes, and compare values with =="


def swarm_query(facts: t.Any, query: str) -> t.Any:
    """Evaluate a JMESPath expression over facts: what swarm_info returned, or anything else that could be JSON.

    Raises:
        Refused: It is no JMESPath, or cannot be evaluated over these facts; with the place, and what to write instead.
        MissingLibrary: jmespath is not installed.
    """
    attempted = f"evaluate the query {query}"
    compiled = _compiled(query)
    plain = _plain(facts)
    try:
        return compiled.search(plain)
    except jmespath.exceptions.JMESPathTypeError as error:
        types = [error.expected_types] if isinstance(error.expected_types, str) else error.expected_types
        wanted = " or ".join(types).replace("array-", "array of ")
        cause = f"{error.function_name}() takes {wanted}, and was given {error.actual_type}"
        names = ", ".join(sorted(map(str, plain))) if isinstance(plain, dict) else "no names"
        raise Refused(attempted, cause, f"A missing field is null; the facts have {names}") from error
    except jmespath.exceptions.JMESPathError as error:
        raise Refused(attempted, say.quoted(" ".join(str(error).split())), _SYNTAX) from error


def unmet_expectations(facts: t.Any, expectations: t.Sequence[t.Mapping[str, t.Any]]) -> list[dict[str, t.Any]]:
    """Return the expectations that the facts do not meet; none when they meet all.

    An expectation has `query`, either `is` or `at_least`, and `message`. One whose query cannot be evaluated over these facts
    is not met. An invalid one raises Refused, so calling this with empty facts validates the list.

    Returns: For each `query`, `message` (a line for people), `found` and `wanted`.
    """
    if isinstance(expectations, (str, t.Mapping)):
        remedy = "Give a list of query, is or at_least, and message"
        raise Refused("read the expectations", "they are not a list", remedy)
    for number, expectation in enumerate(expectations, 1):
        problem = _validation_error(expectation)
        if problem:
            remedy = "Give query, either is or at_least, and optionally message"
            raise Refused(f"read expectation {number} of {len(expectations)}", problem, remedy)
        _compiled(expectation["query"])
    unmet = []
    for expectation in expectations:
        query = expectation["query"]
        trouble = ""
        found: t.Any = None
        try:
            found = swarm_query(facts, query)
        except Refused as error:
            trouble = error.cause
        if "at_least" in expectation:
            wanted = f"at least {expectation['at_least']}"
            is_number = isinstance(found, (int, float)) and not isinstance(found, bool)
            is_met = is_number and found >= float(expectation["at_least"])
        else:
            expected = _plain(expectation["is"])
            wanted = _abridged_json(expected)
            is_met = isinstance(found, bool) is isinstance(expected, bool) and bool(found == expected)
        if trouble or not is_met:
            detail = f"{query}: {trouble or f'it is {_abridged_json(found)}, {wanted} is expected'}"
            message = f"{expectation['message']} ({detail})" if expectation.get("message") else detail
            unmet.append({"query": query, "message": message, "found": found, "wanted": wanted})
    return unmet


def _validation_error(expectation: t.Any) -> str:
    """Return why an expectation is invalid regardless of the facts, or an empty string."""
    if not isinstance(expectation, t.Mapping):
        return "it is not a dictionary"
    unknown = sorted(set(map(str, expectation)) - {"query", "is", "at_least", "message"})
    if unknown:
        return f"{', '.join(unknown)} is not a supported key"
    if "query" not in expectation or ("is" in expectation) is ("at_least" in expectation):
        return "it has no query, or not exactly one of is and at_least"
    least = expectation.get("at_least", 0)
    with contextlib.suppress(TypeError, ValueError):
        float("no number" if isinstance(least, bool) else least)  # a template may have rendered the number as a string
        return ""
    return f"at_least is not a number but {_abridged_json(least)}"


def _compiled(query: t.Any) -> t.Any:
    """Compile an expression and check the names of its functions."""
    attempted = f"evaluate the query {query}"
    if not HAS_JMESPATH:
        cause = "jmespath is not installed on the controller for Ansible's Python interpreter"
        raise MissingLibrary(attempted, cause, "Install it there with pip, or put it into the execution environment")
    if not isinstance(query, str) or not query.strip():
        raise Refused(
            "evaluate a query",
            f"expected a non-empty string, got {_abridged_json(query)}",
            "Give a JMESPath expression",
        )
    query = str(query)
    try:
        compiled = jmespath.compile(query)
    except jmespath.exceptions.ParseError as error:
        rest = query[error.lex_position :] if isinstance(error.lex_position, int) else ""
        kind = f"syntax error before {rest[:20]!r}" if rest.strip() else "the expression is incomplete"
        raise Refused(attempted, f"it is not valid JMESPath: {kind}", _SYNTAX) from error
    known = jmespath.functions.Functions.FUNCTION_TABLE
    unknown = sorted(_functions(compiled.parsed).difference(known))
    if unknown:
        raise Refused(
            attempted, f"there is no function {', '.join(unknown)}", f"JMESPath has {', '.join(sorted(known))}"
        )
    return compiled


def _functions(tree: t.Any) -> set[str]:
    """Return the names of the functions in a parsed expression."""
    names = {tree["value"]} if tree["type"] == "function_expression" else set()
    return names.union(*(_functions(child) for child in tree["children"] if isinstance(child, dict)))


def _plain(value: t.Any) -> t.Any:
    """Convert a value to built-in types. jmespath compares type names, and Ansible uses subclasses."""
    if isinstance(value, t.Mapping):
        return {_plain(key): _plain(inner) for key, inner in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(inner) for inner in value]
    for kind in (str, int, float):
        if isinstance(value, kind) and not isinstance(value, bool):
            return kind(value)
    return value


def _abridged_json(value: t.Any) -> str:
    text = json.dumps(_plain(value), default=str)
    return text if len(text) <= 200 else f"{text[:200]}..."
