# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""TLS to an engine, with the certificates that the docker command accepts."""

from __future__ import annotations

import ssl
import typing as t

from ..host.software.requirements import missing_requirement

try:
    import docker.tls
    import requests.adapters
    import urllib3.util.ssl_
except Exception:  # a broken library can raise anything
    HAS_DOCKER = False
else:
    HAS_DOCKER = True

    class _Adapter(requests.adapters.HTTPAdapter):
        def init_poolmanager(self, *arguments: t.Any, **options: t.Any) -> None:
            context = urllib3.util.ssl_.create_urllib3_context()
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
            super().init_poolmanager(*arguments, **{**options, "ssl_context": context})

    class _Configuration(docker.tls.TLSConfig):
        """Verify chain and name, but not the strict profile that Python demands since 3.13.

        That profile refuses an authority without the extension keyUsage, such as the one that Docker's guide
        "Protect the Docker daemon socket" makes.
        """

        def configure_client(self, client: t.Any) -> None:
            super().configure_client(client)
            if client.verify:
                client.mount("https://", _Adapter())


def configuration(**options: t.Any) -> t.Any:
    """Return the SDK's TLSConfig with these options. Raises MissingLibrary."""
    if not HAS_DOCKER:
        raise missing_requirement("connect by TLS", "docker")
    return _Configuration(**options)
