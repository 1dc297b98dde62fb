# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the Docker engines: whether they can start, and their versions."""

import collections

from .....module_utils import say
from .....module_utils.engine.releases import defects_of
from ....swarm.applications.observation import Observation
from ....swarm.health.finding import Finding, Findings
from ..context import Context


def check_startable(context: Context) -> Findings:
    for host in sorted(context.swarm.infos):
        yield from context.troubles.findings(host)


def check_stopped_containers(context: Context) -> Findings:
    for host, info in sorted(context.swarm.infos.items()):
        if info.facts.stopped_containers:
            what = f"an operation has left standalone containers stopped: {', '.join(info.facts.stopped_containers)}"
            remedy = say.text(
                t"Once the node is unlocked and active, run: {say.module(host, 'swarm_engine', 'state=ready')}"
            )
            yield Finding("containers_left_stopped", "warning", what, host, remedy=remedy)


def check_unattached_containers(context: Context) -> Findings:
    for host, info in sorted(context.swarm.infos.items()):
        errors = info.facts.unattached_containers or {}
        names = sorted(set(errors).difference(info.facts.stopped_containers or ()))
        if names:
            quoted = say.join("; ", (say.text(t'{name}: "{say.quoted(errors[name])}"') for name in names))
            what = say.text(
                t"standalone containers on overlay networks have not started, and Docker does not try again ({quoted})"
            )
            start = say.ad_hoc(host, say.words(["docker", "start", *names]))
            remedy = say.text(t"Once the node is ready and active, run: {start}")
            yield Finding("container_not_attached", "warning", what, host, remedy=remedy)


def check_enabled(seen: Observation) -> Findings:
    for host, info in sorted(seen.swarm.infos.items()):
        if info.facts.symptoms and info.facts.symptoms.engine_disabled:
            unit = f"{seen.play.for_host(host).shared.swarm_engine_service or 'docker'}.service"
            what = f"{unit} is disabled, so the node stays down after a reboot"
            remedy = "Enable it: " + say.ad_hoc(host, f"systemctl enable {unit}")
            yield Finding("engine_disabled", "warning", what, host, remedy=remedy)


def check_versions(context: Context) -> Findings:
    versions = collections.defaultdict(list)
    for node in context.nodes:
        if node.state == "ready" and node.engine_version:
            versions[node.engine_version].append(node.hostname or node.id)
    if len(versions) > 1:
        what = say.join("; ", (f"engine {version} on " + say.nodes(versions[version]) for version in sorted(versions)))
        remedy = "Upgrade all nodes to one version: " + say.playbook("maintain", {"maintain_engine_version": "newest"})
        yield Finding("engines_mixed", "warning", what, remedy=remedy)


def check_known_defects(context: Context) -> Findings:
    for defect in defects_of(context.profile):
        what = f"engine {', '.join(context.profile.engines_with(defect))}: {defect.consequence}"
        yield Finding(defect.id, defect.severity, what, remedy=say.text(t"{defect.remedy} ({defect.source})"))
