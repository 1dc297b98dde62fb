# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which results the benchmark page and the README show, and the text around them. page.py fills in the numbers."""

from __future__ import annotations

from dataclasses import dataclass

from common import THIS_BUILD


@dataclass(frozen=True)
class Claim:
    """One row of the table.

    It shows *subject* of the one series of *benchmark* whose case matches the regular expression *case*. *note* says
    where the time goes. A row with a *headline*, which names its setup, is also in the README. With *range_of*, the
    README gives the range of the runs of all cases that match it, instead of the median.
    """

    label: str
    benchmark: str
    subject: str
    case: str = ""
    note: str = ""
    headline: str = ""
    range_of: str = ""


#: The names in the results for the build of --against.
EARLIER_BUILDS = ("other build", "release 1.3.0")
#: The page's words for each baseline in the results.
BASELINES = {
    "1 swarm": "one swarm",
    "64 MB": "64 MB of state",
    "a tenth": "a tenth of the data",
    "bare command": "`docker swarm init --force-new-cluster`",
    "builtin modules": "Docker's steps as a playbook of builtin modules",
    "first night": "the first night",
    "plain restic": "one restic snapshot of all volumes",
    "play of the two calls": "a play with only the two essential module calls",
    "restic alone": "restic on the directory itself",
    "scale to 0 and tar.gz": "scale to 0, `tar czf`, scale up",
    "script": "a script without checks",
}
CLAIMS = (
    Claim(
        "`backup`, cold",
        "whole_backup",
        "playbook",
        "script",
        note="the playbook also verifies the archive and checks the applications",
    ),
    Claim("The same, beside a playbook", "whole_backup", "playbook", "beside a playbook"),
    Claim("`backup`, six swarms", "fleet", "6 swarms", "playbook", note="six engines restart on two CPUs"),
    Claim("`backup`, 300 swarms", "many_swarms", "playbook", "^300 "),
    Claim("`backup`, memory, 500 MB", "memory", "500 MB"),
    Claim(
        "`recover_quorum`, until the first write",
        "first_write",
        "recover_quorum",
        "ends at once",
        note="the inspection and the fence each wait 3 s for the dead hosts, and Docker's command waits for an election",
    ),
    Claim(
        "`recover_quorum`, the same with a task that ignores SIGTERM",
        "first_write",
        "recover_quorum",
        "ignores",
        note="the state is copied while the engine is stopped, and that stop waits for the task's grace period of 10 s",
    ),
    Claim(
        "`recover_quorum`, the first case in a swarm without a snapshot",
        "first_write",
        "recover_quorum",
        "no snapshot",
        note="its raft store is not edited, so it waits for the same election as Docker",
    ),
    Claim(
        "`restore`, three managers lost",
        "recovery",
        "restore",
        "total loss",
        note="the forced cluster and the joins take a quarter. The rest is Ansible's tasks, and checks that the script omits",
    ),
    Claim("The demo's `restore`, until the first application runs", "outage", THIS_BUILD, "^restore, first"),
    Claim(
        "The same, until all run and the database answers",
        "outage",
        THIS_BUILD,
        "^restore, last",
        headline="`restore` of three autolocked managers, a worker and a small database on blank hosts, until all applications run",
    ),
    Claim(
        "The same, until the playbook ends",
        "outage",
        THIS_BUILD,
        "^restore, end",
        headline="The same, until the playbook has finished its checks",
    ),
    Claim(
        "`restore_data` in the demo's swarm, until the database answers", "outage", THIS_BUILD, "^restore_data, last"
    ),
    Claim("The same, until the playbook ends", "outage", THIS_BUILD, "^restore_data, end"),
    Claim("`recover_quorum` in the demo's swarm", "outage", THIS_BUILD, "^recover_quorum"),
    Claim("Application stall, 1 GB on XFS, cached", "data_stall", "backup_data", "^1000 MB on xfs"),
    Claim(
        "Application stall, 1 GB on ext4, cached",
        "data_stall",
        "backup_data",
        "^1000 MB on ext4.*, cached",
        headline="Stall of a busy 1 GB database on ext4 during `backup_data`",
        range_of="^1000 MB on ext4",
    ),
    Claim(
        "Application stall, 1 GB on ext4, uncached",
        "data_stall",
        "backup_data",
        "^1000 MB on ext4.*, uncached",
    ),
    Claim(
        "`backup_data`, 1 GB",
        "data_time",
        "backup_data",
        "^backup of 1000 MB",
        note="the upload takes almost as long as the whole script, and the other calls do not grow with the data",
        headline="First `backup_data` of an idle 1 GB database on one node, to the controller",
    ),
    Claim(
        "`restore_data`, 1 GB",
        "data_time",
        "restore_data",
        "^restore of 1000 MB",
        note="a new task without a health check is watched until it has run for 10 s. The playbook also checks, stops, swaps and "
        "starts in separate calls; none of this grows with the data",
    ),
    Claim("Download of 6 small volumes from S3", "data_volumes", THIS_BUILD, "^6 .*beside plain"),
    Claim(
        "Download of 60 small volumes from S3",
        "data_volumes",
        THIS_BUILD,
        "^60 .*beside plain",
        note="each volume starts its own restic, twelve at a time, and these share two CPUs with the S3 server",
    ),
    Claim(
        "A night of the AWX example with 60 volumes, controller",
        "data_volumes",
        THIS_BUILD,
        "^60 .*controller",
    ),
    Claim("The same, with the node", "data_volumes", THIS_BUILD, "^60 .*all requests"),
    Claim("Nightly growth for an unchanged image", "data_volumes", THIS_BUILD, "^60 .*image"),
    Claim("Next backup of 10 GB", "data_large", "the whole", "time by bytes"),
    Claim("The same, memory", "data_large", "the whole", "memory by bytes"),
    Claim(
        "Next backup of a million files",
        "data_large",
        "the whole",
        "time by files",
        note="each unchanged file needs an empty placeholder, and the writes for their inodes grow 13-fold",
    ),
    Claim("The same, pause", "data_large", "the whole", "pause by files"),
    Claim("The same, memory", "data_large", "the whole", "memory by files"),
    Claim("Upload through the relay to a directory", "data_relay", "relay", "upload"),
    Claim("Download from a host's own store", "data_relay", "relay", "download"),
    Claim("Download of another host's copy", "data_relay", "loan", "download"),
    Claim("A night of 50 nodes on S3, CPU time", "data_relay", "next night", "processor"),
    Claim("The same, requests", "data_relay", "next night", "requests"),
    Claim("`backup_data`, 1 node", "data_nodes", THIS_BUILD, "next backup_data, 1"),
    Claim("`backup_data`, 8 nodes", "data_nodes", THIS_BUILD, "next backup_data, 8"),
    Claim("`restore`, 1 node", "data_nodes", THIS_BUILD, "restore, 1"),
    Claim("`restore`, 8 nodes", "data_nodes", THIS_BUILD, "restore, 8"),
)

