# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the name of an image as the engine does (distribution/reference, normalize.go)."""

from __future__ import annotations

import dataclasses
import re

_IMAGE_ID = re.compile(r"(sha256:)?[0-9a-f]{12,64}")
_DOCKER_HUB = "docker.io"


@dataclasses.dataclass(frozen=True)
class ImageReference:
    """`NAME[:TAG][@DIGEST]`, or the ID of an image."""

    name: str = ""  #: as written; empty for an ID
    tag: str = ""
    digest: str = ""
    id: str = ""  #: with `sha256:`, and possibly abbreviated

    @classmethod
    def parse(cls, text: str) -> ImageReference:
        if _IMAGE_ID.fullmatch(text):
            return cls(id=f"sha256:{text.rpartition(':')[2]}")
        name, dummy, digest = text.partition("@")
        tag = ""
        if ":" in name.rpartition("/")[2]:
            name, dummy, tag = name.rpartition(":")
        return cls(name, tag, digest)

    @property
    def repository(self) -> str:
        """The full name, such as `docker.io/library/nginx`; empty for an ID."""
        if not self.name:
            return ""
        registry, slash, path = self.name.partition("/")
        if not slash or not re.search(r"[.:A-Z]|^localhost$", registry):
            registry = _DOCKER_HUB
            path = self.name
        if registry not in (_DOCKER_HUB, "index.docker.io"):
            return self.name
        return f"{_DOCKER_HUB}/{path}" if "/" in path else f"{_DOCKER_HUB}/library/{path}"

    @property
    def registry(self) -> str:
        """The image's registry as `HOST[:PORT]`; empty for an ID."""
        return self.repository.partition("/")[0]

    @property
    def digest_tag(self) -> str:
        """A tag derived from the image's digest, which no other digest in its repository has."""
        return f"{self.name}:{self.digest.replace(':', '-')[:19]}"

    @property
    def local_tag(self) -> str:
        """The name under which a loaded image is found again; empty for an ID."""
        if self.digest and not self.tag:
            return self.digest_tag
        return f"{self.name}:{self.tag or 'latest'}" if self.name else ""


def restored_tag(image_id: str) -> str:
    """Return the tag under which a saved image is found in either image store, given its recorded ID."""
    return f"quorate-swarm-restored:{image_id.rpartition(':')[2]}"
