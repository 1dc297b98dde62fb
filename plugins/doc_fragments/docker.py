# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of DOCKER in module_utils/argspec.py, and of the action group that is there for them."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  docker_host:
    description: Address of the Docker Engine.
    type: str
    default: unix:///var/run/docker.sock
    aliases: [docker_url]
  tls:
    description: Encrypt a TCP connection with TLS.
    type: bool
    default: false
  validate_certs:
    description: Encrypt a TCP connection with TLS, and verify the certificate of the engine.
    type: bool
    default: false
    aliases: [tls_verify]
  ca_path:
    description: File with the certificates of the authorities that may have signed the engine's certificate.
    type: path
    aliases: [ca_cert, tls_ca_cert, cacert_path]
  client_cert:
    description: File with the client certificate.
    type: path
    aliases: [tls_client_cert, cert_path]
  client_key:
    description: File with the key of the client certificate.
    type: path
    aliases: [tls_client_key, key_path]
  api_version:
    description: Version of the Engine API to use, or V(auto) to agree on one.
    type: str
    default: auto
    aliases: [docker_api_version]
  timeout:
    description:
      - Seconds to wait for the engine's answer to one request.
      - Requests that need another limit have their own, such as state probes, joining a swarm and forcing a new cluster.
    type: int
    default: 60
notes:
  - Connection options that are not given are taken from the environment variables that the C(docker) command uses, which are
    E(DOCKER_HOST), E(DOCKER_TLS), E(DOCKER_TLS_VERIFY), E(DOCKER_API_VERSION), E(DOCKER_TIMEOUT) and E(DOCKER_CERT_PATH),
    the folder of C(ca.pem), C(cert.pem) and C(key.pem).
attributes:
  action_group:
    description: Use C(group/quorate.swarm.swarm) in C(module_defaults) to set these options once for all modules.
    support: full
    membership:
      - quorate.swarm.swarm
requirements:
  - Docker SDK for Python 5.0.3 or newer (the package C(python3-docker), or C(docker) from the Python package index)
  - Python 3.8 or newer on the managed node
"""
