---
# ansible-builder build -f execution-environment.yml
version: 3
images:
  base_image:
    name: quay.io/fedora/fedora:45 # has Python 3.15
dependencies:
  ansible_core:
    package_pip: ansible-core>=2.22
  ansible_runner:
    package_pip: ansible-runner
  galaxy:
    collections:
      - source: ./quorate.swarm
        type: dir
  system:
    - age # decrypts archives for recipients
    - rclone # serves a mounted or secondary repository to the nodes
    - restic # data backups
  python_interpreter:
    package_system: python3.15
    python_path: /usr/bin/python3.15
additional_build_files:
  - src: collections/ansible_collections/quorate/swarm
    dest: quorate.swarm
additional_build_steps:
  append_final:
    - ENV RESTIC_CACHE_DIR=/var/tmp/restic-cache # mount a volume there; see README.md
