# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the base trees: the Debian root file system that all hosts with one engine version share, read only."""

from __future__ import annotations

import fcntl
import hashlib
import io
import os
import sys
import tarfile
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from . import mounts, sources
from .errors import LabError
from .kinds import DEFAULT_ENGINE, Kind
from .process import execute

PACKAGES = (
    "systemd systemd-sysv dbus kmod procps sudo ca-certificates openssh-server iproute2 iptables iputils-ping curl jq zstd "
    "docker.io python3 python3-docker python3-cryptography python3-nacl python3-crc32c python3-dnspython "
    "busybox-static restic rsync age cron"
).split()

# What only costs time in a host, or would reach through to the kernel of the lab machine.
MASKED_UNITS = (
    "apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer logrotate.timer "
    "console-getty.service getty.target systemd-networkd.service systemd-sysctl.service systemd-modules-load.service "
    "systemd-random-seed.service systemd-update-utmp.service systemd-udevd.service systemd-udev-trigger.service"
).split()

# systemd-nspawn mounts the cgroup v1 controllers read-only, and no container starts then.
WRITABLE_CGROUPS_UNIT = """\
[Unit]
Description=Make the cgroup v1 controllers writable
DefaultDependencies=no
Before=sysinit.target

[Service]
Type=oneshot
ExecStart=/bin/sh -c 'for d in /sys/fs/cgroup/*/; do if mountpoint -q "$d"; then mount -o remount,bind,rw "$d"; fi; done'

[Install]
WantedBy=sysinit.target
"""


@dataclass(frozen=True)
class Recipe:
    """How to get one engine version: the Debian suite of the host, and the suite to take the engine from, if another.

    The packages of the engine of *next_suite* come along, as an apt source, so that hosts without a network can be upgraded.
    """

    suite: str
    packages: tuple[str, ...] = ()
    engine_suite: str = ""
    next_suite: str = ""


ENGINES = {
    "20.10": Recipe(suite="bookworm"),
    "26.1": Recipe(suite="trixie", packages=("docker-cli", "python3-apt"), next_suite="forky"),
    # systemd stays that of trixie: later ones do not run on cgroup v1
    "28.5": Recipe(suite="trixie", packages=("docker-cli",), engine_suite="forky"),
}

#: The newest Debian release that is older than Ubuntu 24.04.
KEYRING_SUITE = "bookworm"

#: The programs of Docker's static builds. Those beside a dockerd that is given by its path belong to it.
PROGRAMS = "containerd containerd-shim-runc-v2 ctr docker docker-init docker-proxy dockerd runc".split()

ENGINE_PACKAGES = "docker.io docker-cli containerd runc tini"
PIN = f"""\
Package: *
Pin: release n={{suite}}
Pin-Priority: 100

Package: {ENGINE_PACKAGES}
Pin: release n={{suite}}
Pin-Priority: 900
"""

#: Where a host has the packages of a newer engine, which is its only apt source: no mirror can be reached.
NEXT_PACKAGES = Path("/srv/packages")
#: Downloads them, and what else they need there, for the finished tree $1.
FETCH_NEXT_PACKAGES = f"""\
set -e; export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG"
echo "{{source}}" > "$1/etc/apt/sources.list.d/next.list"; cp {{pin}} "$1/etc/apt/preferences.d/next"
apt-get clean; apt-get update; apt-get --yes --download-only install {ENGINE_PACKAGES}
mkdir "$1{NEXT_PACKAGES}"; mv "$1"/var/cache/apt/archives/*.deb "$1{NEXT_PACKAGES}"
"""


def version(engine: str) -> str:
    """Return the key of ENGINES whose base tree *engine* runs on: itself, or the last one for the path of a dockerd.

    Raises LabError when it is neither.
    """
    engine = Kind.parse(engine).engine
    if engine in ENGINES:
        return engine
    if not engine.startswith("/") or not os.access(engine, os.X_OK):
        raise LabError(f"engine {engine}: give one of {', '.join(ENGINES)}, or the absolute path of a dockerd")
    return list(ENGINES)[-1]


def programs(tree: Path, engine: str) -> dict[Path, Path]:
    """Return which programs of this machine take the place of which ones in a host on *tree*, to run *engine*."""
    if engine in ENGINES:
        return {}
    found = [path for path in Path(engine).parent.iterdir() if path.name in PROGRAMS]
    return {
        path: Path("/usr/sbin" if (tree / "usr/sbin" / path.name).exists() else "/usr/bin", path.name) for path in found
    }


def path(home: Path, engine: str) -> Path:
    """Return where the base tree for *engine* is or will be below *home*. Raises LabError."""
    engine = version(engine)
    return home / "images" / f"{engine}-{_recipe_digest(engine)}"


