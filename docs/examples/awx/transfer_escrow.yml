---
# Exports the unlock keys from their credential to key_export_path on key_export_host, or with key_import reads them
# back. The file is encrypted with the job's vault password, and works as swarm_escrow_file. Neither side loses a key.
- name: Export or import the escrow
  hosts: localhost
  strategy: linear
  gather_facts: false
  vars:
    key_import: false
    local_file: "{{ work.path }}/escrow.vault"
    credential_store: {program: "{{ playbook_dir }}/escrow.py", file: ""}
    file_store: {program: "", file: "{{ local_file }}"}
  tasks:
    - name: Refuse to export into the job
      ansible.builtin.fail:
        msg: The export would be deleted with this job. Set key_export_host to another host.
      when: key_export_host in ['localhost', '127.0.0.1', '::1']

    - name: Look for an earlier export
      ansible.builtin.stat:
        path: "{{ key_export_path }}"
      delegate_to: "{{ key_export_host }}"
      become: true
      register: earlier

    - name: Refuse to import a missing file
      ansible.builtin.fail:
        msg: "{{ key_export_host }} has no {{ key_export_path }}. Put the export there, or set key_export_path."
      when: key_import | bool and not earlier.stat.exists

    - name: Create a directory in the job
      ansible.builtin.tempfile:
        state: directory
      register: work
      changed_when: false
      vars:
        ansible_become: false
        ansible_connection: local
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Fetch the earlier export
      ansible.builtin.fetch:
        src: "{{ key_export_path }}"
        dest: "{{ local_file }}"
        flat: true
      delegate_to: "{{ key_export_host }}"
      become: true
      changed_when: false
      when: earlier.stat.exists

    - name: Copy the keys
      vars:
        swarm_escrow_program: "{{ store.program }}"
        swarm_escrow_file: "{{ store.file }}"
        swarm_persistent_paths: ["{{ work.path }}"] # the file is uploaded below
      block:
        - name: Read the keys
          quorate.swarm.swarm_escrow:
            return_keys: true
          register: source
          no_log: true
          vars:
            store: "{{ file_store if key_import | bool else credential_store }}"

        - name: Add those that are missing
          quorate.swarm.swarm_escrow:
            entries: "{{ source.entries }}"
          register: target
          no_log: true
          vars:
            store: "{{ credential_store if key_import | bool else file_store }}"
      rescue:
        - name: Report why the keys were not copied
          ansible.builtin.fail:
            msg: "{{ source.msg if source is failed else target.msg }}"

    - name: Upload the export # noqa no-handler -- the next task reports it as done
      ansible.builtin.copy:
        src: "{{ local_file }}"
        dest: "{{ key_export_path }}"
        decrypt: false
        mode: "0600"
      delegate_to: "{{ key_export_host }}"
      become: true
      when: not key_import | bool and target is changed

    - name: Report the number of keys
      ansible.builtin.debug:
        msg: "Keys in {{ 'the credential' if key_import | bool else key_export_path }}: {{ target.entries | length }}"
