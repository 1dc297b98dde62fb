---
# The role schedule runs this in place of the scheduled playbook, with the same arguments. It changes nothing.
- name: Check the logins and settings of a schedule
  hosts: >-
    {{ lookup('quorate.swarm.play_hosts', __preflight.role, workers=__preflight.workers,
              named_by=__preflight.named_by, default=__preflight.default)
       if __preflight.role | default('') else 'all:localhost' }}
  gather_facts: false
  strategy: ansible.builtin.linear
  tags: [always]
  tasks:
    - name: Log in, and become root
      ansible.builtin.ping:
      become: true
      vars:
        ansible_control_path: none # a connection that is still open would not be there for the schedule
      register: __preflight_login
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the next task reports it
      when: __preflight.role | length > 0

    - name: Check the settings
      quorate.swarm.swarm_preflight:
        role: "{{ __preflight.role }}"
        compared: "{{ __preflight.compared }}"
        login: "{{ __preflight_login }}"
