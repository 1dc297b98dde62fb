---
- name: Recreate an archive's objects in another swarm (quorate.swarm.replay)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'replay', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.replay
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
