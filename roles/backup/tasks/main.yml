---
- name: Run the steps, and report their outcome
  block:
    - name: Check the play and the options
      ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

    - name: Run the steps
      ansible.builtin.import_tasks: steps.yml

    - name: Record the end of the steps for the heartbeat
      ansible.builtin.set_fact:
        __swarm_heartbeat_state: finished
      when: lookup('quorate.swarm.heartbeat_wanted')
      run_once: "{{ not lookup('quorate.swarm.heartbeat_wanted') }}" # one host skips this for all
  always:
    - name: Report to swarm_heartbeat_url
      ansible.builtin.include_tasks: ../../swarm/tasks/send_heartbeat.yml
      when: lookup('quorate.swarm.heartbeat_wanted')
      run_once: "{{ not lookup('quorate.swarm.heartbeat_wanted') }}"
