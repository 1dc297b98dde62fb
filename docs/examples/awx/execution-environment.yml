---
# ansible-builder build -f execution-environment.yml
version: 3
images:
  base_image:
    name: quay.io/centos/centos:stream9
dependencies:
  ansible_core:
    package_pip: ansible-core>=2.16
  ansible_runner:
    package_pip: ansible-runner
  galaxy:
    collections:
      - source: ./quorate.swarm
        type: dir
  system:
    - age # decrypts encrypted archives
    - rclone # serves a mounted or secondary repository to the nodes
    - restic # data backups
  python_interpreter:
    package_system: python3.11
    python_path: /usr/bin/python3.11
additional_build_files:
  - src: collections/ansible_collections/quorate/swarm
    dest: quorate.swarm
additional_build_steps:
  append_base:
    - RUN dnf install -y epel-release # has age, rclone and restic
  append_final:
    - ENV RESTIC_CACHE_DIR=/var/tmp/restic-cache # mount a volume there; see README.md
