# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only client of the Engine API.

It uses the Docker SDK for Python for connection, TLS and version negotiation, and plain requests of the SDK's HTTP
session where the SDK has no method or no time-out of its own for one call.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import time
import typing as t
import urllib.parse

from .. import say
from ..encoding import Json
from ..errors import EngineError, OutOfSequence, PermissionDenied, SwarmError, Unreachable, Unsettled, error_from_answer
from ..host.software.requirements import missing_requirement
from . import tls as engine_tls
from .model import AUTOLOCK_NOTE, Cluster, LocalState, Node, Task, inventory_of, parse_nodes

try:
    import docker
    import docker.auth
    import docker.errors
    import requests.exceptions
except Exception:  # a broken library can raise anything
    HAS_DOCKER = False
else:
    HAS_DOCKER = True

#: Seconds for a read that healthy managers answer in 0.05 s (docs/development/swarm_behaviour.md, Loss of the quorum).
QUICK = 5.0
#: Seconds for any other swarm call: the engine itself gives up after 20 s (docs/development/swarm_behaviour.md, Time limits).
PATIENT = 25.0
#: Seconds for force-new-cluster, which has no limit in the engine and took up to 24 s (docs/development/swarm_behaviour.md,
#: Forced new cluster and Time limits).
LONG = 120.0

#: What the SDK raises when it does not fit the installed requests or urllib3 (docker/docker-py issue 3113).
_INCOMPATIBLE = (TypeError, AttributeError, ImportError)

#: An API version that spares the SDK its request for the engine's.
_ANY_VERSION = "1.41"

_CHUNK = 64 << 10
_DATA = b'"Data":"'

Change = t.Callable[[Json], Json]
Guard = t.Callable[[str], None]


def without_data(chunks: t.Iterable[bytes]) -> bytes:
    """Strip the base64 value of every `Data` field from a streamed JSON response.

    A list of configs holds their content, and no filter of the API leaves it out (Docker Engine API, ConfigList): half
    a gigabyte in a large swarm, of which only the names are wanted.
    """
    kept = bytearray()
    rest = b""
    for chunk in chunks:
        rest = re.sub(_DATA + b"[A-Za-z0-9+/=]+", _DATA, rest + chunk)
        # the last bytes may be the beginning of the key, or the key whose data goes on
        kept += rest[: -len(_DATA)]
        rest = rest[-len(_DATA) :]
    return bytes(kept + rest)


def as_list(chunks: t.Iterable[bytes]) -> bytes:
    """Convert a stream of JSON lines to a JSON array."""
    return b"[" + b",".join(b"".join(chunks).splitlines()) + b"]"


def _decoded(content: bytes) -> t.Any:
    return json.loads(content) if content.strip() else None


def _causes(error: BaseException) -> t.Iterator[BaseException]:
    """Yield an error and, where the SDK has only wrapped it, the original."""
    yield error
    original = error.__cause__ or error.__context__
    if original is not None and isinstance(error, docker.errors.DockerException):
        yield from _causes(original)


def _is_socket_error(error: Exception) -> bool:
    """Whether a connection failed or broke. Every error of requests is an OSError, even an unsupported URL."""
    broken = (requests.exceptions.ConnectionError, requests.exceptions.ChunkedEncodingError)
    for cause in _causes(error):
        socket_errors = broken if isinstance(cause, requests.exceptions.RequestException) else OSError
        if isinstance(cause, socket_errors):
            return True
    return False


@contextlib.contextmanager
def _without_docker_config(base_url: str) -> t.Iterator[None]:
    """Hide the docker command's logins during the block. The SDK parses them in its constructor, and fails at a malformed one."""
    # A connection by SSH needs the home directory.
    hiding = () if base_url.startswith("ssh://") else ("DOCKER_CONFIG", "HOME")
    before = {name: os.environ[name] for name in hiding if name in os.environ}
    os.environ.update(dict.fromkeys(hiding, os.devnull))
    try:
        yield
    finally:
        for name in hiding:
            del os.environ[name]
        os.environ.update(before)


