---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Gather the state of every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, start, applications, overlay]
    await_nodes: []
  register: __renew_trust_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the plan refuses to start without every host

- name: Check that the unlock key can be rotated, and stored in the escrow
  quorate.swarm.swarm_unlock_key:
    rotate: true
    escrow_cluster_id: "{{ __renew_trust_info.cluster.id }}"
  check_mode: true
  changed_when: false
  register: __renew_trust_tried
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the plan refuses if the key is to be rotated
  when:
    - __renew_trust_info.cluster.autolock | default(false)
    - __renew_trust_info.node.is_leader | default(false, true)

- name: Check that every node is available, and plan the renewal
  quorate.swarm.swarm_plan:
    operation: renew_trust
  register: __renew_trust_plan
  run_once: true

- name: Renew the keys and certificates
  when: not ansible_check_mode
  block:
    - name: Replace the raft keys
      ansible.builtin.include_tasks: raft_keys.yml
      when: __renew_trust_plan.managers | length > 0

    - name: Rotate the unlock keys
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: rotate
      vars:
        __rotate_unlock_key_only_fixed: "{{ __renew_trust_plan.unlock_keys }}"
      when: __renew_trust_plan.unlock_keys | length > 0

    - name: Rotate the root CA and the join tokens
      quorate.swarm.swarm_ca:
        older_than: >-
          {{ 0 if inventory_hostname in __renew_trust_plan.interrupted
             else lookup('quorate.swarm.setting', 'renew_trust_older_than') }}
      register: __renew_trust_made
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- reported with the other swarms
      when: inventory_hostname in __renew_trust_plan.steps

    - name: Read the certificate of every node
      quorate.swarm.swarm_info:
        gather: [nodes, identity]
        await_nodes: []
      register: __renew_trust_now
      until: >-
        (__renew_trust_now.state_directory | default({}, true)).root_ca_sha256 | default('')
        != __renew_trust_plan.former[inventory_hostname] | default('none')
      retries: 5
      delay: 2
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise

    - name: Verify that every node has a certificate from the new root CA
      quorate.swarm.swarm_plan:
        operation: renew_trust
        phase: prove
      run_once: true

    - name: List the archives
      quorate.swarm.swarm_backup_info:
        level: manifest
      register: __renew_trust_listed
      failed_when: false # a manager without archives has none
      when: __renew_trust_now.state == 'manager'

    - name: Select the copy destinations to list
      quorate.swarm.swarm_plan:
        operation: renew_trust
        phase: places
      register: __renew_trust_places
      run_once: true

    - name: List the copies
      quorate.swarm.swarm_archive_fetch:
        place: "{{ __renew_trust_destination.place }}"
      loop: "{{ __renew_trust_places.steps[inventory_hostname] | default([]) }}"
      loop_control:
        loop_var: __renew_trust_destination
        label: "{{ __renew_trust_destination.target }}"
      delegate_to: "{{ __renew_trust_destination.host | default('') or inventory_hostname }}"
      register: __renew_trust_copies
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the next task reports it

    - name: Report the archives that contain the old keys
      quorate.swarm.swarm_plan:
        operation: renew_trust
        phase: archives
      register: __renew_trust_archives
      run_once: true

    - name: Back up every swarm with its new keys
      ansible.builtin.include_role:
        name: quorate.swarm.backup
        rolespec_validate: false
      vars:
        __swarm_only_hosts: "{{ __renew_trust_archives.backup }}"
      when: __renew_trust_archives.backup | length > 0

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: renew_trust
    __swarm_is_confirmed: "{{ __renew_trust_plan.is_confirmed }}"
    __swarm_first_info: __renew_trust_info
