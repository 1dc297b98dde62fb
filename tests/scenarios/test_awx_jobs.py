# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every job template of docs/examples/awx on an autolocked swarm, from its first job to the loss of its manager and of AWX."""

from __future__ import annotations

import json
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest
from helpers import damage
from helpers.awx_example import EXAMPLE, SECRETS, configure
from helpers.awx_jobs import Awx
from helpers.backup import archives, ask, create_service
from helpers.controller import running_controller
from helpers.data import PASSWORD, Repository
from helpers.s3 import s3_server
from helpers.webhook import webhook

sys.path.append(str(Path(__file__).resolve().parents[1] / "unit"))

from fake_monitor import TOKEN, running_monitor

pytestmark = pytest.mark.sequence

ORDERS = "/var/lib/docker/volumes/shop/_data/orders"
SETTINGS = {
    "swarm_report_host": "w1",
    "swarm_report_directory": "/srv",
    "swarm_key_export_host": "w1",
}
#: Each has a survey question or a default in the example, which must not override it.
SITE = {"backup_keep": 1, "backup_allow_control_plane_outage": True, "health_fail_on": "never"}


@pytest.fixture(scope="module")
def lab(lab_factory):
    made = lab_factory(managers=1, workers=1, autolock=True)
    create_service(made.host("m1"), "shop", "--mount=source=shop,target=/data", "--constraint=node.role==manager")
    made.host("m1").run(f"echo 42 > {ORDERS}")
    return made


@pytest.fixture(scope="module")
def buckets(lab):
    with s3_server(lab) as first, s3_server(lab) as second:
        yield {"s3": first, "offsite": second}


@pytest.fixture(scope="module")
def chat():
    with webhook() as server:
        yield server


@pytest.fixture(scope="module")
def monitors():
    with ExitStack() as stack:
        yield {job: stack.enter_context(running_monitor()) for job in ("BACKUP", "BACKUP_DATA", "VERIFY_DATA")}


@pytest.fixture(scope="module")
def example():
    return EXAMPLE


@pytest.fixture(scope="module")
def awx(example, lab, buckets, chat, monitors, tmp_path_factory):
    """Set up as the example's README says."""
    with running_controller() as (address, controller):
        heartbeats = {f"SWARM_HEARTBEAT_{job}": monitor.healthchecks for job, monitor in monitors.items()}
        done = configure(address, "-e", json.dumps(SETTINGS), example=example, SWARM_NOTIFY_URL=chat[0], **heartbeats)
        assert done.returncode == 0, (done.stdout + done.stderr)[-6000:]
        folder = tmp_path_factory.mktemp("awx")
        jobs = Awx(controller, folder, example)
        variables = jobs.project / "inventory/group_vars/all"
        for path in variables.iterdir():
            text = path.read_text().replace("https://s3.example.com", buckets["s3"].endpoint)
            text = text.replace("https://offsite.example.net", buckets["offsite"].endpoint)
            assert "https:" not in text
            path.write_text(text)
        secrets = {f"vault_{name}_password": PASSWORD for name in ("archives", "data", "offsite")}
        for name, bucket in buckets.items():
            secrets[f"vault_{name}_key_id"] = bucket.environment["AWS_ACCESS_KEY_ID"]
            secrets[f"vault_{name}_secret"] = bucket.environment["AWS_SECRET_ACCESS_KEY"]
        (variables / "secrets.yml").write_text("".join(encrypted(folder, *secret) for secret in secrets.items()))
        (variables / "site.json").write_text(json.dumps(SITE))
        jobs.secrets = [*secrets.values(), chat[0], TOKEN]
        jobs.import_inventory(lab.inventory().replace("ansible_pipelining=true", ""))
        yield jobs


def vault(folder, *arguments, text):
    password = folder / "vault-password"
    password.write_text(SECRETS["SWARM_VAULT_PASSWORD"])
    command = [Path(sys.executable).with_name("ansible-vault"), *arguments, f"--vault-id=swarm@{password}"]
    return subprocess.run(command, input=text, text=True, capture_output=True, check=True).stdout


def encrypted(folder, name, value):
    return vault(folder, "encrypt_string", "--stdin-name", name, text=value)


