# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the node certificates and the root CA."""

from .....module_utils import say
from .....module_utils.moment import days_since, has_expired, moment
from ....swarm.health.finding import Finding, Findings
from ....swarm.repair.advice import EXTEND_ROOT_CA, REPAIR
from ..commands import removal_advice
from ..context import Context

_RENEW_TRUST = say.playbook("renew_trust")
_DAY = 86400
_DEFAULT_LIFETIME = 90 * _DAY
#: A node renews its certificate after 50 to 80 % of its lifetime (swarmkit ca/renewer.go), so the renewal is overdue
#: once less than this fraction is left.
_OVERDUE_FRACTION = 0.2


def check_node_certificates(context: Context) -> Findings:
    lifetime = context.cluster.node_certificate_expiry / 10**9 if context.cluster else 0
    minimum = min(context.options.certificate_days * _DAY, (lifetime or _DEFAULT_LIFETIME) * _OVERDUE_FRACTION)
    remedy = (
        "Check that the engine is running and can reach the managers: it renews the certificate automatically. "
        "After the expiry, quorate.swarm.repair issues a new one"
    )
    for host, state in context.state_directories.items():
        if not state.certificate_expires:
            continue
        left = moment(state.certificate_expires) - context.play.now
        what = f"the node certificate was not renewed and {_expiry(state.certificate_expires, left)}"
        if has_expired(state.certificate_expires, context.play.now):
            cause = context.troubles.to_fix(host)
            renewal = cause.remedy if cause else say.text(t"Issue a new one: {REPAIR}")
            yield Finding("certificate_expired", "error", what, host, remedy=renewal)
        elif left < minimum:
            yield Finding("certificate_expires", "warning", what, host, remedy=remedy)


def check_root_ca_expiry(context: Context) -> Findings:
    expires = _root_ca_expires(context)
    if not expires:
        return
    left = moment(expires) - context.play.now
    what = f"the root CA {_expiry(expires, left)}"
    remedy = say.text(t"Renew it while all nodes are up: {_RENEW_TRUST}")
    if has_expired(expires, context.play.now):
        yield Finding("root_ca_expired", "error", what, remedy=EXTEND_ROOT_CA)
    elif left < context.options.root_ca_days * _DAY:
        yield Finding("root_ca_expires", "warning", what, remedy=remedy)


def check_root_rotation(context: Context) -> Findings:
    """Report an unfinished rotation of the root CA. Swarm waits for every listed node."""
    if not context.cluster or not context.cluster.root_rotation_in_progress:
        return
    down = [node for node in context.nodes if node.state in ("down", "disconnected")]
    for node in down:
        what = (
            f"a root CA rotation cannot finish while this node is {node.state}, and the old CA stays valid until then"
        )
        remedy = say.text(t"Bring the node back. {removal_advice(context, node)}")
        yield Finding("root_rotation_blocked", "warning", what, context.name_of(node), remedy=remedy)
    if not down:
        remedy = "Wait until all nodes have new certificates"
        yield Finding("root_rotation", "info", "a root CA rotation is in progress", remedy=remedy)


def check_root_ca_age(context: Context) -> Findings:
    """Warn about an old root CA. The age of a join token is unknown, but it is never older than the root CA."""
    if not context.cluster or not context.cluster.root_ca_issued:
        return
    if has_expired(_root_ca_expires(context), context.play.now):  # it cannot be renewed before its repair
        return
    age = days_since(context.cluster.root_ca_issued, context.play.now)
    limit = context.options.trust_days
    if 0 < limit < age:
        what = f"the root CA is {age:.1f} days old, and the join tokens may be as old; the limit is {limit:g} days"
        remedy = say.text(t"Renew them while all nodes are up: {_RENEW_TRUST}")
        yield Finding("root_ca_old", "warning", what, remedy=remedy)


def _root_ca_expires(context: Context) -> str:
    """Return the expiry time of the root CA.

    Without a quorum, the newest root CA on any disk counts. Empty if it is unknown.
    """
    if context.cluster:
        return context.cluster.root_ca_expires or ""
    return max((state.root_ca_expires or "" for state in context.state_directories.values()), default="")


def _expiry(expires: str, seconds_left: float) -> str:
    days = f"{abs(seconds_left) / _DAY:.1f} days"
    return f"expires at {expires} ({days} left)" if seconds_left > 0 else f"expired at {expires} ({days} ago)"
