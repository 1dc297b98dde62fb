# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the metrics of a run for the directories that its swarms name."""

import dataclasses
import typing as t

from ...framework.planning.options.swarm import SwarmOptions
from ...framework.planning.plan import Plan
from .metrics import MetricsFile


@dataclasses.dataclass(frozen=True)
class MetricsPlace:
    """A host and a directory with the metrics files to write there: one call of swarm_metrics in roles/swarm/tasks/metrics.yml."""

    host: str
    directory: str
    files: list[MetricsFile] = dataclasses.field(default_factory=list, compare=False)


@dataclasses.dataclass(kw_only=True)
class ReportWithMetrics(Plan):
    metrics: list[MetricsFile] = dataclasses.field(default_factory=list)  #: the files of all places
    metrics_places: list[MetricsPlace] = dataclasses.field(default_factory=list)

    def add_metrics(self, site: SwarmOptions, files: t.Iterable[MetricsFile]) -> None:
        """Add a swarm's metrics files to the report, if its settings name a directory for them."""
        if not site.swarm_metrics_directory:
            return
        place = MetricsPlace(site.swarm_metrics_host, site.swarm_metrics_directory)
        for file in files:
            if place not in self.metrics_places:
                self.metrics_places.append(place)
            self.metrics_places[self.metrics_places.index(place)].files.append(file)
            self.metrics.append(file)