def key_of(manager):
    return manager.docker("swarm", "unlock-key", "--quiet").strip()


def state_of(host):
    return host.docker("info", "--format={{.Swarm.LocalNodeState}}").strip()


def succeed(awx, name, **variables):
    workflow = awx.workflow(name, limit="swarm_managers:swarm_workers", **variables)
    assert not workflow.failed, workflow.failures()
    return workflow.jobs


def test_prepare_and_the_first_keys(awx, lab, tmp_path):
    assert "hosts are ready. Nothing had to be installed." in awx.launch("Swarm prepare").output
    first = key_of(lab.host("m1"))
    succeed(awx, "Swarm key rotation", rotate_unlock_key_policy="always")
    exported = vault(tmp_path, "decrypt", text=lab.host("w1").run("cat /root/swarm-escrow.vault").stdout)
    assert [entry["key"] for entry in json.loads(exported)["unlock_keys"]] == [key_of(lab.host("m1")), first]


def test_no_module_is_written_to_a_node_where_a_cancelled_job_would_leave_it(awx, lab):
    command = {"ansible.builtin.shell": "! ls ~/.ansible/tmp/*/AnsiballZ_*"}
    play = awx.project / "prepare.yml"
    original = play.read_text()
    play.write_text(json.dumps([{"hosts": "m1", "gather_facts": False, "tasks": [command]}]))
    try:
        awx.launch("Swarm prepare")
    finally:
        play.write_text(original)


def test_the_notification_has_the_failures_of_health(awx, chat):
    workflow = awx.workflow("Swarm health check", limit="m1", health_fail_on="error")
    health = workflow.jobs["Swarm health"].artifacts["quorate_health"]
    assert workflow.failed
    # The first backup creates the repository in S3. Until then, health cannot know that it has no archive.
    assert "data_repository_unreadable" in [finding["id"] for finding in health["swarms"][0]["findings"]]
    assert chat[1].pop()["text"] == f"Swarm health check workflow {workflow.id} failed. {' '.join(health['failures'])}"


def test_the_notification_names_a_failed_copy(awx, chat, monitors):
    copies = [{"repository": "/srv/not-there", "password": PASSWORD}]
    artifacts = awx.launch("Swarm backup", fails=True, swarm_copies=copies).artifacts
    (made,) = artifacts["quorate_backup"]["swarms"]
    assert made["archive"]
    awx.launch("Swarm notify", fails=True, **artifacts)
    assert chat[1].pop()["text"] == f"Swarm workflow failed. {made['problem']}"
    assert "restic repository /srv/not-there" in made["problem"]
    assert monitors["BACKUP"].states == ["down"]


def test_nightly_workflow(awx, lab, buckets, monitors):
    host, jobs = lab.host("m1"), succeed(awx, "Swarm nightly")
    (made,) = jobs["backup"].artifacts["quorate_backup"]["swarms"]
    assert archives(host) == [made["archive"]], "backup_keep of the inventory has lost"
    assert made["checksum"] == host.run(["sha256sum", made["archive"]]).stdout.split()[0]
    assert (made["good"], made["cluster_id"]) == (True, ask(host, "GET", "/swarm")["ID"])
    bucket = buckets["s3"]
    stored = Repository(bucket.repository("").rstrip("/"), bucket.environment).restic(
        "archives", "snapshots", password=PASSWORD
    )
    assert Path(made["archive"]).name in stored.stdout
    (verified,) = jobs["verify"].artifacts["quorate_verify_backup"]["archives"]
    assert (verified["good"], verified["archive"], verified["level"]) == (True, made["archive"], "raft")
    assert jobs["report"].artifacts["quorate_report"]["files"] == ["/srv/quorate-swarm.html", "/srv/quorate-swarm.md"]
    page = lab.host("w1").run("cat /srv/quorate-swarm.md").stdout
    assert made["archive"] in page, "the verdict of the first job stands in the place of a new one"
    published = {name for job in jobs.values() for name in job.artifacts}
    assert published - {"quorate_applications"} == {
        f"quorate_{name}" for name in ("backup", "health", "report", "verify_backup")
    }
    assert monitors["BACKUP"].states[-1] == "up"


