---
# The manager that speaks for a swarm does this. When it fails, it is out of the play, and its swarm is left alone.
- name: "Check that there is a quorum, and that it is still missing: {{ __health_lost.name }}"
  quorate.swarm.swarm_info: &quorum
    gather: []
  register: __health_now
  failed_when: __health_now.state != 'manager'

- name: "Bring it back or replace it: {{ __health_lost.name }}"
  when: >-
    __health_lost.node_id not in __health_now.managers | selectattr('reachability', 'eq', 'reachable')
    | map(attribute='id')
  block:
    - name: Keep its tasks with local data on it
      quorate.swarm.swarm_hold:
        node: "{{ __health_lost.node_id }}"
        shared_volumes: "{{ __health_lost.shared_volumes }}"
      when: __health_lost.holds

    - name: Restart its engine
      quorate.swarm.swarm_engine:
        state: restarted
        dead_man_timeout: 0 # it does no good as it is, and a host without systemd has no other way
      delegate_to: "{{ __health_lost.host or inventory_hostname }}"
      when: health_remedy == 'restart'

    - name: Check that its engine will start again, and record its standalone containers
      quorate.swarm.swarm_engine:
        state: prepared
      delegate_to: "{{ __health_lost.host or inventory_hostname }}"
      when:
        - health_remedy == 'reboot'
        - __health_lost.answers # a frozen host cannot be asked

    - name: Reboot its host
      ansible.builtin.reboot:
        reboot_timeout: "{{ __health_lost.seconds }}"
      delegate_to: "{{ __health_lost.host or inventory_hostname }}"
      when:
        - health_remedy == 'reboot'
        - __health_lost.reboot_command | length == 0

    - name: Switch its host off and on
      ansible.builtin.command:
        cmd: "{{ __health_lost.reboot_command }}"
      changed_when: true
      delegate_to: localhost
      vars:
        ansible_become: false
      when:
        - health_remedy == 'reboot'
        - __health_lost.reboot_command | length > 0

    - name: Promote a worker in its place
      quorate.swarm.swarm_node:
        node: "{{ __health_lost.replacement }}"
        role: manager
      when: health_remedy == 'replace'

    - name: Demote it, and remove it
      quorate.swarm.swarm_node:
        node: "{{ __health_lost.node_id }}"
        state: absent
        shared_volumes: "{{ __health_lost.shared_volumes }}"
      when: health_remedy == 'replace'

    - name: Wait until it is reachable again
      quorate.swarm.swarm_info: *quorum
      register: __health_now
      until: >-
        __health_lost.node_id in __health_now.managers | default([], true)
        | selectattr('reachability', 'eq', 'reachable') | map(attribute='id')
      retries: "{{ __health_lost.seconds // 5 }}"
      delay: 5
      when: health_remedy != 'replace'

- name: "Get the node ready, and start its standalone containers: {{ __health_lost.name }}"
  quorate.swarm.swarm_engine:
    state: ready
  delegate_to: "{{ __health_lost.host or inventory_hostname }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the hold must be released, and the next verdict reports what is left
  when: health_remedy != 'replace'

- name: "Wait for its tasks, and release them: {{ __health_lost.name }}"
  quorate.swarm.swarm_hold:
    node: "{{ __health_lost.node_id }}"
    state: absent
  when: __health_lost.holds
