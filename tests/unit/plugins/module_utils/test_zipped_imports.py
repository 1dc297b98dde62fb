# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Code is imported from a zip file, as on a managed node."""

from __future__ import annotations

import json
import subprocess
import sys
import zipfile

from ansible_collections.quorate.swarm.plugins.module_utils import quick_start

SCRIPT = """
import json, sys
sys.path.insert(0, sys.argv[1])
import sent.quick_start
compiled = []
sys.addaudithook(lambda event, arguments: compiled.append(arguments[1]) if event == "compile" else None)
import sent.beside, sent.inner.below, colorsys
own = [name for name in compiled if name.startswith(sys.argv[1])]
print(json.dumps([own, [sent.beside.__file__, sent.inner.__file__, sent.inner.below.__file__], sent.inner.below.VALUE]))
"""


def test_each_file_is_compiled_once_and_knows_its_name(tmp_path):
    payload = tmp_path / "payload.zip"
    files = {"beside.py": "VALUE = 7", "inner/__init__.py": "", "inner/below.py": "from ..beside import VALUE"}
    with zipfile.ZipFile(payload, "w") as archive:
        archive.write(quick_start.__file__, "sent/quick_start.py")
        for name, source in {"__init__.py": "", **files}.items():
            archive.writestr(f"sent/{name}", source)
    compiled, names, value = json.loads(subprocess.check_output([sys.executable, "-c", SCRIPT, payload]))
    assert compiled == names == [f"{payload}/sent/{name}" for name in files]
    assert value == 7