def test_data_is_backed_up_copied_verified_and_listed(awx, buckets, monitors):
    succeed(awx, "Swarm nightly data backup")
    points = [
        point
        for bucket in buckets.values()
        for point in Repository(bucket.repository("data"), bucket.environment).points()
    ]
    assert [point.is_complete for point in points] == [True, True]
    succeed(awx, "Swarm weekly data verification")
    listed = awx.launch("Swarm list backups").artifacts["quorate_list_backups"]
    assert ([point["id"] for point in listed["points"]], listed["unread"]) == ([point.id for point in points], [])
    assert monitors["BACKUP_DATA"].states == monitors["VERIFY_DATA"].states == ["up"]


def test_files_and_a_volume_are_restored(awx, lab):
    lab.host("m1").run(f"echo spoilt > {ORDERS}")
    awx.launch(
        "Swarm restore files", restore_files_source="shop", restore_files_host="w1", restore_files_directory="/srv"
    )
    assert lab.host("w1").run("cat /srv/shop.restored-*/orders").stdout == "42\n"
    unconfirmed = {"restore_data": "volume/shop", "restore_data_confirmed": "false"}
    plan = awx.launch("Swarm restore data", fails=True, **unconfirmed).output
    assert "restore_data_confirmed: true" in plan and "env/extravars" not in plan
    awx.launch("Swarm restore data", restore_data="volume/shop", restore_data_confirmed="true")
    assert damage.in_task(lab.host("m1"), "shop", "cat /data/orders") == "42"


@pytest.mark.parametrize(
    ("template", "answers"), [("Swarm unlock", {}), ("Swarm recover quorum", {"recover_quorum_confirmed": "true"})]
)
def test_a_restarted_manager_is_unlocked(awx, lab, template, answers):
    lab.host("m1").run("systemctl reset-failed; systemctl restart docker.service")
    assert state_of(lab.host("m1")) == "locked"
    awx.launch(template, **answers)
    assert state_of(lab.host("m1")) == "active"


def test_a_worker_is_repaired(awx, lab):
    worker = lab.host("w1")
    worker.run("systemctl stop docker.socket docker.service")
    damage.zero_task_database(worker)
    awx.launch("Swarm repair", repair_confirmed="true")
    assert state_of(worker) == "active"


def test_the_nodes_are_maintained(awx, lab):
    tasks = [{"ansible.builtin.copy": {"content": "yes", "dest": "/srv/patched", "mode": "0644"}}]
    (awx.project / "patch.yml").write_text(json.dumps(tasks))
    awx.launch(
        "Swarm maintain",
        maintain_confirmed="true",
        maintain_tasks="patch.yml",
        maintain_allow_outage=True,
        health_fault_tolerance=0,
    )
    assert [host.run("cat /srv/patched").stdout for host in lab.hosts.values()] == ["yes", "yes"]


def test_a_lost_manager_is_restored_from_the_exported_keys_and_the_second_copy(awx, lab):
    address, cluster_id = lab.host("m1").address, ask(lab.host("m1"), "GET", "/swarm")["ID"]
    lab.rm("m1")
    manager = lab.add("m1", address=address)
    awx.escrow.update(description="", inputs={})
    awx.launch("Swarm import escrow")
    awx.launch("Swarm restore", swarm_recovery_point="latest", swarm_data_use_copy="offsite", restore_confirmed="true")
    assert ask(manager, "GET", "/swarm")["ID"] == cluster_id
    assert damage.in_task(manager, "shop", "cat /data/orders") == "42"
    assert key_of(manager) in awx.escrow["inputs"]["secret"]


def test_a_service_moves_with_its_data(awx, lab):
    create_service(lab.host("m1"), "notes", "--mount=source=notes,target=/data", "--constraint=node.hostname==m1")
    damage.in_task(lab.host("m1"), "notes", "echo 7 > /data/note")
    awx.launch("Swarm move data", move_data="service/notes", move_data_confirmed="true")
    assert damage.in_task(lab.host("w1"), "notes", "cat /data/note") == "7"


def test_every_template_has_run(awx):
    assert awx.launched == set(awx.controller.named("job_templates"))
