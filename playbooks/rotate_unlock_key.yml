---
- name: Rotate the unlock key of every swarm (quorate.swarm.rotate_unlock_key)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'rotate_unlock_key') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.rotate_unlock_key