#: Where the time of every_playbook goes, as items of the page's list.
PLAYBOOK_NOTES = (
    "Most playbooks: a module call takes about 1 s on one host, and 5 s on five hosts that share two CPUs. "
    "After a restart, tasks without a health check are watched for 10 s",
    "`backup_data` and `remove_points`: each host has its own store, with its own password to derive and its own restic calls",
    "`copy_archive`: it encrypts the archive, and age stretches the password for each use",
    "`verify_backup`: it asks the managers whether the verifying host is a worker, which must not get the archive",
    "`move_manager`: it waits 30 s, once or twice, until a manager without a leader cannot be in an election",
)

#: What each benchmark measures. The docstring of its file has the details.
METHODS = {
    "whole_backup": "Three managers, nearly empty. Baselines: a script with the same stop, copy and start, and a playbook "
    "that runs `tar` while the engine is stopped, and verifies nothing.",
    "fleet": "One manager per swarm.",
    "many_swarms": "Controller CPU time with simulated hosts.",
    "memory": "Peak of the module, which decrypts the snapshot in pieces. In one piece, with PyNaCl's `SecretBox`, it was 2,062 MB.",
    "first_write": "Two of three managers have lost power, with 400 kB of raft log after the snapshot, if there is one. The survivor runs one task.",
    "every_playbook": "Three autolocked managers and two workers with four services. Each playbook has real work, which "
    "`benchmarks/tour.py` prepares. The large swarm has ten times the services and volumes, and the distant one 50 ms of "
    "round trip from the controller. Each swarm is measured in a run of its own. Single rounds vary by about 20 %; `health`, "
    "`recover_quorum`, `restore`, `restore_data` and `rotate_unlock_key` have five on the small swarm. A role takes as long as its playbook.",
    "recovery": "Until three managers are reachable, without autolock. Baseline: Docker's documented procedure as a "
    "script.",
    "outage": "Three autolocked managers and a worker with a small database, which is polled while the playbook runs. "
    "`restore` follows the loss of all hosts, and `recover_quorum` that of two managers. Docker's procedure "
    "cannot recover this swarm, so there is no baseline.",
    "data_stall": "Every commit changes the 1 GB file, so the pause must copy it. "
    "Longest gap between SQLite commits with the method `pause`; XFS has reflinks. For the uncached row, the "
    "database is evicted from the page cache every 20 ms. The disk is virtual, and fast; a disk that copies "
    "200 MB/s needs 5 s.",
    "data_time": "An idle database on one node, with a new repository on the controller. Baseline: restic scripts.",
    "data_large": "The module alone, on a busy volume with files of 1 MB or of 200 bytes, of which 1 % have changed. "
    "Memory is that of the module, without restic.",
    "data_volumes": "One node with idle volumes of 400 kB and a local image with 10 MB of its own, on S3 with 40 ms for each "
    "request. A download is the whole restore module without a cache. A night is `backup_data` without a prune, with two "
    "repositories of 30 mostly synthetic points, and the cache of the AWX example; AWX itself does not run. "
    "Plain restic has one repository, and neither checks nor retention.",
    "data_nodes": "One manager, and a volume of 20 MB on each node. The repository is a directory. The backups are not the first.",
    "data_relay": "One file of 1 GB, without SSH. The 50 nodes are restic on the controller, each with one small volume; their "
    "CPU time is included, and that of Ansible is not. The second night also removes the first point.",
}
