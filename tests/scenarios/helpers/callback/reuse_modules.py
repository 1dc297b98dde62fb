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
import importlib.util
import marshal
import os
import zipfile
from contextlib import suppress
from pathlib import Path

from ansible import constants
from ansible.plugins.callback import CallbackBase

PLANS = "ansible_collections.quorate.swarm.plugins.plugin_utils.plans"
#: Header of bytecode that is not compared with its source (PEP 552). Another Python version ignores such a file.
UNCHECKED = importlib.util.MAGIC_NUMBER + (1).to_bytes(4, "little") + bytes(8)


class ZipWithBytecode(zipfile.ZipFile):
    def writestr(self, member, data, *args, **options):
        name = getattr(member, "filename", member)
        if name == "ansible/__init__.py":  # the first import of every module
            data += b"\nimport gc\ngc.disable()\n"
        super().writestr(member, data, *args, **options)
        if name.endswith(".py") and "/module_utils/" in name:
            super().writestr(f"{name}c", UNCHECKED + marshal.dumps(compile(data, name, "exec", dont_inherit=True)))


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "reuse_modules"

    def v2_playbook_on_start(self, playbook):
        if not os.environ.keys() >= {"QUORATE_MODULE_CACHE", "ANSIBLE_COLLECTIONS_PATH"}:
            return
        gc.disable()
        collection = hashlib.sha256(os.environ["ANSIBLE_COLLECTIONS_PATH"].encode()).hexdigest()[:16]
        cache = Path(os.environ["QUORATE_MODULE_CACHE"], collection)
        cache.mkdir(parents=True, exist_ok=True)
        Path(constants.DEFAULT_LOCAL_TMP, "ansiballz_cache").symlink_to(cache)
        zipfile.ZipFile = ZipWithBytecode
        with suppress(ModuleNotFoundError):  # otherwise every forked task imports the planner again
            importlib.import_module(f"{PLANS}.{Path(playbook._file_name).stem}")
        gc.freeze()
