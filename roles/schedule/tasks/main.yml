---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Schedule the backup and the verification of this run's inventory
  ansible.builtin.include_tasks: project.yml
  when: not lookup('quorate.swarm.setting', 'schedule_inventory')

- name: Schedule one playbook
  ansible.builtin.include_tasks: job.yml
  when: lookup('quorate.swarm.setting', 'schedule_inventory') | length > 0