def build(home: Path, engine: str) -> Path:
    """Return the base tree for *engine* below *home*, built first when it is not there.

    Building takes about half a minute and needs a Debian mirror. Two builders wait for each other;
    an interrupted build leaves nothing that would be taken for an image. Raises LabError.
    """
    engine = version(engine)
    return build_once(path(home, engine), ENGINES[engine])


def build_once(
    tree: Path, recipe: Recipe, common: Sequence[str] = PACKAGES, finish: Callable[[Path], None] | None = None
) -> Path:
    """Build *tree*, which is called NAME-DIGEST, unless it is there. *finish* may change it before it gets that name."""
    if tree.is_dir():
        return tree
    name = tree.name.rpartition("-")[0]
    tree.parent.mkdir(parents=True, exist_ok=True)
    with _exclusive(tree.parent / f"{name}.lock"):
        if not tree.is_dir():
            _remove_unused(tree.parent, name)
            print(f"building the image {name} (once)", file=sys.stderr, flush=True)
            _build(recipe, tree, common, finish)
    return tree


def plain_tree(home: Path, name: str, suite: str, packages: tuple[str, ...]) -> Path:
    """Return a Debian tree with these packages and no engine, for use with chroot. It is built once. Raises LabError."""
    digest = hashlib.sha256(repr((suite, packages)).encode()).hexdigest()[:8]
    return build_once(home / "images" / f"{name}-{digest}", Recipe(suite, packages), common=())


def unpacked_tree(home: Path, suite: str, package: str, architecture: str) -> Path:
    """Return the files of a Debian package and its dependencies, for any architecture. Raises LabError."""
    tree = home / "images" / f"{architecture}-{suite}-{package}"
    with _exclusive(tree.parent / f"{architecture}.lock"):
        if tree.is_dir():
            return tree
        with tempfile.TemporaryDirectory(prefix=f"{tree.name}.", suffix=".unfinished", dir=tree.parent) as work:
            root = Path(work, "root")
            keyring = Path(work, "key.asc")
            source = _trusted_mirror(keyring).line(suite, keyring)
            options = ["--variant=extract", "--skip=check/qemu", f"--architectures={architecture}"]
            _mmdebstrap([*options, f"--include={package}", suite, str(root), source])
            return root.rename(tree)


def newer_package(home: Path, package: str) -> Path:
    """Return the files of a package of the next Debian release, and of its dependencies. Raises LabError."""
    return unpacked_tree(home, ENGINES[DEFAULT_ENGINE].next_suite, package, native_architecture())


def native_architecture() -> str:
    """Return Debian's name for the architecture of this machine."""
    return execute(["dpkg", "--print-architecture"]).stdout.strip()


def remove_unfinished(home: Path) -> None:
    """Remove what interrupted builds left below *home*; builds that are going on are not touched."""
    for unfinished in (home / "images").glob("*.unfinished"):
        with (home / "images" / f"{unfinished.name.split('-')[0]}.lock").open("w") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                continue
            mounts.remove_tree(unfinished)


def busybox_layer(tree: Path) -> bytes:
    """Return a tar archive of a static busybox with all its applets, to be imported as the image busybox:latest."""
    program = tree / "usr/bin/busybox" if (tree / "usr/bin/busybox").exists() else tree / "bin/busybox"
    applets = execute([str(program), "--list"]).stdout.split()
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for directory in ("bin", "etc", "proc", "root", "sys", "tmp"):
            member = tarfile.TarInfo(directory)
            member.type, member.mode = tarfile.DIRTYPE, 0o1777 if directory == "tmp" else 0o755
            archive.addfile(member)
        member = tarfile.TarInfo("bin/busybox")
        member.mode, member.size = 0o755, program.stat().st_size
        with program.open("rb") as content:
            archive.addfile(member, content)
        for applet in sorted(set(applets) - {"busybox"}):
            member = tarfile.TarInfo(f"bin/{applet}")
            member.type, member.linkname = tarfile.SYMTYPE, "busybox"
            archive.addfile(member)
    return buffer.getvalue()


def _recipe_digest(engine: str) -> str:
    """Return a short digest of everything that goes into an image, so that a changed recipe builds a new one."""
    parts = repr((ENGINES[engine], PACKAGES, MASKED_UNITS, WRITABLE_CGROUPS_UNIT, PIN, FETCH_NEXT_PACKAGES))
    return hashlib.sha256(parts.encode()).hexdigest()[:8]


@contextmanager
def _exclusive(file: Path) -> Iterator[None]:
    with file.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _remove_unused(images: Path, engine: str) -> None:
    """Remove earlier trees of *engine* and what interrupted builds left, except trees that a host is running on."""
    used = mounts.overlay_lower_directories()
    for tree in images.glob(f"{engine}-*"):
        if tree.is_dir() and str(tree) not in used:
            mounts.remove_tree(tree)


