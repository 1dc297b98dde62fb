# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A registry outside the swarm. It serves busybox under every name, by the pull API of the OCI distribution spec."""

from __future__ import annotations

import gzip
import hashlib
import json
import ssl
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from quorate_lab import Host, Lab
from quorate_lab.image import busybox_layer
from quorate_lab.process import execute

_MANIFEST = "application/vnd.oci.image.manifest.v1+json"


@dataclass(frozen=True)
class ImageRegistry:
    address: str
    digest: str
    certificate: str

    def introduce_to(self, host: Host) -> None:
        """Have the engine trust its certificate, as it would that of a public registry."""
        directory = f"/etc/docker/certs.d/{self.address}"
        host.run(f"mkdir -p {directory}; echo '{self.certificate}' > {directory}/ca.crt")


def _digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def _descriptor(kind: str, content: bytes) -> dict[str, object]:
    return {"mediaType": f"application/vnd.oci.image.{kind}", "digest": _digest(content), "size": len(content)}


def _image(host: Host) -> tuple[bytes, dict[str, bytes]]:
    """The manifest, and the blobs by digest. Padding keeps its layer apart from that of the hosts' own busybox."""
    layer = busybox_layer(host.machine.image) + bytes(10240)
    packed = gzip.compress(layer, compresslevel=1)
    platform = {"os": "linux", "architecture": host.api("GET", "/version")[1]["Arch"]}
    config = json.dumps({**platform, "config": {}, "rootfs": {"type": "layers", "diff_ids": [_digest(layer)]}}).encode()
    manifest = {
        "schemaVersion": 2,
        "mediaType": _MANIFEST,
        "config": _descriptor("config.v1+json", config),
        "layers": [_descriptor("layer.v1.tar+gzip", packed)],
    }
    return json.dumps(manifest).encode(), {_digest(blob): blob for blob in (config, packed)}


def _tls(address: str) -> tuple[ssl.SSLContext, str]:
    with tempfile.TemporaryDirectory() as directory:
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry".split()
        files = ["-keyout", f"{directory}/key", "-out", f"{directory}/certificate"]
        execute([*request, "-addext", f"subjectAltName=IP:{address}", *files])
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{directory}/certificate", f"{directory}/key")
        return context, Path(directory, "certificate").read_text(encoding="ascii")


@contextmanager
def serving(lab: Lab) -> Iterator[ImageRegistry]:
    """Yield a registry on the lab's gateway."""
    manifest, blobs = _image(lab.hosts["m1"])
    context, certificate = _tls(lab.network.gateway)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            is_manifest = "/manifests/" in self.path
            body = manifest if is_manifest else blobs.get(self.path.rpartition("/")[2], b"")
            self.send_response(200 if body or self.path == "/v2/" else 404)
            self.send_header("Content-Type", _MANIFEST if is_manifest else "application/octet-stream")
            self.send_header("Content-Length", str(len(body)))
            self.send_header("Docker-Content-Digest", _digest(body))
            self.end_headers()
            if self.command == "GET":
                self.wfile.write(body)

        def do_HEAD(self) -> None:
            self.do_GET()

        def log_message(self, *dummy: object) -> None:
            """Keep the soak's output free of requests."""

    with ThreadingHTTPServer((lab.network.gateway, 0), Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield ImageRegistry(f"{lab.network.gateway}:{server.server_port}", _digest(manifest), certificate)
        finally:
            server.shutdown()
