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
    description: CA certificate file for verifying the engine's certificate.
    type: path
    aliases: [ca_cert, tls_ca_cert, cacert_path]
  client_cert:
    description: Client certificate file.
    type: path
    aliases: [tls_client_cert, cert_path]
  client_key:
    description: Private key file for the client certificate.
    type: path
    aliases: [tls_client_key, key_path]
  api_version:
    description:
      - Engine API version for reads, or V(auto) to negotiate it.
      - Changes always use the engine's own version, because it would drop the settings that an older one lacks.
    type: str
    default: auto
    aliases: [docker_api_version]
  timeout:
    description:
      - Timeout for each API request, in seconds.
      - State probes, joins, forced new clusters and similar requests have their own timeouts.
    type: int
    default: 60
notes:
  - Connection options default to the environment variables that the C(docker) command uses, which are
    E(DOCKER_HOST), E(DOCKER_TLS), E(DOCKER_TLS_VERIFY), E(DOCKER_TIMEOUT) and E(DOCKER_CERT_PATH),
    the directory with C(ca.pem), C(cert.pem) and C(key.pem).
attributes:
  action_group:
    description: Use C(group/quorate.swarm.swarm) in C(module_defaults) to set these options once for all modules.
    support: full
    membership:
      - quorate.swarm.swarm
requirements:
  - Docker SDK for Python 5.0.3 or newer (the package C(python3-docker), or C(docker) from the Python package index)
  - Python 3.9 or newer on the managed node
"""
