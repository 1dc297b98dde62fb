# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs what a Controller has declared as AWX 24.6.1 does, but without a container.

Each job runs through ansible-runner. Its project, home and temporary directories are deleted afterwards.
The lab's inventory stands in for the machine credential.
"""

from __future__ import annotations

import graphlib
import json
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import jinja2
import yaml
from helpers.awx_example import EXAMPLE
from helpers.controller import Controller, Json, answer_problems
from helpers.runner import check_no_secret, collections_path

sys.path.append(str(Path(__file__).resolve().parents[3] / "tools"))


@dataclass(frozen=True)
class Job:
    failed: bool
    output: str
    artifacts: Json


@dataclass(frozen=True)
class Workflow:
    id: int
    failed: bool
    jobs: dict[str, Job]  #: by the identifier of the node

    def failures(self) -> str:
        return "\n".join(job.output[-5000:] for job in self.jobs.values() if job.failed)


class _UnsafeDumper(yaml.SafeDumper):
    """AWX marks answers, artifacts and what credentials inject as !unsafe (awx/main/utils/safe_yaml.py)."""


_UnsafeDumper.add_representer(str, lambda dumper, text: dumper.represent_scalar("!unsafe", text))


class Awx:
    """Launches job templates and workflows.

    Attributes:
        project: The Git repository, which starts as a copy of the example.
        escrow: The credential with the unlock keys.
        launched: The names of the templates that have run.
        secrets: Strings that no job may print, besides unlock keys and join tokens.
    """

    def __init__(self, controller: Controller, folder: Path, example: Path = EXAMPLE) -> None:
        self.controller = controller
        self.project = Path(shutil.copytree(example, folder / "project"))
        self.escrow = controller.named("credentials")["Docker Swarm escrow"]
        self.launched: set[str] = set()
        self.secrets: list[str] = []
        self._inventory: Json = {}
        self._environment = {
            "PATH": f"{Path(sys.executable).parent}:/usr/bin:/bin:/usr/sbin:/sbin",
            "LC_ALL": "C.UTF-8",
            "HOME": str(folder),
        }

    def import_inventory(self, hosts: str) -> None:
        """Update the inventory from these hosts and the project's group_vars. AWX does it without a vault password."""
        source = self.project / "inventory/hosts"
        source.write_text(hosts)
        command = ["ansible-inventory", "--list", "--export", "-i", str(source)]
        self._inventory = json.loads(subprocess.check_output(command, env=self._environment, timeout=120))
        declared = yaml.safe_load(self.controller.named("inventories")["Docker Swarm"]["variables"])
        self._inventory["all"]["vars"] = {**declared, **self._inventory["all"].get("vars", {})}

    def launch(self, name: str, *, fails: bool = False, **answers: Any) -> Job:
        """Launch a job template with survey answers and further variables, and check how it ends."""
        template = self.controller.named("job_templates")[name]
        assert answer_problems(self.controller.questions(template), answers) == []
        job = self._run(template, answers, limit="")
        assert job.failed == fails, job.output[-6000:]
        return job

    def workflow(self, name: str, limit: str = "", **variables: Any) -> Workflow:
        """Run a workflow, whose own extra variables are given (WorkflowJobNode.get_job_kwargs and WorkflowDAG).

        A node waits for all its parents, runs if the outcome of one leads to it, and inherits the artifacts of all.
        """
        controller = self.controller
        template = controller.named("workflow_job_templates")[name]
        assert template["ask_limit_on_launch"] or not limit
        number = controller.create("workflow_jobs", {"name": name})["id"]
        variables.update(awx_workflow_job_id=number, awx_workflow_job_name=name)
        nodes = controller.named("workflow_job_template_nodes")
        links = {
            identifier: self._parents(node)
            for identifier, node in nodes.items()
            if node["workflow_job_template"] == template["id"]
        }
        jobs: dict[str, Job] = {}
        artifacts: dict[str, Json] = {}
        for identifier in graphlib.TopologicalSorter(links).static_order():
            inherited: Json = {}
            is_due = not links[identifier]
            for parent, kind in links[identifier].items():
                if parent in jobs:
                    inherited.update(artifacts[parent])
                    is_due |= kind in ("always", "failure" if jobs[parent].failed else "success")
            if is_due:
                job_template = controller.objects["job_templates"][nodes[identifier]["unified_job_template"]]
                jobs[identifier] = self._run(job_template, {**inherited, **variables}, limit)
                artifacts[identifier] = {**inherited, **jobs[identifier].artifacts}
        failed = {identifier for identifier, job in jobs.items() if job.failed}
        return Workflow(number, controller.workflow_fails(failed), jobs)

    def _parents(self, node: Json) -> dict[str, str]:
        """The identifiers of the nodes that lead to one, each with the kind of link."""
        return {
            identifier: kind
            for identifier, parent in self.controller.named("workflow_job_template_nodes").items()
            for kind in ("success", "failure", "always")
            if node["id"] in self.controller.related.get(f"{parent['url']}{kind}_nodes/", ())
        }

    def _run(self, template: Json, variables: Json, limit: str) -> Job:
        self.launched.add(template["name"])
        # As short as AWX's own. Ansible's socket below it would exceed the limit of 107 bytes in pytest's directories.
        private = Path(tempfile.mkdtemp(prefix="awx_"))
        try:
            self._prepare(private, template, variables)
            before = sorted((private / "project").rglob("*"))
            runner = str(Path(sys.executable).with_name("ansible-runner"))
            command = [runner, "run", str(private), "-p", template["playbook"], "-v"]
            if limit and template["ask_limit_on_launch"]:  # JobTemplate._accept_or_ignore_job_kwargs
                command += ["--limit", limit]
            done = subprocess.run(
                command, env=self._environment, capture_output=True, text=True, timeout=900, check=False
            )
            events = [path.read_text() for path in private.glob("artifacts/*/job_events/*.json")]
            assert sorted((private / "project").rglob("*")) == before, "a job has written into the project"
        finally:
            shutil.rmtree(private)
        output = done.stdout + done.stderr
        recorded = "\n".join([output, *events])
        check_no_secret(recorded, command)
        assert [secret for secret in self.secrets if secret in recorded] == []
        artifacts: Json = {}
        for event in map(json.loads, events):
            if event.get("event") == "playbook_on_stats":
                artifacts = event["event_data"].get("artifact_data", {})
        return Job(done.returncode != 0, output, artifacts)

    def _prepare(self, private: Path, template: Json, given: Json) -> None:
        """Write a job's private data directory. The order of variables is that of _update_unified_job_kwargs."""
        controller = self.controller
        job = controller.create("jobs", {"name": template["name"]})
        credentials = controller.related[f"{template['url']}credentials/"]
        controller.related[f"{job['url']}credentials/"] = credentials
        shutil.copytree(self.project, private / "project")
        for name in ("env", "inventory", "home", "tmp"):
            (private / name).mkdir(mode=0o700)
        defaults = {each["variable"]: each["default"] for each in controller.questions(template) if "default" in each}
        variables = {**json.loads(template["extra_vars"]), **defaults, **given, "awx_job_id": job["id"]}
        environment = {
            "ANSIBLE_COLLECTIONS_PATH": collections_path(),
            "ANSIBLE_FORCE_COLOR": "True",
            "AWX_PRIVATE_DATA_DIR": str(private),
            "HOME": str(private / "home"),
            "JOB_ID": str(job["id"]),
            "TMPDIR": str(private / "tmp"),
        }
        for number in credentials:
            _inject(controller.objects["credentials"][number], private, environment, variables)
        (private / "env/extravars").write_text(yaml.dump(variables, Dumper=_UnsafeDumper))
        (private / "env/envvars").write_text(json.dumps(environment))
        script = private / "inventory/hosts"
        script.write_text(f"#!{sys.executable}\nprint({json.dumps(self._inventory)!r})\n")
        script.chmod(0o700)


def _inject(credential: Json, private: Path, environment: dict[str, str], variables: Json) -> None:
    """Add a credential to a job's files, environment and variables (awx/main/models/credential)."""
    kind, inputs = credential["summary_fields"]["credential_type"], credential["inputs"]
    if kind["name"] == "Vault":
        (private / "env/cmdline").write_text(f"--vault-id {inputs['vault_id']}@prompt")
        prompt = rf"Vault password \({inputs['vault_id']}\):"
        (private / "env/passwords").write_text(json.dumps({prompt: inputs["vault_password"]}))
    if kind["name"] == "Red Hat Ansible Automation Platform":
        environment.update({f"CONTROLLER_{name.upper()}": str(value) for name, value in inputs.items()})
    injectors, file = kind.get("injectors", {}), private / f"env/credential_{credential['id']}"

    def rendered(part: str) -> dict[str, str]:
        known = {**inputs, "tower": {"filename": file}}
        return {name: jinja2.Template(text).render(known) for name, text in injectors.get(part, {}).items()}

    if "file" in injectors:
        file.write_text(rendered("file")["template"])
    environment.update(rendered("env"))
    variables.update(rendered("extra_vars"))
