---
- name: Compare the node's own file with the running node
  ansible.builtin.command:
    argv: "{{ haactors_reload_command + ['--draft', '-', '--dry-run'] }}"
    stdin: "{{ haactors_node_text }}"
  register: haactors_local
  when: haactors_own.running | length > 0
  no_log: true
  changed_when: false
  failed_when: false
  check_mode: false

- name: Report the changes or errors of the node's own file
  vars:
    haactors_result: "{{ haactors_local.stdout | default('{}', true) | from_json }}"
  ansible.builtin.debug:
    msg: >-
      {{ haactors_local.stderr_lines + (haactors_result.changes | default([]) if ansible_diff_mode else [])
         + (['The node needs a restart.'] if haactors_result.needsRestart | default(false) else []) }}
  when: haactors_local.rc | default(0) != 0 or haactors_result.differs | default(false)
  changed_when: haactors_local.rc == 0
  failed_when: haactors_local.rc != 0 and not haactors_is_preview_partial

# The text may have secrets, which only the node can hide.
- name: Write the node's own file
  ansible.builtin.template:
    src: "{{ role_path }}/templates/node.conf.j2"
    dest: "{{ haactors_node_file }}"
    owner: "{{ haactors_own.user }}"
    mode: "0600"
    backup: "{{ haactors_own.file == 'foreign' }}"
  diff: false

- name: Report the start
  ansible.builtin.debug:
    msg: The node would be enabled and started.
  when: ansible_check_mode and not (haactors_own.running and haactors_own.is_enabled)
  changed_when: true

- name: Activate the node's own file
  when: not ansible_check_mode
  block:
    - name: Reload the running node
      ansible.builtin.command:
        argv: "{{ haactors_reload_command + ['--draft', haactors_node_file] }}"
      register: haactors_reload
      when: (haactors_local.stdout | default('{}', true) | from_json).differs | default(false)
      changed_when: true

    - name: Check the file of a node that does not run
      ansible.builtin.command:
        argv: [haactors, check, --config, "{{ haactors_node_file }}"]
      when: haactors_own.running | length == 0
      changed_when: false

    - name: Enable and start the node
      ansible.builtin.systemd:
        name: haactors
        state: started
        enabled: true
      when: not (haactors_own.running and haactors_own.is_enabled)

    - name: Drain and restart in turn each node whose change needs it
      ansible.builtin.include_tasks: in_turn.yml
      vars:
        haactors_turn_command: [systemctl, restart, haactors]
      loop: >-
        {{ ansible_play_batch if (haactors_reload.stdout | default('{}', true) | from_json).needsRestart | default(false) else [] }}
      loop_control:
        loop_var: haactors_turn
      when: inventory_hostname == haactors_turn