def _build(recipe: Recipe, tree: Path, common: Sequence[str], finish: Callable[[Path], None] | None) -> None:
    work = Path(tempfile.mkdtemp(prefix=f"{tree.name}.", suffix=".unfinished", dir=tree.parent))
    try:
        root, keyring, pin = work / "root", work / "key.asc", work / "pin"
        mirror = _trusted_mirror(keyring)
        argv = [
            "--variant=minbase",
            f"--include={','.join((*common, *recipe.packages))}",
            "--dpkgopt=force-unsafe-io",
            *(f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("doc", "info", "locale", "man")),
        ]
        suites = [recipe.suite]
        pin.write_text(PIN.format(suite=recipe.engine_suite or recipe.next_suite))
        if recipe.engine_suite:
            suites.append(recipe.engine_suite)
            argv.append(
                f'--setup-hook=mkdir -p "$1/etc/apt/preferences.d" && cp {pin} "$1/etc/apt/preferences.d/engine"'
            )
        if recipe.next_suite:
            fetch = FETCH_NEXT_PACKAGES.format(source=mirror.line(recipe.next_suite, keyring), pin=pin)
            argv.append(f"--customize-hook={fetch}")
        argv += [recipe.suite, str(root), *(mirror.line(suite, keyring) for suite in suites)]
        _mmdebstrap(argv)
        _adapt(root)
        root.chmod(0o755)
        if finish:
            finish(root)
        root.rename(tree)
    finally:
        mounts.remove_tree(work)


def _trusted_mirror(keyring: Path) -> sources.Source:
    """Return the Debian mirror, and write the keys that verify it to *keyring* and beside it."""
    mirror = sources.debian_mirror()
    keyring.write_text(mirror.inline_key())
    return mirror if sources.is_debian() else _with_current_keyring(mirror, keyring.with_name("keys"), keyring)


def _with_current_keyring(mirror: sources.Source, directory: Path, inline_key: Path) -> sources.Source:
    """Unpack Debian's current keyring into *directory*, and return the mirror signed by it.

    Ubuntu's copy dates from its release, and lacks the keys of later suites. It does verify KEYRING_SUITE, whose updates
    have them.
    """
    source = mirror.line(KEYRING_SUITE, inline_key)
    _mmdebstrap(["--variant=extract", "--include=debian-archive-keyring", KEYRING_SUITE, str(directory), source])
    return replace(mirror, signed_by=f"{directory}{sources.KEYRING}")


def _mmdebstrap(arguments: Sequence[str]) -> None:
    argv = [
        # the build and its mounts end with this process, whatever ends it
        *("setpriv", "--pdeathsig=KILL", "unshare", "--mount", "--pid", "--fork", "--kill-child"),
        "--propagation=slave",  # see mounts.share()
        *("mmdebstrap", "--mode=root", "--format=directory", "--skip=check/empty"),
        '--aptopt=Acquire::Languages "none"',
        *(f"--aptopt={line}" for line in sources.download_options()),
        *arguments,
    ]
    execute(argv, timeout=900, env={**os.environ, "LC_ALL": "C.UTF-8", "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"})


def _adapt(root: Path) -> None:
    """Make a plain Debian tree a host of the lab."""
    etc = root / "etc"
    (etc / "machine-id").write_text("")  # every host makes its own at its first boot
    (etc / "hostname").unlink(missing_ok=True)  # the name comes from systemd-nspawn
    # With a name server that does not answer every task start would hang for 30 s.
    (etc / "resolv.conf").unlink(missing_ok=True)
    (etc / "resolv.conf").write_text("")
    _set_apt_source(root)
    units = etc / "systemd/system"
    (units / "writable-cgroups.service").write_text(WRITABLE_CGROUPS_UNIT)
    wanted = units / "sysinit.target.wants"
    wanted.mkdir(exist_ok=True)
    (wanted / "writable-cgroups.service").symlink_to("../writable-cgroups.service")
    for unit in MASKED_UNITS:
        (units / unit).unlink(missing_ok=True)
        (units / unit).symlink_to("/dev/null")


def _set_apt_source(root: Path) -> None:
    """Let the host have the packages of a newer engine as its only apt source, or none."""
    apt, packages = root / "etc/apt", root / NEXT_PACKAGES.relative_to("/")
    for leftover in [*apt.glob("sources.list.d/*"), *apt.glob("preferences.d/*")]:
        leftover.unlink()
    (apt / "sources.list").write_text(f"deb [trusted=yes] file:{NEXT_PACKAGES} ./\n" if packages.exists() else "")
    write_apt_index(packages)


def write_apt_index(packages: Path) -> None:
    """Turn a directory of Debian packages into an apt source."""
    index = [
        f"{execute(['dpkg-deb', '--field', str(package)]).stdout.strip()}\nFilename: ./{package.name}\n"
        f"Size: {package.stat().st_size}\nSHA256: {hashlib.sha256(package.read_bytes()).hexdigest()}\n"
        for package in sorted(packages.glob("*.deb"))
    ]
    if index:
        (packages / "Packages").write_text("\n".join(index))
