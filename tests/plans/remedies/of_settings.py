# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies for mistakes in settings and in the choice of hosts. They need Ansible's own parsers."""

from __future__ import annotations

from remedies.listing import no_remedy, tested_by

SETTINGS = "plugin_utils/framework/settings"
UNIT = "tests/unit/plugins/plugin_utils/framework/settings"

tested_by(
    f"{UNIT}/test_play_hosts.py::test_the_printed_option_finds_the_hosts",
    f"{SETTINGS}/play_hosts.py",
    "=GROUP",
    "=HOST",
)
tested_by(
    f"{UNIT}/test_spelling.py::test_an_extra_variable_is_an_error_unless_it_is_intended",
    f"{SETTINGS}/spelling.py",
    "If it is your own",
)
tested_by(
    f"{UNIT}/test_spelling.py::test_the_printed_option_is_accepted",
    f"{SETTINGS}/spelling.py",
    "Combine them",
    "Quote the value",
)
tested_by(
    "tests/playbooks/test_own_settings.py::test_a_wrappers_default_ranks_between_ours_and_every_other_source",
    f"{SETTINGS}/hidden_values.py",
    "If the variable is your own",
)
tested_by(
    f"{UNIT}/test_persistence.py::test_an_escrow_program_is_accepted_in_a_job",
    f"{SETTINGS}/persistence.py",
    "Use swarm_escrow_program instead",
)
no_remedy("a list of names", f"{SETTINGS}/module_options.py", " bring_back ")
no_remedy("a list of names", f"{SETTINGS}/resolver.py", "swarm_archive_restic swarm_backup_former_passwords")
no_remedy("what was attempted", f"{SETTINGS}/resolver.py", "use swarm_archive_restic")
no_remedy("a list of names", f"{SETTINGS}/specs.py", "ansible_host health_reboot_command")
no_remedy(
    "a list of names",
    f"{SETTINGS}/swarm_settings.py",
    "backup_data_give_up swarm_data_exclude",
    "swarm_data_images swarm_data_select",
    "backup_keep backup_settle_timeout",
    "swarm_backup_directory swarm_engine_service",
)
no_remedy("a part of the commands that restore", "plugin_utils/framework/messages/commands.py", "swarm_data_use_copy")
no_remedy("a part of the list of replacements", f"{SETTINGS}/removed_names.py", "its 'host' in swarm_archive_on")
tested_by(
    "tests/playbooks/test_removed_variables.py::test_these_neither_stop_nor_change_a_backup",
    f"{SETTINGS}/removed_names.py",
    "If a variable belongs to another role",
)
tested_by(
    "tests/playbooks/test_removed_variables.py::test_the_example_copies_the_keys_out_of_a_task_file",
    f"{SETTINGS}/removed_names.py",
    "after copying the keys",
)
tested_by(
    "tests/playbooks/test_first_mistakes.py::test_a_report_without_a_directory_is_refused",
    "plugin_utils/operations/report/planner.py",
    "report_directory is not set",
    "-e report_directory=DIRECTORY",
)
