# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A small site that lives from day to day: what its applications write, what its owner changes, and what breaks.

It uses no code of the collection. Each service has a generator that yields once a day.
"""

from __future__ import annotations

import dataclasses
import datetime
import enum
import itertools
import random

MB = 10**6
_DAY = datetime.timedelta(days=1)
#: The nodes with data, and the one to which Swarm moves tasks.
HOMES, SPARE = ("m1", "w1"), "w2"
RULES = (
    {"keep_last": 1},
    {"keep_last": 1},
    {"keep_last": 3},
    {"keep_daily": 7},
    {"keep_daily": 2, "keep_monthly": 3},
    {"keep_last": 2, "keep_weekly": 3, "keep_yearly": 2},
    {"keep_daily": 7, "keep_weekly": 4, "keep_monthly": 6},
)


class State(enum.Enum):
    RUNNING = enum.auto()
    CRASHED = enum.auto()
    CRASHED_AND_SCALED_DOWN = enum.auto()
    EXITED = enum.auto()  #: with status 0
    SCALED_DOWN = enum.auto()
    RESTORING = enum.auto()  #: a restore of its data was interrupted


@dataclasses.dataclass(eq=False)
class Data:
    """A volume or a bind mount."""

    source: str
    node: str
    size: int = 0
    files: int = 0
    write: int = 0  #: the number of the last write
    exists: bool = True
    is_disposable: bool = False
    is_substitute: bool = False  #: whether Swarm has created it for a task that left its data

    def __repr__(self):
        return f"{self.source}@{self.node}"

    @property
    def is_path(self):
        return self.source.startswith("/")

    def contains(self, other):
        return self.node == other.node and other.source.startswith(f"{self.source}/")

    def fill(self, size, files):
        self.size = int(size)
        self.files = max(int(files), 1) if self.size else 0
        self.write += 1


@dataclasses.dataclass(eq=False)
class Service:
    name: str
    method: str
    data: list[Data]  #: what it should run on
    state: State = State.RUNNING
    substitutes: list[Data] = dataclasses.field(default_factory=list)  #: what it runs on instead
    failures: tuple[datetime.datetime, ...] = ()  #: when the failed tasks in its history ended

    @property
    def mounted(self):
        return self.substitutes or self.data


class Site:
    """One random site. C(pace) multiplies the rate of all incidents, and C(diary) has the day and kind of each."""

    def __init__(self, seed, pace=1):
        self.chance = random.Random(f"site {seed}")
        self.pace = pace
        self.rules = RULES[seed % len(RULES)]
        self.selects_all = self.chance.random() < 0.5  #: otherwise the services have the label
        self.day = 0
        # In the past, because `latest` ignores points that are dated in the future.
        self.now = datetime.datetime(2015, 1, 1, 2, tzinfo=datetime.UTC) + seed % 1461 * _DAY
        self.diary = []
        self.services = []
        self.data = []  #: what exists
        self.stored = set()  #: the data that has been backed up once
        self.down = set()
        self.failing_uploads = set()
        self.is_controller_off = False
        self._numbers = itertools.count(1)
        kinds = (self._log_store, self._documents, self._database, self._website)
        self._lives = [kinds[(seed + offset) % len(kinds)]() for offset in (0, self.chance.randint(1, 3))]
        self._lives += [self._guests(), self._node_outages(), self._upload_failures(), self._controller_outages()]

    def live_a_day(self):
        self.day += 1
        self.now += _DAY
        for life in self._lives:
            next(life)

    def note(self, kind, subject=""):
        self.diary.append((self.day, kind, str(subject)))

    def happens(self, times_a_year):
        return self.chance.random() < times_a_year * self.pace / 365

    def selected(self):
        """The data that the owner wants backed up, with its service. An unused volume has none."""
        owners = {data: service for service in self.services for data in (*service.data, *service.substitutes)}
        return {
            data: owners.get(data)
            for data in self.data
            if not data.is_disposable and (data in owners or (self.selects_all and not data.is_path))
        }

    def send_back(self, names):
        """Return the tasks of these services to their data, if its node is up. What they wrote elsewhere stays there."""
        for service in self.services:
            if service.name in names and self._is_up(service):
                service.substitutes = []

    # -- steps that all services share -----------------------------------------------------------------------------

    def _create(self, source, node, size=0, files=0):
        data = Data(source, node)
        data.fill(size * self.chance.uniform(0.5, 2), files)
        self.data.append(data)
        return data

    def _delete(self, data):
        data.exists = False
        self.data.remove(data)

    def _deploy(self, name, method, *data):
        service = Service(name, method, list(data))
        self.services.append(service)
        return service

    def _is_up(self, service):
        return service.data[0].node not in self.down

    def _days(self):
        """The length of an incident. Some outlast every deadline."""
        return range(self.chance.randint(*self.chance.choice([(1, 2), (1, 2), (1, 2), (3, 12), (3, 12), (85, 125)])))

    def _grow(self, data):
        data.fill(data.size + self.chance.randint(1000, MB), data.files + self.chance.randint(0, 3))

    def _stay(self, service, state):
        service.state = state
        self.note(state.name.lower().replace("_", " "), service.name)
        for dummy in self._days():
            yield
        while not self._is_up(service):
            yield
        service.state = State.RUNNING
        self.note("running again", service.name)

    def _incidents(self, service):
        """What may happen to any service. It yields only if something does."""
        if not self.happens(3) or not self.stored.issuperset(service.data):
            return
        incidents = [self._wipe, self._wipe, self._crash, self._crash, self._stop, self._leave]
        yield from self.chance.choice(incidents)(service)

    def _wipe(self, service):
        data = self.chance.choice(service.data)
        before = (data.size, data.files)
        share = self.chance.choice([0, 0, self.chance.uniform(0.001, 0.49)])
        data.fill(data.size * share, data.files * self.chance.choice([share, 1]))
        self.note("wipe" if share else "wipe to nothing", data)
        if service.method == "dump" and not share:  # a database that runs would initialize the volume again
            yield from self._stay(service, State.SCALED_DOWN)
        else:
            for dummy in self._days():
                yield
        if self.chance.random() < 0.5 and self._is_up(service):
            if self.chance.random() < 0.5:
                data.fill(before[0] * self.chance.random(), before[1] / 3)
                yield from self._stay(service, State.RESTORING)
            data.fill(*before)
            self.note("restore", data)

    def _crash(self, service):
        for data in service.data:
            data.write += 1
        yield from self._stay(service, State.CRASHED)
        if self.chance.random() < 0.3:
            yield from self._stay(service, State.CRASHED_AND_SCALED_DOWN)
        if self.chance.random() < 0.3:
            for data in service.data:
                data.fill(data.size * self.chance.uniform(0.05, 0.45), data.files)
            self.note("fresh start after a crash", service.name)

    def _stop(self, service):
        for data in service.data:
            data.write += 1
        yield from self._stay(service, self.chance.choice([State.EXITED, State.SCALED_DOWN]))

    def _leave(self, service):
        if any(data.is_path or data.is_disposable for data in service.data):
            return
        substitutes = [self._create(data.source, SPARE, 5000, 2) for data in service.data]
        for data in substitutes:
            data.is_substitute = True
        service.substitutes = substitutes
        self.note("task leaves its data", service.name)
        for dummy in range(self.chance.randint(1, 6)):
            yield
        while not self._is_up(service):
            yield
        for data in substitutes:
            self._delete(data)
        service.substitutes = []
        self.note("task returns", service.name)

    def _working_days(self, service, work):
        """Let a service work on each day on which it can."""
        while True:
            if self._is_up(service):
                yield from self._incidents(service)
            if self._is_up(service):
                work()
            yield

    # -- the applications ------------------------------------------------------------------------------------------

    def _log_store(self):
        """Like Valkey, it appends to a log, and rewrites it when it has grown enough."""
        log = self._create("log", self.chance.choice(HOMES), MB, 3)
        service = self._deploy("store", self.chance.choice(["pause", "live"]), log)
        days = self.chance.choice([4, 20, 45, 120])

        def work():
            log.fill(log.size + self.chance.randint(MB // 2, 2 * MB), 3)
            if self.chance.random() < 1 / days:
                log.fill(log.size * self.chance.uniform(0.02, 0.4), 3)
                self.note("compaction", log)

        return self._working_days(service, work)

    def _documents(self):
        """It moves files from an inbox to its media volume."""
        node = self.chance.choice(HOMES)
        media = self._create("media", node, 5000 * MB, 2000)
        inbox = self._create("inbox", node)
        service = self._deploy("documents", self.chance.choice(["pause", "pause", "live"]), media, inbox)
        days = self.chance.choice([3, 30, 150])

        def work():
            self._grow(media)
            if inbox.size and self.chance.random() < 0.7:
                inbox.fill(0, 0)
                self.note("inbox consumed", inbox)
            elif self.chance.random() < 1 / days:
                inbox.fill(inbox.size + self.chance.randint(30_000, 50 * MB), inbox.files + self.chance.randint(1, 9))
            if self.happens(1.5):
                self._clean_up(media)
            if self.happens(0.7):
                inbox.is_disposable = not inbox.is_disposable
                self.note("declared disposable" if inbox.is_disposable else "no longer disposable", inbox)

        return self._working_days(service, work)

    def _clean_up(self, data):
        """Delete some large files, many small ones, or both. Exactly half of the files is a loss."""
        shares = [self.chance.uniform(0.05, 0.95), self.chance.choice([0.1, 0.5, 0.9])]
        data.fill(data.size * shares[0], data.files * shares[1])
        self.note("clean-up", data)

    def _database(self):
        node = self.chance.choice(HOMES)
        names = self.chance.choice([["rows"], ["rows"], ["rows", "wal"]])

        def volumes():
            version = next(self._numbers)
            return [self._create(f"{name}{version}", node, 400 * MB, 1000) for name in names]

        service = self._deploy("database", self.chance.choice(["dump", "dump", "dump", "pause"]), *volumes())

        def work():
            if self.happens(0.6):
                former, service.data = service.data, volumes()
                self.note("change of volume", service.data)
                for data in former if self.chance.random() < 0.4 else ():
                    self._delete(data)
            for data in service.data:
                self._grow(data)

        return self._working_days(service, work)

    def _website(self):
        """It mounts a directory or a part of it. Another service may mount another part."""
        node = self.chance.choice(HOMES)
        outer = self._create("/srv/site", node, 900 * MB, 900)
        inner = self._create("/srv/site/uploads", node, 200 * MB, 300)
        service = self._deploy("website", "pause", self.chance.choice([inner, inner, outer]))
        forms = self._create("/srv/site/forms", node, MB, 10)
        if self.chance.random() < 0.5:
            self._deploy("forms", "pause", forms)

        def work():
            if self.happens(1):
                service.data = [outer if service.data == [inner] else inner]
                self.note("mount widened" if service.data == [outer] else "mount narrowed", service.data)
            for data in (outer, inner, forms):
                self._grow(data)
            if self.happens(1):
                self._clean_up(service.data[0])

        return self._working_days(service, work)

    def _guests(self):
        """Services that come and go. Their data may stay on the node for a while, or for ever."""
        while True:
            while not self.happens(1.2) or self.down:
                yield
            name = f"guest{next(self._numbers)}"
            data = self._create(self.chance.choice([name, f"/srv/{name}"]), self.chance.choice(HOMES), 10 * MB, 20)
            service = self._deploy(name, "pause", data)
            self.note("service added", data)
            for dummy in range(self.chance.choice([1, 10, 70])):
                yield
                self._grow(data)
            while self.down:
                yield
            self.services.remove(service)
            self.note("service removed", data)
            for dummy in range(self.chance.choice([0, 1, 20])):
                yield
            if not self.down and (not data.is_path or self.chance.random() < 0.5):
                self._delete(data)
                self.note("data deleted", data)

    # -- outages ---------------------------------------------------------------------------------------------------

    def _node_outages(self):
        while True:
            if self.happens(0.7):
                self.down = {"w1"}
                self.note("node down", "w1")
                for dummy in self._days():
                    yield
                self.down = set()
                self.note("node up", "w1")
            yield

    def _upload_failures(self):
        while True:
            if self.happens(2) and (selected := list(self.selected())):
                self.failing_uploads = {self.chance.choice(selected)}
                self.note("uploads fail", self.failing_uploads)
                for dummy in self._days():
                    yield
                self.failing_uploads = set()
                self.note("uploads work")
            yield

    def _controller_outages(self):
        while True:
            if self.happens(0.4):
                self.is_controller_off = True
                self.note("no backups")
                for dummy in self._days():
                    yield
                self.is_controller_off = False
            yield