class Engine:
    """One Docker Engine.

    It connects at the first call, so that it can be made while the engine is down. Every method raises SwarmError
    kinds: Unreachable, PermissionDenied, Locked, NotAManager, QuorumLost, Unsettled, WrongKey, EngineError.

    Args:
        base_url: Address of the engine, such as `unix:///var/run/docker.sock`.
        tls: Options for the SDK's TLSConfig, or None for a plain connection.
        api_version: API version for reads, or `auto`. Changes use that of the engine, which drops what an older one lacks.
        timeout: Seconds for requests that have no limit of their own.
        guard: Called before each new connection with what is attempted. It prevents the connection by raising.
    """

    def __init__(
        self,
        base_url: str = "unix:///var/run/docker.sock",
        *,
        tls: t.Mapping[str, t.Any] | None = None,
        api_version: str = "auto",
        timeout: float = PATIENT,
        guard: Guard | None = None,
    ) -> None:
        self.base_url = base_url
        self._tls = tls
        self._api_version = api_version
        self._timeout = timeout
        self._guard = guard
        self._client: t.Any = None
        #: The answers by request, inside reading_once().
        self._answers: dict[t.Hashable, bytes] | None = None
        #: Seconds that are added to the time limit of each request, for a busy engine.
        self.slack = 0.0
        #: Whether the engine is known to hang, so that each request fails at once.
        self.hangs = False

    @classmethod
    def from_params(cls, params: t.Mapping[str, t.Any], *, guard: Guard | None = None) -> Engine:
        """Create the client from the connection options of a module (argspec.DOCKER)."""
        tls: dict[str, t.Any] | None = None
        if params.get("tls") or params.get("validate_certs"):
            tls = {"verify": params["ca_path"] or True if params.get("validate_certs") else False}
            if params.get("client_cert") and params.get("client_key"):
                tls["client_cert"] = (params["client_cert"], params["client_key"])
            if params.get("ca_path"):
                tls["ca_cert"] = params["ca_path"]
        timeout = params.get("timeout") or PATIENT
        return cls(params["docker_host"], tls=tls, api_version=params["api_version"], timeout=timeout, guard=guard)

    def close(self) -> None:
        """Drop the connection. The next call makes a new one; needed after the engine was restarted."""
        if self._client is not None:
            with contextlib.suppress(Exception):
                self._client.close()
            self._client = None

    @contextlib.contextmanager
    def reading_once(self) -> t.Iterator[None]:
        """Cache the answers to GET requests during a block, which must neither change anything nor wait for a change."""
        self._answers = {}
        try:
            yield
        finally:
            self._answers = None

    def _connect(self, attempted: str, timeout: float) -> t.Any:
        if not HAS_DOCKER:
            raise missing_requirement(attempted, "docker")
        if self._client is None:
            if self._guard is not None:
                self._guard(attempted)
            try:
                if self._tls is not None and self._tls["verify"] is not True:
                    # requests would take the authorities of these before ours, and would verify where we do not
                    for variable in ("REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"):
                        os.environ.pop(variable, None)
                tls: t.Any = engine_tls.configuration(**self._tls) if self._tls is not None else False
                base_url = self.base_url.replace("tcp://", "https://") if tls else self.base_url
                with _without_docker_config(base_url):
                    self._client = docker.APIClient(
                        base_url=base_url, version=self._api_version, timeout=timeout, tls=tls
                    )
            except (docker.errors.DockerException, OSError, ValueError) as error:
                raise self._connection_error(attempted, error) from error
        return self._client

    def _connection_error(self, attempted: str, error: Exception) -> SwarmError:
        text = say.quoted(error)
        if "Permission denied" in text or "PermissionError" in text:
            remedy = "Run the task with become, or join the docker group"
            return PermissionDenied(attempted, f"this user has no permission to access {self.base_url}", remedy)
        if "SSLError" in text:
            remedy = "Correct ca_path, client_cert and client_key, or the address in docker_host"
            cause = say.text("the TLS connection to {} failed ({})", self.base_url, text)
            return Unreachable(attempted, cause, remedy, tls=True)
        hangs = isinstance(error, requests.exceptions.Timeout) or "timed out" in text.lower()
        if hangs and "connect timeout" not in text.lower():  # a host that is off hangs too, but does not even connect
            return self._no_answer(attempted)
        if not _is_socket_error(error):
            return self._client_error(attempted, error)
        remedy = say.text("Start it ({}) or correct docker_host", say.command("systemctl start docker"))
        return Unreachable(attempted, say.text("no engine answers at {} ({})", self.base_url, text), remedy)

    def _no_answer(self, attempted: str) -> Unsettled:
        return Unsettled(
            attempted,
            f"the engine at {self.base_url} did not answer in time",
            "An election may be running, or an unlock request hangs: wait half a minute and run again",
        )

    def _client_error(self, attempted: str, error: Exception) -> SwarmError:
        """Build the error for a failure of the Docker SDK itself, which does not tell whether the engine runs."""
        if "http+docker" in str(error) or any(isinstance(cause, _INCOMPATIBLE) for cause in _causes(error)):
            problem = say.text(
                "cannot use {} with the installed requests and urllib3 ({})", self.base_url, say.quoted(error)
            )
            return missing_requirement(attempted, "docker", problem)
        cause = say.text("the Docker SDK for Python cannot use {} ({})", self.base_url, say.quoted(error))
        return EngineError(attempted, cause, "Check docker_host, api_version and the TLS options")

    def call(
        self,
        method: str,
        path: str,
        *,
        attempted: str,
        params: t.Mapping[str, t.Any] | None = None,
        body: t.Any = None,
        headers: t.Mapping[str, str] | None = None,
        timeout: float | None = None,
        keep: t.Callable[[t.Iterable[bytes]], bytes] = b"".join,
        is_written_back: bool = False,
    ) -> t.Any:
        """Send one request to the Engine API, and return the decoded answer; None if it is empty.

        Args:
            method: HTTP method.
            path: Path behind the API version.
            attempted: The operation, for the error message.
            params: Query.
            body: Sent as JSON.
            headers: Sent besides those that every request has.
            timeout: Seconds for each step; by default the engine's timeout.
            keep: Filters the chunks of a successful response, and returns the bytes to decode.
            is_written_back: The answer to this read will be the body of a change.
        """
        answers = self._answers if method == "GET" else None
        request = (path, str(params), keep)
        if answers is not None and request in answers:
            return _decoded(answers[request])
        if self.hangs:
            raise self._no_answer(attempted)
        timeout = (self._timeout if timeout is None else timeout) + self.slack
        needs_own_version = self._api_version != "auto" and (method != "GET" or is_written_back)
        own_version = self.version()["ApiVersion"] if needs_own_version else ""
        client = self._connect(attempted, timeout)
        url = f"{client.base_url}/v{own_version or client.api_version}{path}"
        try:
            with client.request(
                method, url, params=params, json=body, headers=headers, timeout=timeout, stream=True
            ) as answer:
                content = keep(answer.iter_content(_CHUNK)) if answer.status_code < 400 else answer.content
        except (requests.exceptions.RequestException, OSError, *_INCOMPATIBLE) as error:
            self.close()
            raise self._connection_error(attempted, error) from error
        if answer.status_code >= 400:
            try:
                message = answer.json().get("message") or answer.text
            except ValueError:
                message = answer.text
            raise error_from_answer(attempted=attempted, status=answer.status_code, message=message)
        if answers is not None:
            answers[request] = content
        return _decoded(content)

    # -- reads ---------------------------------------------------------------------------------------------------

    def _read(self, path: str, what: str, **options: t.Any) -> t.Any:
        return self.call("GET", path, attempted=f"read {what}", **options)

    def version(self) -> Json:
        """Read the engine's version (GET /version). Works in every swarm state."""
        return self._read("/version", "the engine's version", timeout=QUICK)

    def connect(self, *, timeout: float) -> None:
        """Connect, and wait for GET /version. That asks containerd for its version, and never waits for the swarm."""
        self.close()
        if self._api_version == "auto":  # the SDK sends that request itself
            self._connect("read the engine's version", timeout)
        else:
            self._read("/version", "the engine's version", timeout=timeout)

    def answers_ping(self, *, timeout: float) -> bool:
        """Whether dockerd itself responds. GET /_ping needs no containerd, and a refusal of the API version is a response too."""
        direct = Engine(self.base_url, tls=self._tls, api_version=_ANY_VERSION, guard=self._guard)
        try:
            direct.call("GET", "/_ping", attempted="ping the engine", timeout=timeout, keep=lambda chunks: b"")
        except SwarmError as error:
            return not isinstance(error, (Unreachable, Unsettled))
        finally:
            direct.close()
        return True

    def answers(self) -> bool:
        """Whether the engine responds, regardless of its swarm state."""
        try:
            return bool(self.version())
        except SwarmError:
            return False

    def info(self, *, timeout: float = QUICK) -> Json:
        """Read the engine's state (GET /info). Hangs up to 20 s during an election and when the quorum was just lost."""
        return self._read("/info", "the engine's state", timeout=timeout)

    def local_state(self, *, timeout: float = QUICK) -> LocalState:
        return LocalState.from_info(self.info(timeout=timeout))

    def root_dir(self) -> str | None:
        """Return the engine's data root, or None when it is down or hangs."""
        try:
            return self.info().get("DockerRootDir")
        except (Unreachable, Unsettled):
            return None

    def node_objects(self, *, timeout: float | None = None) -> list[Json]:
        """List the nodes as complete API objects (GET /nodes)."""
        return self._read("/nodes", "the node list of the swarm", timeout=timeout)

    def nodes(self, *, timeout: float | None = None) -> list[Node]:
        return parse_nodes(self.node_objects(timeout=timeout))

    def swarm(self) -> Json:
        """Read the cluster object (GET /swarm). It holds the join tokens: never return it as it is."""
        return self._read("/swarm", "the cluster object of the swarm")

    def cluster(self) -> Cluster:
        return Cluster.from_api(self.swarm())

    def services(self) -> list[Json]:
        """Return all services. Plugin services, which the engine lists only on request, have no `ContainerSpec`."""
        params = {"status": "true", "filters": json.dumps({"runtime": ["container", "plugin"]})}
        return self._read("/services", "the services", params=params)

    def service(self, service_id: str) -> Json:
        """Read one service (GET /services/ID). It has no ServiceStatus; the list has."""
        return self._read(f"/services/{service_id}", f"service {service_id}")

    def tasks(self, *, service_id: str | None = None) -> list[Task]:
        """Return the tasks of all services, or of one, including the task history."""
        params = {} if service_id is None else {"filters": json.dumps({"service": [service_id]})}
        return [Task.from_api(task) for task in self._read("/tasks", "the tasks of the swarm", params=params)]

    def overlay_networks(self) -> list[Json]:
        """Return the overlay networks that exist on this host; on a manager, all overlay networks of the swarm."""
        params = {"filters": json.dumps({"driver": ["overlay"]})}
        return list(self.call("GET", "/networks", attempted="read the overlay networks", params=params, timeout=QUICK))

    def containers(self) -> list[Json]:
        """Return all containers of this host, including stopped ones."""
        return self._read("/containers/json", "the containers", params={"all": "true"})

    def plain_containers(self) -> list[str]:
        """Return the names of the running standalone containers, which Swarm does not reschedule."""
        return sorted(
            container["Names"][0].lstrip("/")
            for container in self._read("/containers/json", "the containers")
            if "com.docker.swarm.task.id" not in (container.get("Labels") or {})
        )

    def container_events(self) -> list[Json]:
        """Return the container events among the last 256 events, which is all that the engine keeps."""
        params = {"since": "0", "until": str(int(time.time()) + 1), "filters": '{"type":["container"]}'}
        return self._read("/events", "the events of containers", params=params, keep=as_list)

    def networks(self) -> list[Json]:
        """Return the networks of the swarm and of this host. Only on a manager with a leader.

        When the swarm does not answer, GET /networks hides the error and lists only the networks that exist on this host
        (moby router/network/network_routes.go). So they are listed before and after a call that does report such errors.
        An election that ends or begins in between shortens only one of the lists.
        """
        listed = self._read("/networks", "the networks")
        self._read("/nodes", "the networks of the swarm", params={"filters": json.dumps({"role": ["manager"]})})
        again = self._read("/networks", "the networks")
        return max(again, listed, key=lambda networks: sum(network.get("Scope") == "swarm" for network in networks))

    def ingress_network(self) -> Json:
        """Return the ingress network with its gossip peers, as this node sees it. Empty if there is none."""
        params = {"filters": json.dumps({"driver": ["overlay"]})}
        for network in self._read("/networks", "the overlay networks", params=params, timeout=QUICK):
            if network.get("Ingress"):
                return dict(self._read(f"/networks/{network['Id']}", "the ingress network", timeout=QUICK))
        return {}

    def swarm_network(self, name: str) -> str:
        """Return the ID of a swarm network. Also finds predefined networks, which are not listed."""
        return str(self._read(f"/networks/{name}", f"the network {name} of the swarm", params={"scope": "swarm"})["Id"])

    def distribution(self, image: str) -> Json:
        """Ask the registry for an image's digest and platforms, with this user's login of the docker command."""
        attempted = f"find image {image} in its registry"
        client = self._connect(attempted, PATIENT)
        try:
            login = docker.auth.get_config_header(client, docker.auth.resolve_repository_name(image)[0])
        except ValueError:  # it may quote the login
            cause = "a login in the docker command's config.json is malformed"
            raise EngineError(attempted, cause, "Remove that entry, and run " + say.command("docker login")) from None
        except docker.errors.DockerException as error:
            raise EngineError(attempted, say.quoted(error), "Check the name of the image, and docker login") from error
        headers = {"X-Registry-Auth": login} if login else None
        path = f"/distribution/{urllib.parse.quote(image, safe='/:@')}/json"
        return dict(self.call("GET", path, attempted=attempted, headers=headers, timeout=PATIENT))

    def secrets(self) -> list[Json]:
        return self._read("/secrets", "the names of the secrets")

    def configs(self) -> list[Json]:
        """Return the configs without their data."""
        return self._read("/configs", "the names of the configs", keep=without_data)

    def inventory(self) -> dict[str, list[Json]]:
        """Return the objects of the swarm in manifest format. Requires a manager with a leader."""
        return inventory_of(
            self.nodes(),
            services=self.services(),
            networks=self.networks(),
            secrets=self.secrets(),
            configs=self.configs(),
        )

    def unlock_key(self) -> str:
        """Read the current unlock key, which is a secret. Empty when autolock is off."""
        return self._read("/swarm/unlockkey", "the unlock key")["UnlockKey"]

    # -- actions -------------------------------------------------------------------------------------------------

    def unlock(self, key: str, *, timeout: float = PATIENT) -> None:
        """Unlock this manager (POST /swarm/unlock).

        Without quorum the request never returns although the node is unlocked at once, and the hung request blocks
        the engine's swarm calls (docs/development/swarm_behaviour.md, Unlock): judge by local_state afterwards, not by this call.
        """
        self.call("POST", "/swarm/unlock", attempted="unlock this manager", body={"UnlockKey": key}, timeout=timeout)

    def init(self, addresses: Json, *, autolock: bool = False) -> None:
        """Create a swarm (POST /swarm/init), with `AdvertiseAddr`, `ListenAddr` and `DataPathAddr`."""
        body = {**addresses, "Spec": {"EncryptionConfig": {"AutoLockManagers": autolock}}}
        self.call("POST", "/swarm/init", attempted="create a swarm", body=body, timeout=LONG)

    def force_new_cluster(self, addresses: Json, *, autolock: bool, force_rotate: int) -> None:
        """Force a new cluster on this manager (POST /swarm/init with ForceNewCluster).

        The engine keeps the swarm's spec, except for autolock and the CA rotation counter, which it takes from the request
        (moby daemon/cluster/convert/swarm.go). Any counter but the stored one starts a root CA rotation.

        The engine never refuses, so the caller checks the state directory before and compares the inventory after. The
        addresses are those of docker-state.json: an engine on a host with several addresses would not guess them.
        """
        spec = {"EncryptionConfig": {"AutoLockManagers": autolock}, "CAConfig": {"ForceRotate": force_rotate}}
        body = {**addresses, "ForceNewCluster": True, "Spec": spec}
        self.call("POST", "/swarm/init", attempted="force a new cluster on this manager", body=body, timeout=LONG)

    def join(self, addresses: Json, *, token: str, remote_addresses: t.Sequence[str]) -> None:
        """Join a swarm (POST /swarm/join). The engine answers after 20 s at the latest, and goes on joining."""
        body = {"JoinToken": token, "RemoteAddrs": list(remote_addresses), **addresses}
        self.call("POST", "/swarm/join", attempted="join the swarm", body=body, timeout=60)

    def leave(self, *, force: bool = False) -> None:
        params = {"force": str(force).lower()}
        self.call("POST", "/swarm/leave", attempted="leave the swarm", params=params, timeout=60)

    def remove_node(self, node_id: str, *, force: bool = False) -> None:
        params = {"force": str(force).lower()}
        self.call("DELETE", f"/nodes/{node_id}", attempted=f"remove node {node_id}", params=params)

    def create(self, kind: str, body: Json, *, registry_login: str = "") -> str:
        """Create one of `networks`, `secrets`, `configs` or `services`, and return its ID.

        The registry login is for the nodes that pull the image of a service: the header X-Registry-Auth.
        """
        made = self.call(
            "POST",
            f"/{kind}/create",
            attempted=f"create the {kind[:-1]} {body['Name']}",
            body=body,
            headers={"X-Registry-Auth": registry_login} if registry_login else None,
        )
        return str(made.get("ID") or made["Id"])

    def _update(self, path: str, change: Change, *, attempted: str, registry_login: str = "", **params: str) -> Json:
        """Read, change and write the spec of an object. Retries after a concurrent update.

        Returns: the object as it was before.
        """
        headers = {"X-Registry-Auth": registry_login} if registry_login else None
        left = 5
        while True:
            left -= 1
            found: Json = self.call("GET", path, attempted=attempted, is_written_back=True)
            query = {"version": int(found["Version"]["Index"]), **params}
            try:
                spec = change(dict(found["Spec"]))
                self.call("POST", f"{path}/update", attempted=attempted, params=query, body=spec, headers=headers)
                return found
            except OutOfSequence:
                if not left:
                    raise

    def update_node(self, node_id: str, change: Change, *, attempted: str) -> None:
        """Change the spec of a node. An unchanged spec is written too (see touch_node)."""
        self._update(f"/nodes/{node_id}", change, attempted=attempted)

    def set_role(self, node_id: str, role: str) -> None:
        """Promote or demote a node."""
        self.update_node(node_id, lambda spec: {**spec, "Role": role}, attempted=f"make node {node_id} a {role}")

    def touch_node(self, node_id: str) -> int:
        """Write a node's spec back unchanged, to add a settling entry to the raft log, and return the entry's index.

        This is a raft entry of its own and changes nothing anybody sees. On a manager's disk an entry is marked as
        committed only when the next one is written, so this settles the last real change (docs/development/raft_store.md, Commit
        index).

        Returns: the node's new version index.
        """
        self.update_node(node_id, lambda spec: spec, attempted="write a settling entry to the raft store")
        return int(self._read(f"/nodes/{node_id}", "the settling entry back")["Version"]["Index"])

    def update_service(self, service_id: str, change: Change, *, attempted: str, registry_login: str = "") -> Json:
        """Change the spec of a service, and return the service as it was. Without a new registry login, it keeps its own."""
        return self._update(f"/services/{service_id}", change, attempted=attempted, registry_login=registry_login)

    def roll_back_service(self, service_id: str, *, attempted: str) -> None:
        """Swap the spec of a service with its previous one, exactly as the raft store has it."""
        self._update(f"/services/{service_id}", lambda spec: spec, attempted=attempted, rollback="previous")

    def update_swarm(self, change: Change, *, attempted: str) -> int:
        """Read, change and write the swarm's spec. Retries after a concurrent update.

        Returns: the version index that the write was based on. The write's own raft index is higher.
        """
        return int(self._update("/swarm", change, attempted=attempted)["Version"]["Index"])

    def set_autolock(self, autolock: bool, *, usual: bool | None = None) -> None:
        """Enable autolock, which creates an unlock key, or disable it, after which the key cannot be read.

        With `usual`, the change is temporary, and the same update notes that setting in a label.
        """

        def change(spec: Json) -> Json:
            labels = {name: value for name, value in (spec.get("Labels") or {}).items() if name != AUTOLOCK_NOTE}
            if usual is not None:
                labels[AUTOLOCK_NOTE] = str(usual).lower()
            return {**spec, "Labels": labels, "EncryptionConfig": {"AutoLockManagers": autolock}}

        self._update("/swarm", change, attempted=f"switch autolock {'on' if autolock else 'off'}")

    def rotate_unlock_key(self) -> None:
        """Rotate the unlock key. With autolock off, the engine silently ignores the request."""
        self._update("/swarm", lambda spec: spec, attempted="rotate the unlock key", rotateManagerUnlockKey="true")

    def rotate_root_ca(self) -> None:
        """Rotate the root CA. Both join tokens change immediately, and again when the rotation completes."""

        def change(spec: Json) -> Json:
            config = spec.get("CAConfig") or {}
            return {**spec, "CAConfig": {**config, "ForceRotate": config.get("ForceRotate", 0) + 1}}

        tokens = {"rotateWorkerToken": "true", "rotateManagerToken": "true"}
        self._update("/swarm", change, attempted="rotate the root CA", **tokens)
