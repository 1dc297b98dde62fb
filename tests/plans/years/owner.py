# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner of a troubled site, who runs the playbooks, pastes their remedies, and tells the oracle what happens."""

from __future__ import annotations

import contextlib
import datetime
import re
import types

from years.oracle import POINT_ID, Oracle
from years.repositories import MAIN, SECONDARY
from years.site import RULES, State

_OPTION = re.compile(r"-e (\w+)=([\w/,]+)")
_HOUR = datetime.timedelta(hours=1)


class Owner:
    def __init__(self, backups):
        self.backups = backups
        self.site = backups.site
        self.oracle = Oracle()
        self._on_disk = {}  #: the size and the number of files, by copy
        self._offline_until = 0  #: the day on which the secondary repository answers again
        self._is_copied = False  #: whether the secondary repository has the newest point
        self._listed = 0  #: the length of the diary when the backups were last listed
        self._to_paste = {}  #: by day. Some remedies are pasted late, or twice

    def run(self, days):
        site = self.site
        for dummy in range(days):
            site.live_a_day()
            while site.accidents:
                kind, data = site.accidents.pop()
                self.oracle.note_accident(site.now - _HOUR, kind, data.source, data.node)
            while site.recreated:
                self.backups.records.pop(site.recreated.pop(), None)
            if not site.is_controller_off:
                self._night_and_morning()
        self.oracle.seen.update(kind for day, kind, subject in site.diary)
        return self.oracle

    def _night_and_morning(self):
        site = self.site
        # Trouble with the backups matters most during an accident.
        stress = 4 if site.unsound else 1
        if site.happens(1):
            site.note("secondary offline")
            self._offline_until = site.day + site.chance.choice([1, 3, 20])
        with self._failing_reads() if site.happens(2 * stress) else contextlib.nullcontext():
            printed = self._back_up()
        if self._listed != len(site.diary) or site.day % 14 == 0:
            self._listed = len(site.diary)
            for name in (MAIN, SECONDARY):
                self.oracle.read(self.backups.run_list(name))
        remedies = [(name, line) for name, line in printed if "-e " in line or "remove_points" in line]
        if remedies and site.chance.random() < 0.15:
            remedy = site.chance.choice(remedies)
            for delay in site.chance.choice([[0], [0], [1], [10], [0, 1]]):
                self._to_paste[site.day + delay] = (*remedy, delay)
        if site.day in self._to_paste:
            self._paste(*self._to_paste.pop(site.day))
        elif site.happens(stress):
            self._free_space(site.chance.choice([MAIN, SECONDARY]))
        elif site.happens(0.3 * stress) and self._is_copied:
            site.note("controller lost")
            self.backups.start_empty(MAIN)
            self.oracle.note_destroyed(MAIN)
        elif site.happens(1.5):
            name = site.chance.choice([MAIN, SECONDARY])
            self.backups.rules[name] = site.chance.choice(RULES)
            site.note("rules changed", self.backups.rules)
        elif site.happens(4):
            self._verify()

    @contextlib.contextmanager
    def _failing_reads(self):
        name = self.site.chance.choice([MAIN, SECONDARY])
        share = self.site.chance.choice([0.3, 1])
        self.site.note("failed reads", name)
        restic = self.backups.storage[name]["points"]
        restic.read_fails = lambda: self.site.chance.random() < share
        yield
        restic.read_fails = lambda: False

    def _back_up(self):
        """Run backup_data, and return each printed line with the repository that it is about."""
        site = self.site
        point, copies, lines = self.backups.run_backup()
        printed = [(MAIN, line) for line in lines]
        for copy in copies:
            data = self.backups.uploads[copy].data
            site.last_stored[data] = (site.day, data.size)
            self._on_disk[copy] = (data.size, data.files)
            if data.size and data not in site.unsound:
                self.oracle.sound[copy] = site.now
        if point:
            site.alarms = " ".join(point.failures)
            self._is_copied = False
        if point and site.day >= self._offline_until:
            outcome = self.backups.run_copy(point)
            self._is_copied = not outcome.problems
            printed += [(SECONDARY, line) for line in outcome.lines]
        self.oracle.read(line for name, line in printed)
        self._check()
        return printed

    def _check(self):
        for name in (MAIN, SECONDARY):
            self.oracle.check(self.site.now, name, self.backups.held(name))

    def _free_space(self, name):
        if points := sorted({copy.point for copy in self.backups.held(name)}):
            self._remove("remove_points", name, [self.site.chance.choice([points[-1], *points])])

    def _remove(self, kind, name, points):
        self.site.note(kind, (name, points))
        self.oracle.note_removal(self.site.now, name, points, self.backups.run_removal(name, points))
        self._check()

    def _verify(self):
        """Run check commands that tell the truth on the newest point."""
        held = sorted(self.backups.held(MAIN))
        for copy in (copy for copy in held if copy.point == held[-1].point and self._on_disk[copy][0]):
            result = "checked" if copy in self.oracle.sound else "failed"
            self.site.note(f"verification {result}", copy)
            self.backups.verify([types.SimpleNamespace(point=copy.point, upload=self.backups.uploads[copy])], result)

    # -- the remedies ----------------------------------------------------------------------------------------------

    def _paste(self, name, line, delay):
        if delay:
            self.site.note("pasted late")
        options = dict(_OPTION.findall(line))
        point = options.pop("swarm_recovery_point", "latest")
        if not options or "remove_points_ids" in options:
            # An owner who removed every kept copy would leave the oracle nothing to check.
            kept = " ".join(self.backups.run_list(name))
            if points := [point_id for point_id in POINT_ID.findall(line) if point_id not in kept]:
                self._remove("pasted remove_points", name, points)
            return
        option = self.site.chance.choice(sorted(options))
        selectors = options[option].split(",")
        self.site.note(f"pasted {option}", line)
        if option == "restore_data":
            self._restore(selectors, point)
        elif option == "backup_data_give_up":
            self._back_up_again(give_up=selectors)
        elif option == "bring_nodes_back_send_back":
            self.site.send_back(selectors)
        else:
            assert option == "swarm_prune_all_series", f"The owner cannot paste this remedy yet: {line}"
            self._back_up_again(takes_all=True)

    def _sources(self, selectors):
        named = {selector.removeprefix("volume/") for selector in selectors}
        for service in self.site.services:
            if f"service/{service.name}" in selectors:
                named.update(data.source for data in service.data)
        return named

    def _back_up_again(self, *, give_up=(), takes_all=False):
        self.site.now += _HOUR
        self.backups.give_up = give_up
        self.backups.takes_all = takes_all
        self._back_up()
        self.backups.give_up = ()
        self.backups.takes_all = False
        self.site.now -= _HOUR

    def _restore(self, selectors, point):
        """Restore into running services. The owner looks at a copy first, and takes only a sound one."""
        points = self.backups.point_ids()
        if not points or point not in {"latest", *points}:  # the oracle has judged its removal
            return
        sources = self._sources(selectors)
        running = {data for service in self.site.services if service.state is State.RUNNING for data in service.mounted}
        for copy, entry in self.backups.chosen_copies(point).items():
            data = self.backups.uploads[copy].data
            if copy.source in sources and copy in self.oracle.sound and data in running:
                data.fill(*self._on_disk[copy])
                self.backups.record_restore(data, entry)
                self.site.unsound.discard(data)
