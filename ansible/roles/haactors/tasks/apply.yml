---
- name: Report the first configuration
  ansible.builtin.debug:
    msg: The configuration would be applied. Only a running node can validate it, and show its values without their secrets.
  when: ansible_check_mode and haactors_own.running | length == 0
  changed_when: true

- name: Apply the configuration to all nodes
  when: not ansible_check_mode or haactors_own.running | length > 0
  block:
    - name: Fetch the shared files that this node lacks
      ansible.builtin.command:
        argv: [python3, -c, "{{ lookup('ansible.builtin.file', role_path + '/files/fetch_missing.py') }}"]
        stdin: "{{ haactors_shared_text }}"
      register: haactors_fetched
      when: haactors_running | length > 0 and not ansible_check_mode
      no_log: true
      changed_when: haactors_fetched.stdout | length > 0

    - name: Run haactors config apply
      ansible.builtin.command:
        argv: >-
          {{ haactors_apply_command + haactors_publish_arguments + (['--dry-run'] if ansible_check_mode else [])
             + ['--wait-for-nodes', haactors_expected | map(attribute='host') | unique | list | length | string] }}
        stdin: "{{ haactors_shared_text }}"
      register: haactors_applied
      no_log: true
      changed_when: false
      failed_when: false
      check_mode: false

    # The next reload would publish them. The cluster lacks a file that is new, and that one stays.
    - name: Restore the files of a change that has failed
      ansible.builtin.command:
        argv: [haactors, config, fetch, "{{ item.1 }}"]
      delegate_to: "{{ item.0 }}"
      loop: "{{ ansible_play_batch | product(haactors_published) | list }}"
      when: haactors_applied.rc != 0 and not ansible_check_mode
      register: haactors_restored
      changed_when: haactors_restored.rc == 0
      failed_when: false

    - name: Report the result of the configuration
      vars:
        haactors_result: "{{ haactors_applied.stdout | default('{}', true) | from_json }}"
      ansible.builtin.debug:
        msg: >-
          {{ (haactors_result.changes | default([]) if ansible_diff_mode else [])
             + haactors_result.removed | default([]) | map('regex_replace', '^', 'Removes ') | list
             + (haactors_result.message.splitlines() if haactors_applied.rc == 0 else haactors_applied.stderr_lines)
             + haactors_result.unreached | default([]) | map('regex_replace', '^', 'Warning: not reached: ') | list
             + haactors_result.warnings | default([]) }}
      changed_when: haactors_applied.rc != 0 and ansible_check_mode or haactors_result.differs | default(false)
      failed_when: haactors_applied.rc != 0 and not haactors_is_preview_partial
