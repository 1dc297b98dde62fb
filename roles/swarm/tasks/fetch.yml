---
# Brings swarm_archive to this host, decrypted. It is then in __swarm_archive_here.path, until forget.yml removes it.
# take.yml lists the variables that a role may set. __swarm_fetched_by names a host that has run that file already.
- name: Fetch the archive
  ansible.builtin.include_tasks: take.yml
  when: not __swarm_fetched_by | default('')

- name: Use the archive that is on the controller already
  ansible.builtin.set_fact:
    __swarm_archive_taken: "{{ hostvars[__swarm_fetched_by].__swarm_archive_taken | combine({'remote_src': false}) }}"
  when: __swarm_fetched_by | default('') | length > 0

- name: Transfer the archive to this host
  quorate.swarm.swarm_archive_copy:
    archive: "{{ __swarm_archive_taken.path }}"
    remote_src: "{{ __swarm_archive_taken.remote_src }}"
    age_identity: "{{ lookup('quorate.swarm.setting', 'swarm_archive_age_identity') }}"
  register: __swarm_archive_here
  check_mode: false

- name: Record the source of the archive for error messages
  ansible.builtin.set_fact:
    __swarm_archive_sources: >-
      {{ __swarm_archive_sources | default({}) | combine({__swarm_archive_here.path: __swarm_archive_taken.source}) }}
  when: __swarm_archive_here.path != __swarm_archive_taken.source | default(__swarm_archive_here.path)
