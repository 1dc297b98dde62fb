# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters of commit 1396835 give the results that they gave then.

The fixture has one call a line. The arguments are those of that commit's unit tests, completed to what swarm_info returns and
with an engine version that has no known defect. The result or error is what that commit's filter made of them.
"""

from __future__ import annotations

import gzip
import json
import os
import subprocess
from pathlib import Path

import pytest
from ansible.errors import AnsibleFilterError

from ansible_collections.quorate.swarm.plugins.filter import old_filters, quorum

FIXTURE = Path(__file__).parents[2] / "fixtures/released/1396835/filters/calls.jsonl.gz"
CALLS = [json.loads(line) for line in gzip.decompress(FIXTURE.read_bytes()).splitlines()]
FILTERS = {**quorum.FilterModule().filters(), **old_filters.FilterModule().filters()}

#: In the result of a planner, these hold messages. They must be there, in today's words.
MESSAGES = ("problem", "reasons", "what", "remedy", "lines", "failures")
#: All other strings must be equal, except for these phrases.
REWORDED = {
    "removed on the manager": "removed",
    "opens with uk1:new alone": "opens only with uk1:new",
    ", not with uk1:new alone": ", although only uk1:new should open it",
    "is not sealed": "is not encrypted",
    "1 secrets": "1 secret",
    "the key rotated": "the key was rotated",
    "autolock switched": "autolock was switched",
    "stays so": "stays off",
    "run again when that is cured": "fix this, then run again",
    "it was not reached": "the host did not answer",
    "the host cannot be reached": "the host did not answer",
    ", ready) with it": ") in state ready with it",
    ", down) with it": ") in state down with it",
    "was not there and needs": "did not take part, and may need",
    "to come back, which stays in the escrow; run this again then": "from the escrow to come back; run this again afterwards",
    "No permission.": "No permission",
    "tells another key": "reports a different key",
    "this swarm was judged": "this swarm was checked",
    "What is not as it should be, by severity": "Number of findings, by severity",
    "a manager that was asked has a leader": "any queried manager sees a leader",
    " ends, in seconds since": " expires, in seconds since",
    "Free space where the state directory of this node is": "Free space for the state directory of this node",
    "in this place was read back and found to be the same": "at this destination was read back and verified",
    "was last found to be good": "last passed verification",
    "the archive was made that was found to be good": "the last verified archive was created",
    "the swarm last came back from an archive in a drill": "the last restore drill succeeded",
    "sees another leader, or others reachable, than": "disagrees about the leader or the reachable managers with",
    "and the others reach it": "but it is listed as reachable",
    "and the others do not reach it": "but is listed as unreachable",
    "came back on engine": "was test-restored on engine",
    "unlock key proven": "unlock key verified",
    "node certificate issued again, it had": "node certificate reissued, it had",
}
#: Calls whose old result was corrected on purpose.
CORRECTED = {
    "what_makes_no_sense_is_refused[copies4-its directory is 'a']",  # relative paths on the controller work now
    "a_name_that_nobody_has_excuses_nobody",  # an unknown name in lost is now a reason of its own
    "the_new_copy_stays_even_if_it_is_older_than_the_others",  # an old copy no longer supersedes newer ones
}


def without_wording(value, key=""):
    if isinstance(value, dict):
        return {name: without_wording(entry, name) for name, entry in value.items()}
    if isinstance(value, list):
        return [without_wording(entry, key) for entry in value]
    return "a message" if value and key in MESSAGES else value


def reworded(value):
    text = json.dumps(value)
    for old, new in REWORDED.items():
        text = text.replace(old, new)
    return json.loads(text)


@pytest.mark.parametrize(
    "call",
    [call for call in CALLS if call["case"] not in CORRECTED],
    ids=lambda call: f"{call['filter']}-{call['case'][:60]}",
)
def test_the_result_is_the_old_one(call):
    name = call["filter"]
    if "error" in call:
        with pytest.raises(AnsibleFilterError, match=f"quorate.swarm.{name}: "):
            FILTERS[name](*call["args"], **call["options"])
        return
    old, new = call["result"], FILTERS[name](*call["args"], **call["options"])
    if not name.endswith(("_plan", "_verdict")):
        assert reworded(new) == reworded(old)
    elif name != "fence_plan" and isinstance(old, dict) and (old.get("problem") or old.get("reasons")):
        assert new.keys() == old.keys()
        assert new.get("problem") or new.get("reasons")
    else:
        assert without_wording(reworded(new)) == without_wording(reworded(old))


def test_every_old_filter_has_a_recorded_result():
    recorded = {call["filter"] for call in CALLS if "result" in call}
    assert recorded == {*old_filters.FilterModule().filters(), "majority", "fault_tolerance"}


def test_report_page_accepts_unknown_task_counts_and_hand_made_archives():
    verdict = next(call for call in CALLS if call["filter"] == "report_page")["args"][0]
    cluster_id = verdict["swarms"][0]["cluster_id"]
    views = {cluster_id: {"services": [{"name": "web", "running": None, "desired": None}]}}
    (swarm,) = FILTERS["report_page"](verdict, views, archives=[{"manifest": {"cluster": {"id": cluster_id}}}])[
        "swarms"
    ]
    assert (swarm["services"][0]["below"], swarm["backups"]["archives"]) == (False, [])


def create_place(parent, host):
    """Run the result of place_command with another directory in place of /var/tmp."""
    command = FILTERS["place_command"]("/srv/a.tar.gz", purpose="unpack", host=host)
    output = subprocess.check_output([word.replace("/var/tmp", str(parent)) for word in command], text=True)
    path, user = output.splitlines()
    assert int(user) == os.getuid()
    return Path(path)


def test_place_command_creates_a_private_directory_and_removes_only_its_own_leftover(tmp_path):
    leftover, other, new = (create_place(tmp_path, host) for host in ("m1", "m11", "m1"))
    assert (leftover.exists(), other.exists(), new.stat().st_mode & 0o777) == (False, True, 0o700)


def test_place_command_refuses_a_parent_that_is_a_link(tmp_path):
    (tmp_path / f"quorate-swarm-{os.getuid()}").symlink_to(tmp_path)
    with pytest.raises(subprocess.CalledProcessError):
        create_place(tmp_path, "m1")
    assert len(list(tmp_path.iterdir())) == 1
