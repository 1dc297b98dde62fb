# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make a module import its code faster: without garbage collection, and compiling each file once. Importing this file does it.

It acts only in the zip file in which Ansible sends a module, and so neither on the controller nor in tests.
"""

from __future__ import annotations

import atexit
import gc
import os
import sys
import typing as t
import zipimport

_LOADER: t.Any = sys.modules[__name__].__loader__
_IS_ZIPPED = isinstance(_LOADER, zipimport.zipimporter)


def resume_garbage_collection() -> None:
    """Collect garbage again, but not among what was imported, and not at the exit."""
    if _IS_ZIPPED:
        gc.freeze()
        gc.enable()
        atexit.register(gc.freeze)


class _Importer(zipimport.zipimporter):
    """Imports from Ansible's zip file, which has only sources. Older Pythons compile each twice, once to tell its name."""

    def get_filename(self, fullname: str) -> str:
        name = fullname.rpartition(".")[2]
        file = os.path.join(name, "__init__.py") if self.is_package(fullname) else f"{name}.py"
        return os.path.join(self.archive, self.prefix, file)


def _importer_for(path: str) -> _Importer:
    if not path.startswith(_LOADER.archive + os.sep):
        raise ImportError(f"{path} is not in the module's zip file")
    return _Importer(path)


if _IS_ZIPPED:
    gc.disable()
    sys.path_hooks.insert(0, _importer_for)
    sys.path_importer_cache.pop(os.path.dirname(__file__), None)
