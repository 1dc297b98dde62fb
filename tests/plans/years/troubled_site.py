# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A site whose accidents destroy data, and that knows when its data is sound. It uses no code of the collection.

Each accident lasts until a backup has stored its result, and so does each recovery. A wipe leaves less than half of
what was last stored. Losses that no backup can see are among the limits in docs/backups/retention.md.
"""

from __future__ import annotations

import datetime

from years.site import Site, State


class TroubledSite(Site):
    def __init__(self, seed, pace=1):
        self.unsound = set()  #: the data that is corrupt or wiped
        self.accidents = []  #: the kind and the data of those that the oracle has not been told
        self.recreated = []  #: the volumes that were deleted today, and that Swarm has created again
        self.last_stored = {}  #: the day and the size, by data
        self.alarms = ""  #: the failures that the last backup has printed
        super().__init__(seed, pace)

    def _incidents(self, service):
        """One accident often leads to the next within days."""
        is_due = self.happens(3)
        while is_due and not any(data.is_disposable for data in service.data):
            yield from self._until_settled(service)
            incidents = [self._wipe, self._wipe, self._crash, self._crash, self._lose_volume, self._stop, self._leave]
            yield from self.chance.choice(incidents)(service)
            yield from self._until_settled(service)
            is_due = self.chance.random() < 0.4
            for data in service.data:
                self._grow(data)

    def _until_stored(self, service):
        today = self.day
        while not self._is_up(service) or any(self.last_stored.get(data, (0, 0))[0] < today for data in service.data):
            yield

    def _until_settled(self, service):
        """Wait for a backup that does not fail because of this service."""
        yield from self._until_stored(service)
        while any(data.source in self.alarms for data in service.data):
            yield from self._until_stored(service)

    def _destroy(self, kind, victims, share):
        self._spoil(kind, victims)
        for data in victims:
            stored_size = self.last_stored[data][1]
            data.fill(stored_size * share, data.files)

    def _spoil(self, kind, victims):
        for data in victims:
            self.note(kind, data)
            self.unsound.add(data)
            if self.last_stored[data][1]:  # an empty inbox has nothing to lose
                self.accidents.append((kind, data))

    def _wipe(self, service):
        is_dumped = service.method == "dump"
        victims = service.data if is_dumped else [self.chance.choice(service.data)]
        before = {data: (data.size, data.files) for data in victims}
        self._destroy("wipe", victims, self.chance.choice([0.01 * is_dumped, self.chance.uniform(0.001, 0.49)]))
        yield from self._until_stored(service)
        for dummy in self._days():
            yield
        if self.chance.random() < 0.3:
            yield from self._crash(service)
        elif self.chance.random() < 0.5:
            for data in victims:
                data.fill(*before[data])
        self.unsound.difference_update(victims)

    def _lose_volume(self, service):
        data = self.chance.choice(service.data)
        if not data.is_path:
            self._destroy("lost volume", [data], 0.01)
            self.recreated.append(data)
            yield from self._until_settled(service)
            self.unsound.discard(data)

    def _crash(self, service):
        victims = [data for data in service.data if data not in self.unsound]  # wiped data cannot be lost again
        self._spoil("crash", victims)
        courses = [[State.CRASHED], [State.CRASHED, State.RUNNING], [State.RUNNING]]
        if service.method == "dump":  # of any other service, this leaves no trace
            courses.append([State.CRASHED_AND_SCALED_DOWN])
        states = self.chance.choice(courses)
        for dummy in self._days():
            self._fail(service, self.chance.choice(states))
            yield from self._until_stored(service)
        service.state = State.RUNNING
        if self.chance.random() < 0.5:
            self._destroy("fresh setup after a crash", victims, self.chance.uniform(0.05, 0.45))
            yield from self._until_stored(service)
        self.unsound.difference_update(service.data)

    def _fail(self, service, state):
        """Let a task fail. In the state RUNNING, its successor looks alive at the backup."""
        service.state = state
        if state is State.CRASHED_AND_SCALED_DOWN:
            service.failures = ()
            self.note("scaled down before the backup", service.name)
            return
        service.failures = (*service.failures[-2:], self.now - datetime.timedelta(minutes=20))
        self.note("crash loop looks alive" if state is State.RUNNING else "corrupt data grows", service.name)
        for data in service.data:
            self._grow(data)
            self.unsound.add(data)
