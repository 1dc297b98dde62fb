---
# Brings swarm_archive to this host, decrypted, from the host swarm_archive_on; localhost is the controller. A path is a
# path there; "latest" or a file name is in swarm_archive_restic, or else in swarm_backup_directory. It is then in
# swarm_archive_here.path, until forget.yml removes it. A role may set
#   swarm_fetched       another archive than swarm_archive
#   swarm_fetched_from  another default for swarm_archive_on
- name: Take the archive from where it is
  quorate.swarm.swarm_archive_fetch:
    archive: "{{ swarm_fetched | default(swarm_archive) }}"
    to: "{{ inventory_hostname }}"
  delegate_to: "{{ swarm_archive_on | default(swarm_fetched_from | default('localhost')) or inventory_hostname }}"
  register: __swarm_archive_taken
  check_mode: false

- name: Bring it to this host
  quorate.swarm.swarm_archive_copy:
    archive: "{{ __swarm_archive_taken.path }}"
    remote_src: "{{ __swarm_archive_taken.remote_src }}"
    age_identity: "{{ swarm_archive_age_identity }}"
  register: swarm_archive_here
  check_mode: false
