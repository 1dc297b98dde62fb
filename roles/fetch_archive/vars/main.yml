---
__fetch_archive_restic: "{{ fetch_archive_restic if fetch_archive_on == 'restic' else {} }}"
__fetch_archive_host: >-
  {{ {'host': inventory_hostname, 'controller': 'localhost',
      'restic': fetch_archive_restic.host | default(inventory_hostname, true)}[fetch_archive_on]
     | default(fetch_archive_on) }}
