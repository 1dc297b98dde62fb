---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Read by ansible-test: the Pythons that the code for managed nodes has to work on.
modules:
  python_requires: ">=3.9"
