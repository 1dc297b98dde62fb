---
- name: Warn that this role is deprecated
  ansible.builtin.debug:
    msg: >-
      {{ lookup('quorate.swarm.deprecated', 'The role quorate.swarm.membership', use='quorate.swarm.swarm_member') }}

- name: Wait while another operation keeps the engine stopped # noqa command-instead-of-module
  ansible.builtin.command:
    argv: [systemctl, is-active, quorate-swarm-dead-man.timer, quorate-swarm-dead-man.service]
  register: __membership_switch
  delegate_to: "{{ membership_host }}"
  until: __membership_switch.rc | default(1) != 0
  retries: "{{ [1, (membership_wait_timeout | int) // 5] | max }}"
  delay: 5
  timeout: 30 # an open connection to a frozen host hangs
  check_mode: false
  changed_when: false
  failed_when: false
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that does not answer is skipped

- name: Fail if that operation has not ended
  ansible.builtin.fail:
    msg: >-
      Do not start the engine of {{ membership_host }}: a backup, restore or recovery still has its dead man's switch
      armed there after {{ membership_wait_timeout }} s. Run again when it has ended.
  when: __membership_switch.rc | default(1) == 0
