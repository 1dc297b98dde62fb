---
# Runs on the manager that acts for the swarm. A failure takes it out of the play, which ends the repairs in its swarm.
- name: "Check the quorum before repairing {{ __health_lost.name }}"
  quorate.swarm.swarm_info: &quorum
    gather: []
  register: __health_now
  failed_when: __health_now.state != 'manager'

- name: Check which managers are still unreachable
  quorate.swarm.swarm_plan:
    operation: health
    phase: delegated_recheck
  register: __health_recheck

- name: "Repair or replace {{ __health_lost.name }}"
  when: __health_lost.node_id in __health_recheck.pending
  block:
    - name: Check that the quorum survives the restart
      quorate.swarm.swarm_quorum:
        stopping: "{{ __health_lost.node_id }}"
      when: __health_lost.guards_quorum

    - name: Hold tasks with local data on the node
      quorate.swarm.swarm_hold:
        node: "{{ __health_lost.node_id }}"
        shared_volumes: "{{ __health_lost.shared_volumes }}"
      when: __health_lost.holds

    - name: Restart the engine
      quorate.swarm.swarm_engine:
        state: restarted
        # An unreachable manager is already out of service, and a host without systemd has no timer.
        dead_man_timeout: "{{ omit if __health_lost.is_requested else 0 }}"
      delegate_to: "{{ __health_lost.host }}"
      when: __health_lost.restarts

    - name: Check that the engine can start again, and record the standalone containers
      quorate.swarm.swarm_engine:
        state: prepared
      delegate_to: "{{ __health_lost.host }}"
      when: __health_lost.prepares

    - name: Reboot the host
      ansible.builtin.reboot:
        reboot_timeout: "{{ __health_lost.seconds }}"
      delegate_to: "{{ __health_lost.host }}"
      when: __health_lost.reboots

    - name: Power-cycle the host
      ansible.builtin.command:
        cmd: "{{ __health_lost.reboot_command }}"
      changed_when: true
      delegate_to: localhost
      vars:
        ansible_become: false
      when: __health_lost.power_cycles

    - name: Unlock the manager
      when: __health_lost.unlocks | length > 0
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- without a key, the user can unlock it during the wait below
      block:
        - name: Wait for the host
          ansible.builtin.wait_for_connection:
            timeout: "{{ __health_lost.seconds }}"
          delegate_to: "{{ __health_lost.host }}"
          when: __health_lost.power_cycles

        - name: Wait for the engine
          quorate.swarm.swarm_engine:
            state: started
          delegate_to: "{{ __health_lost.host }}"
          when: not __health_lost.restarts

        - name: Submit the unlock key
          quorate.swarm.swarm_unlock:
            escrow_cluster_id: "{{ __health_lost.unlocks }}"
          delegate_to: "{{ __health_lost.host }}"

    - name: Check that the replacement can be promoted
      quorate.swarm.swarm_node:
        node: "{{ __health_lost.replacement }}"
        role: manager
      check_mode: true
      changed_when: false
      when: __health_lost.replaces

    - name: Demote and remove the unreachable manager
      quorate.swarm.swarm_node:
        node: "{{ __health_lost.node_id }}"
        state: absent
        shared_volumes: "{{ __health_lost.shared_volumes }}"
      when: __health_lost.replaces

    - name: Wait until the manager is reachable again
      quorate.swarm.swarm_info: *quorum
      register: __health_now
      until: >-
        __health_lost.node_id in __health_now.managers | default([], true)
        | selectattr('reachability', 'eq', 'reachable') | map(attribute='id')
      retries: "{{ __health_lost.retries }}"
      delay: "{{ __health_lost.delay }}"
      when: __health_lost.awaits_manager

- name: "Wait for the node, and start the standalone containers on {{ __health_lost.name }}"
  quorate.swarm.swarm_engine:
    state: ready
  delegate_to: "{{ __health_lost.host }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the hold must be released, and the next check reports what is left
  when: not __health_lost.replaces

- name: "Wait for the held tasks and release them on {{ __health_lost.name }}"
  quorate.swarm.swarm_hold:
    node: "{{ __health_lost.node_id }}"
    state: absent
  when: __health_lost.holds
