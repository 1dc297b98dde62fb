# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""6 and 60 small volumes of one node on S3 with 40 ms for each request, beside plain restic and the build of --against.

The node has its own access to the main repository, so that its requests can be told from those of the controller. Downloads
are timed with the key that the build creates. The nights only count requests and bytes, so their keys are quick to open.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import os
import shlex
import shutil
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from common import THIS_BUILD, Bench, Series, measured, playbook, sent_module
from distant_s3 import DistantProxy, S3Request, distant_proxy
from helpers.s3 import BUCKET, newest_rclone, s3_server

from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment, moment_text
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import (
    POINTS,
    VOLUMES,
    Repository,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point, point_id
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.backup_node import weaken_key
from quorate_lab import Lab, conda

DEFAULT_ROUNDS = 3
COUNTS = (6, 60)
VOLUME_BYTES = 400_000
IMAGE_BYTES = 10_000_000
KEPT = 30
RELEASE = "release 1.3.0"
PLAIN = "plain restic"
_PASSWORD = "of the benchmark"
_REPOSITORIES = ("main", "secondary")
_VOLUME_ROOT = "/var/lib/docker/volumes"
_AWX_IMAGE = "ansible_collections/quorate/swarm/docs/examples/awx/execution-environment.yml"


class ManyVolumes:
    """A node with volumes and a local image. Between the measurements, its repositories are directories."""

    def __init__(self, lab: Lab, directory: Path, count: int) -> None:
        lab.up(managers=1, workers=0)
        self._lab = lab
        self._host = lab.hosts["m1"]
        self._directory = directory
        self._count = count
        self._plain_requests = 0
        self._inventory = lab.write_inventory(directory / "inventory")
        restic = conda.install(lab.files.home / "programs/restic", "restic") / "bin"
        self._path = f"{restic}:{newest_rclone(lab.files.home).parent}:{os.environ['PATH']}"
        self._names = [f"small-{number}" for number in range(count)]
        for name in self._names:
            self._host.api("POST", "/volumes/create", {"Name": name})
            self._file_of(name).write_bytes(os.urandom(VOLUME_BYTES))
        self._host.run(
            f"docker run --name=build --network=none busybox sh -c 'head -c {IMAGE_BYTES} /dev/urandom >/app'"
            " && docker commit build app:1 && docker rm build"
            " && docker service create --quiet --no-resolve-image --name=app app:1 sleep 1000000"
        )

    def create_repositories(self) -> None:
        for name in _REPOSITORIES:
            repository = self._local(name)
            for part in (POINTS, VOLUMES):
                restic = repository.restic(part)
                restic.run(["init"])
                shutil.copytree(self._directory / name / part, self._directory / "empty" / name / part)
                master = restic.read(["cat", "masterkey", "--quiet"])
                weaken_key(self._directory / name / part / "keys", master, repository.password_of(part))

    def store_first_point(self, build: Path) -> None:
        with self._serve("main") as main, self._serve("secondary") as secondary:
            self._back_up(build, main, secondary)
            for name, proxy in zip(_REPOSITORIES, (main, secondary), strict=True):
                shutil.copytree(proxy.bucket.directory / "swarm", self._directory / name, dirs_exist_ok=True)

    def time_downloads(self, bench: Bench, builds: dict[str, Path]) -> list[Series]:
        """Restore all volumes on a node that has neither them nor a cache. Plain restic has one snapshot of all."""
        point = self._newest_point("main")
        (store,) = point.snapshots_by_store
        snapshots = [
            {
                "snapshot": copy.snapshot,
                "entry": copy.entry,
                "data": [
                    {"kind": "volume", "source": f"new-{copy.source}", "size": copy.size, "allocated": copy.allocated}
                ],
            }
            for copy in point.copies
        ]
        empty = self._directory / "empty/main" / VOLUMES
        with self._serve("main") as proxy:
            keys = proxy.bucket.directory / "swarm" / VOLUMES / "keys"
            shutil.rmtree(keys)
            shutil.copytree(empty / "keys", keys)
            shutil.copytree(empty, proxy.bucket.directory / "plain")
            repository = Repository.parse(_direct_setting(proxy))
            options = repository.node_options(store)
            options["environment"].append("RESTIC_CACHE_DIR=/root/scratch/cache")
            variables = [*options["environment"], f"RESTIC_PASSWORD={repository.password_of(VOLUMES)}"]
            restic = shlex.join(["env", *variables, "restic", "--quiet", "--repo", proxy.bucket.repository("plain")])
            for dummy in range(2):
                proxy.requests.clear()
                self._host.run(f"cd {_VOLUME_ROOT} && {restic} backup small-*")
            self._plain_requests = len(proxy.requests)
            self._host.run("rm -r /root/scratch")
            subjects = {
                PLAIN: functools.partial(
                    self._download, f"{restic} restore latest --target=/root/scratch", "/root/scratch/"
                )
            }
            for name, build in builds.items():
                command = sent_module(
                    self._lab, self._host, "swarm_data_restore", build, snapshots=snapshots, **options
                )
                self._remove_downloads()
                subjects[name] = functools.partial(self._download, command, f"{_VOLUME_ROOT}/new-")
            seconds = bench.rounds(subjects)
        case = f"{self._count} volumes, download at load {os.getloadavg()[0]:.0f}"
        return [Series(f"{case}, beside {name}", "s", name, seconds) for name in seconds if name != THIS_BUILD]

    def add_history(self, name: str) -> None:
        """Repeat the first point for each earlier day. The new snapshots have no index files, as after a prune."""
        first = self._newest_point(name)
        repository = self._local(name)
        (store,) = first.snapshots_by_store
        snapshots = self._directory / name / store / "snapshots"
        originals = {snapshots / snapshot: (snapshots / snapshot).read_bytes() for snapshot in first.snapshots}
        for day in range(1, KEPT):
            created = moment_text(moment(first.created) - day * 86400)
            retag = ["tag", "--json", "--quiet", f"--remove=point={first.id}", f"--add=point={point_id(created)}"]
            messages = map(json.loads, repository.restic(store).read([*retag, *first.snapshots]).splitlines())
            ids = {
                message["old_snapshot_id"]: message["new_snapshot_id"]
                for message in messages
                if message["message_type"] == "changed"
            }
            for path, content in originals.items():
                path.write_bytes(content)
            point = dataclasses.replace(
                first,
                id=point_id(created),
                created=created,
                archive=None,
                copies=[dataclasses.replace(copy, snapshot=ids[copy.snapshot]) for copy in first.copies],
                images=[dataclasses.replace(image, snapshot=ids[image.snapshot]) for image in first.images],
            )
            Catalog(repository).write(point, None, self._directory)

    def count_nights(self, builds: dict[str, Path]) -> list[Series]:
        """Count the requests of a night that adds and removes one point in each repository."""
        ids = {point.id for name in _REPOSITORIES for point in Catalog(self._local(name)).listed()}
        assert len(ids) == KEPT, "the first night would also copy old points"
        of_controller = {}
        of_all = {PLAIN: [self._plain_requests]}
        of_image = {}
        with self._serve("main") as main, self._serve("secondary") as secondary:
            for name, build in builds.items():
                if _has_lasting_cache(build):
                    self._back_up(build, main, secondary)
                requests = self._back_up(build, main, secondary)
                of_node = [request for request in requests if request.client == str(self._host.address)]
                of_controller[name] = [len(requests) - len(of_node)]
                of_all[name] = [len(requests)]
                of_image[name] = [_bytes_of_last_upload(of_node, main) / 1000]
                print(f"  {name}: {of_controller[name]} of {of_all[name]} requests, {of_image[name]} kB", flush=True)
                for proxy in (main, secondary):
                    top = proxy.bucket.directory / "swarm"
                    records = len(list(top.glob(f"{VOLUMES}-*")))
                    assert len(os.listdir(top / POINTS / "snapshots")) == KEPT + records
        baseline = next(iter(builds))
        return [
            Series(f"{self._count} volumes, requests of the controller", "requests", baseline, of_controller),
            Series(f"{self._count} volumes, all requests", "requests", PLAIN, of_all),
            Series(f"{self._count} volumes, unchanged image", "kB", baseline, of_image),
        ]

    def _back_up(self, build: Path, main: DistantProxy, secondary: DistantProxy) -> list[S3Request]:
        """Run backup_data with two repositories and the cache of the build's AWX example, and return its requests."""
        main.requests.clear()
        secondary.requests.clear()
        cache = self._directory / "lasting" if _has_lasting_cache(build) else tempfile.mkdtemp(dir=self._directory)
        variables = {
            "swarm_data_select": ["all"],
            "swarm_require_readiness": True,
            "swarm_data_repository": _direct_setting(main),
            "swarm_data_copies": [{**_setting(secondary), "name": "offsite"}],
        }
        environment = {"ANSIBLE_COLLECTIONS_PATH": str(build), "RESTIC_CACHE_DIR": str(cache), "PATH": self._path}
        playbook(self._inventory, "backup_data", variables, environment)
        return [*main.requests, *secondary.requests]

    def _download(self, command: str, prefix: str) -> float:
        os.sync()
        seconds = measured(self._host, command).seconds
        self._host.run(
            f"cd {_VOLUME_ROOT}; for name in small-*; do diff -r $name/_data {prefix}$name/_data || exit; done"
        )
        self._remove_downloads()
        return seconds

    def _remove_downloads(self) -> None:
        self._host.run("rm -r /root/scratch")
        self._host.docker("volume", "rm", "--force", *(f"new-{name}" for name in self._names))

    def _file_of(self, name: str) -> Path:
        return self._host.docker_directory / "volumes" / name / "_data/file"

    def _local(self, name: str) -> Repository:
        place = {"repository": f"local:{self._directory / name}", "password": _PASSWORD, "keep_last": KEPT}
        return Repository.parse({**place, "environment": {"PATH": self._path}}).with_cache(self._directory / "cache")

    def _newest_point(self, name: str) -> Point:
        catalog = Catalog(self._local(name))
        point = catalog.read(catalog.listed()[0])
        assert (len(point.copies), len(point.images)) == (self._count, 1)
        return point

    @contextlib.contextmanager
    def _serve(self, name: str) -> Iterator[DistantProxy]:
        with s3_server(self._lab) as bucket, distant_proxy(bucket) as proxy:
            shutil.copytree(self._directory / name, bucket.directory / "swarm")
            yield proxy


def _setting(proxy: DistantProxy) -> dict[str, Any]:
    bucket = proxy.bucket
    return {
        "repository": bucket.repository(),
        "password": _PASSWORD,
        "environment": bucket.environment,
        "keep_last": KEPT,
    }


def _direct_setting(proxy: DistantProxy) -> dict[str, Any]:
    return {**_setting(proxy), "node_environment": proxy.bucket.environment}


def _has_lasting_cache(build: Path) -> bool:
    return "RESTIC_CACHE_DIR" in (build / _AWX_IMAGE).read_text()


def _bytes_of_last_upload(requests: Sequence[S3Request], proxy: DistantProxy) -> int:
    """Add up the files that the node has written since its last lock. It stores the image last."""
    written = []
    for request in requests:
        method, dummy, path = request.line.partition(f" /{BUCKET}/")
        if method == "PUT":
            written = [] if "/locks/" in path else [*written, path]
    return sum((proxy.bucket.directory / path).stat().st_size for path in written)


def measure_count(bench: Bench, count: int) -> list[Series]:
    # The release goes first, because it need not read the points of a later build.
    builds = {RELEASE: bench.builds["other build"]} if "other build" in bench.builds else {}
    builds[THIS_BUILD] = bench.builds[THIS_BUILD]
    with bench.directory() as directory:
        site = bench.lab(f"{count} volumes", lambda lab: ManyVolumes(lab, directory, count))
        site.create_repositories()
        site.store_first_point(next(iter(builds.values())))
        downloads = site.time_downloads(bench, builds)
        for name in _REPOSITORIES:
            site.add_history(name)
        return [*downloads, *site.count_nights(builds)]


def measure(bench: Bench) -> list[Series]:
    return [series for count in COUNTS for series in measure_count(bench, count)]
