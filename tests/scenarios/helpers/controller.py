# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stand-in for the API of an AWX Controller, as far as the modules of awx.awx declare things in it.

It keeps what it is given, and refuses what AWX refuses: surveys, recurrences and nodes of a wrong form, schedules
without required answers, and job templates of a project whose first update has not finished. The rules are those of
AWX 24.6.1.
"""

from __future__ import annotations

import itertools
import json
import re
import ssl
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Lock, Thread
from typing import Any
from urllib.parse import parse_qsl, urlsplit

Json = dict[str, Any]

QUESTION_TYPES = ("text", "textarea", "password", "multiplechoice", "multiselect", "integer", "float")
#: What AWX demands of a rule: a beginning with a time zone, and an interval (awx/main/models/schedules.py).
RULE = re.compile(r"DTSTART(;TZID=[\w/]+:\d{8}T\d{6}|:\d{8}T\d{6}Z) RRULE:FREQ=\w+;(.+;)?INTERVAL=\d+(;.+)?")
PUBLIC_INPUTS = ("username", "become_method", "vault_id", "host", "verify_ssl")
UNIFIED = ("job_templates", "workflow_job_templates", "projects")
TYPES = {"job_templates": "job_template", "workflow_job_templates": "workflow_job_template", "projects": "project"}


def survey_problem(survey: Mapping[str, Any]) -> str | None:
    """What AWX has against a survey."""
    for name in ("name", "description", "spec"):
        if name not in survey:
            return f"'{name}' missing from survey spec."
    for number, question in enumerate(survey["spec"]):
        for name, kind in (("type", str), ("question_name", str), ("variable", str), ("required", bool)):
            if not isinstance(question.get(name), kind):
                return f"'{name}' of question {number} is missing, or is not of type {kind.__name__}"
        if question["type"] not in QUESTION_TYPES:
            return f"'{question['type']}' in survey question {number} is not one of {QUESTION_TYPES}"
        default = question.get("default")
        if question["type"] == "multiplechoice":
            if not question.get("choices"):
                return f"Survey question {number} of type multiplechoice must specify choices."
            if default is not None and default not in question["choices"]:
                return f"Default choice must be answered from the choices listed ({number})."
        if question["type"] == "integer" and default is not None and not isinstance(default, int):
            return f"Default value {default} in question {number} expected to be an integer."
    names = [question["variable"] for question in survey["spec"]]
    return "'variable' duplicated in survey questions" if len(names) != len(set(names)) else None


def answer_problems(questions: list[Json], answers: Mapping[str, Any]) -> list[str]:
    """What AWX has against answers. A default is no answer: _survey_element_validation in awx/main/models/mixins.py."""
    problems = []
    for question in questions:
        name = question["variable"]
        if name not in answers:
            if question["required"]:
                problems.append(f"{name} has no answer")
        elif not isinstance(answers[name], int if question["type"] == "integer" else str):
            problems.append(f"{name} has the wrong type")
        elif "choices" in question and answers[name] not in question["choices"]:
            problems.append(f"{name} is none of the choices")
    return problems


def _masked(entry: Json) -> Json:
    """An object as the API returns it, without the secrets of a credential."""
    if entry["type"] != "credential":
        return entry
    secrets = {
        name: "$encrypted$" for name, value in entry.get("inputs", {}).items() if value and name not in PUBLIC_INPUTS
    }
    return {**entry, "inputs": {**entry.get("inputs", {}), **secrets}}


class Controller:
    """What was declared: for each kind the objects by their ID."""

    def __init__(self, api: str) -> None:
        self.api = api
        self.objects: dict[str, dict[int, Json]] = {}
        self.surveys: dict[str, Json] = {}
        self.related: dict[str, list[int]] = {}
        self.requests: list[tuple[str, str]] = []
        self._ids = itertools.count(1)
        self._lock = Lock()
        self.create("organizations", {"name": "Default"})
        for name, kind in (("Machine", "ssh"), ("Vault", "vault"), ("Red Hat Ansible Automation Platform", "cloud")):
            self.create("credential_types", {"name": name, "kind": kind})

    def named(self, kind: str) -> dict[str, Json]:
        """The objects of a kind by name, or nodes by identifier."""
        return {found.get("identifier") or found["name"]: found for found in self.objects.get(kind, {}).values()}

    def create(self, kind: str, data: Mapping[str, Any]) -> Json:
        number = next(self._ids)
        url = f"{self.api}{kind}/{number}/"
        entry = {**data, "id": number, "url": url, "type": TYPES.get(kind, kind.rstrip("s"))}
        entry["related"] = {"survey_spec": f"{url}survey_spec/"}
        self.objects.setdefault(kind, {})[number] = entry
        return entry

    def job_with_escrow(self, address: str, file: Path) -> tuple[Json, dict[str, str]]:
        """Create a job with an empty escrow credential. Returns the credential and the environment of the job."""
        kind = {"credential_type": {"name": "Docker Swarm escrow"}}
        credential = self.create("credentials", {"name": "keys", "description": "", "summary_fields": kind})
        job = self.create("jobs", {"name": "a job"})
        self.related[f"{job['url']}credentials/"] = [credential["id"]]
        file.touch()
        env = {"CONTROLLER_HOST": address, "CONTROLLER_OAUTH_TOKEN": "x", "JOB_ID": str(job["id"])}
        return credential, {**env, "SWARM_ESCROW": str(file)}

    def questions(self, template: Json) -> list[Json]:
        """The survey of a job template."""
        return list(self.surveys[template["url"]]["spec"]) if template.get("survey_enabled") else []

    def workflow_fails(self, failed: set[str]) -> bool:
        """Whether a failed node has no path for failures: has_workflow_failed in awx/main/scheduler/dag_workflow.py."""
        nodes = self.named("workflow_job_template_nodes")
        return any(
            not any(self.related.get(f"{nodes[name]['url']}{kind}_nodes/") for kind in ("failure", "always"))
            for name in failed
        )

    def answer(self, method: str, url: str, body: Any) -> tuple[int, Any]:
        """Answer a request as AWX does, with a status and a body."""
        with self._lock:
            path = urlsplit(url).path
            if method != "GET":
                self.requests.append((method, path))
            if not path.startswith(self.api):
                return 404, {"detail": "Not found."}
            parts = path.removeprefix(self.api).strip("/").split("/")
            if len(parts) == 1:
                return (
                    self._list(parts[0], dict(parse_qsl(urlsplit(url).query)))
                    if method == "GET"
                    else self._add(parts[0], body)
                )
            entry = self.objects.get(parts[0], {}).get(int(parts[1]))
            if entry is None:
                return 404, {"detail": "Not found."}
            if len(parts) == 2:
                if method == "PATCH":
                    entry.update(body)
                if parts[0] == "project_updates":  # an update ends only for a client that waits for it
                    entry["status"] = "running" if entry["status"] == "pending" else "successful"
                return 200, _masked(entry)
            if parts[2] == "survey_spec":
                return self._survey(entry["url"], method, body)
            return self._relate(path, parts[2], method, body)

    def _list(self, kind: str, wanted: Mapping[str, str]) -> tuple[int, Any]:
        kinds = UNIFIED if kind == "unified_job_templates" else (kind,)
        found = [
            _masked(entry)
            for each in kinds
            for entry in self.objects.get(each, {}).values()
            if all(
                str(entry.get(name)) == value for name, value in wanted.items() if name not in ("page_size", "order_by")
            )
        ]
        return 200, {"count": len(found), "results": found, "next": None}

    def _add(self, kind: str, body: Json) -> tuple[int, Any]:
        if kind == "schedules" and not RULE.fullmatch(body.get("rrule", "")):
            return 400, {"rrule": ["not a rule that AWX takes"]}
        if kind == "schedules":  # LaunchConfigurationBaseSerializer.validate in awx/api/serializers.py
            template = self.objects["job_templates"].get(body["unified_job_template"], {})
            if problems := answer_problems(self.questions(template), body.get("extra_data", {})):
                return 400, {"variables_needed_to_start": problems}
        if kind == "projects":
            update = self.create("project_updates", {"status": "pending"})
            body = {**body, "scm_revision": "", "summary_fields": {"current_update": update}}
        if kind == "job_templates":  # JobOptionsSerializer.validate in awx/api/serializers.py
            update = self.objects["projects"][body["project"]]["summary_fields"]["current_update"]
            if update["status"] != "successful":
                return 400, {"playbook": ["Playbook not found for project."]}
        if kind == "credentials":
            summary = {"credential_type": self.objects["credential_types"][body["credential_type"]]}
            body = {"description": "", "inputs": {}, **body, "summary_fields": summary}
        if kind == "inventories":
            body = {"variables": "", **body}
        return 201, _masked(self.create(kind, body))

    def _survey(self, url: str, method: str, body: Json) -> tuple[int, Any]:
        if method == "POST":
            problem = survey_problem(body)
            if problem:
                return 400, {"error": problem}
            self.surveys[url] = body
        return 200, self.surveys.get(url, {})

    def _relate(self, path: str, kind: str, method: str, body: Json) -> tuple[int, Any]:
        related = self.related.setdefault(path, [])
        if method == "POST":
            related.append(body["id"])
            return 204, None
        kind = "workflow_job_template_nodes" if kind.endswith("_nodes") else kind
        return 200, {
            "count": len(related),
            "results": [_masked(self.objects[kind][each]) for each in related],
            "next": None,
        }


@contextmanager
def running_controller(api: str = "/api/v2/", tls: ssl.SSLContext | None = None) -> Iterator[tuple[str, Controller]]:
    """Run the stand-in as long as the `with` block lasts; yields its address and what it keeps."""
    controller = Controller(api)

    class Handler(BaseHTTPRequestHandler):
        def _serve(self) -> None:
            length = int(self.headers.get("Content-Length") or 0)
            body = json.loads(self.rfile.read(length) or b"null")
            status, answer = controller.answer(self.command, self.path, body)
            content = b"" if answer is None else json.dumps(answer).encode()
            self.send_response(status)
            for name, value in (
                ("Content-Type", "application/json"),
                ("X-API-Product-Name", "AWX"),
                ("X-API-Product-Version", "24.6.1"),
            ):
                self.send_header(name, value)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_POST = do_PATCH = do_DELETE = _serve

        def log_message(self, format: str, *args: Any) -> None:
            """Say nothing."""

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    if tls:
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    thread = Thread(target=server.serve_forever, daemon=True)
    thread.start()
    try:
        yield f"{'https' if tls else 'http'}://127.0.0.1:{server.server_address[1]}", controller
    finally:
        server.shutdown()
        server.server_close()
        thread.join()
