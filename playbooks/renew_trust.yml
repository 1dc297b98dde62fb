---
- name: Renew the root CA, the join tokens and the unlock key of every swarm (quorate.swarm.renew_trust)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'renew_trust', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.renew_trust
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
