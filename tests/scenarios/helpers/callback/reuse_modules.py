# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Saves CPU time in a long series of runs: modules are packed and compiled once, and kept in $QUORATE_MODULE_CACHE.

Neither they nor the controller collect garbage. It does nothing without that variable, or in a project that has its own collections.
The collection must not change while the cache exists.
"""

from __future__ import annotations

import gc
import hashlib
import importlib
import os
import zipfile
from contextlib import suppress
from pathlib import Path

from ansible import constants
from ansible.plugins.callback import CallbackBase

OPERATIONS = "ansible_collections.quorate.swarm.plugins.plugin_utils.operations"
#: Added to the first import of every module. Each host keeps its own bytecode, because its Python may be another version.
PROLOGUE = b"""
import gc, hashlib, marshal, os, sys, zipimport
gc.disable()

def _compile_once(path, source, compile_source=zipimport._compile_source):
    key = hashlib.sha256(sys.version.encode() + path.rpartition(".zip/")[2].encode() + source).hexdigest()
    cached = "/dev/shm/bytecode-%d/%s" % (os.geteuid(), key)
    try:
        with open(cached, "rb") as file:
            return marshal.loads(file.read())
    except OSError:
        code = compile_source(path, source)
    try:
        os.makedirs(os.path.dirname(cached), 0o700, exist_ok=True)
        with open("%s.%d" % (cached, os.getpid()), "wb") as file:
            marshal.dump(code, file)
        os.rename(file.name, cached)
    except OSError:
        pass
    return code

if "SSH_CONNECTION" in os.environ or os.environ.get("SUDO_USER") == "labuser":  # not on the controller
    zipimport._compile_source = _compile_once
"""


class ZipWithPrologue(zipfile.ZipFile):
    def writestr(self, member, data, *args, **options):
        if getattr(member, "filename", member) == "ansible/__init__.py":
            data += PROLOGUE
        super().writestr(member, data, *args, **options)


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "reuse_modules"

    def v2_playbook_on_start(self, playbook):
        if not os.environ.keys() >= {"QUORATE_MODULE_CACHE", "ANSIBLE_COLLECTIONS_PATH"}:
            return
        gc.disable()
        constants.DEFAULT_INTERNAL_POLL_INTERVAL = 0.01  # the default costs each waiting run 3 % of a core
        collection = hashlib.sha256(os.environ["ANSIBLE_COLLECTIONS_PATH"].encode()).hexdigest()[:16]
        cache = Path(os.environ["QUORATE_MODULE_CACHE"], collection)
        cache.mkdir(parents=True, exist_ok=True)
        Path(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache").symlink_to(cache)
        zipfile.ZipFile = ZipWithPrologue
        with suppress(ModuleNotFoundError):  # otherwise every forked task imports the planner again
            importlib.import_module(f"{OPERATIONS}.{Path(playbook._file_name).stem}.planner")
        gc.freeze()
