# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get the restic binary that prepare installs on a node. Only the controller downloads."""

import bz2
import hashlib
import http.client
import urllib.error
import urllib.request
from pathlib import Path

from ansible.module_utils import urls

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.parsing.paths import parse_path

RELEASE = "https://github.com/restic/restic/releases/download/v0.18.1/restic_0.18.1_linux_{}.bz2"
CHECKSUMS = {
    "amd64": "680838f19d67151adba227e1570cdd8af12c19cf1735783ed1ba928bc41f363d",
    "arm64": "87f53fddde38764095e9c058a3b31834052c37e5826d2acf34e18923c006bd45",
}
#: restic's name for each machine of uname.
_ARCHITECTURES = {
    "x86_64": "amd64",
    "aarch64": "arm64",
    "armv6l": "arm",
    "armv7l": "arm",
    "i686": "386",
    **{name: name for name in ("ppc64le", "riscv64", "s390x")},
}
_ATTEMPTED = "get the restic of prepare_restic"
_BY_HAND = "Download restic to the controller yourself, and add " + say.options({"prepare_restic": "FILE"})


def fetch_restic(source: str, sha256: str, machine: str) -> bytes:
    """Return the binary for `official`, a URL or a path. Raises Refused."""
    sha256 = sha256.strip().lower().removeprefix("sha256:")
    if source == "official":
        if machine not in _ARCHITECTURES:
            raise Refused(_ATTEMPTED, f"no release is known for the machine {machine}", _BY_HAND)
        architecture = _ARCHITECTURES[machine]
        source = RELEASE.format(architecture)
        sha256 = sha256 or CHECKSUMS.get(architecture, "")
    is_url = source.startswith(("https://", "http://"))
    if is_url and not sha256:
        remedy = "Look up the file in the release's SHA256SUMS, and add " + say.options(
            {"prepare_restic_sha256": "CHECKSUM"}
        )
        raise Refused(_ATTEMPTED, "a download needs a checksum", remedy)
    try:
        content = _download(source) if is_url else Path(parse_path(source)).read_bytes()
        found = hashlib.sha256(content).hexdigest()
        if sha256 and found != sha256:
            raise Refused(_ATTEMPTED, f"its SHA-256 is {found}, not {sha256}", "Check the source and the checksum")
        return bz2.decompress(content) if content.startswith(b"BZh") else content
    except (OSError, ValueError, http.client.HTTPException, urls.ConnectionError) as error:
        may_quote_secret = is_url and ("@" in source or "?" in source) and not isinstance(error, urllib.error.HTTPError)
        cause = f"the download failed ({type(error).__name__})" if may_quote_secret else str(error)
        raise Refused(_ATTEMPTED, cause, _BY_HAND) from None


def _download(url: str) -> bytes:
    with urls.open_url(url, timeout=60, use_proxy=bool(urllib.request.getproxies_environment())) as response:
        return bytes(response.read())
