---
- name: Write and reload the node's own file
  haactors.cluster.node_config:
    address: "{{ haactors_own.address }}"
    interface: "{{ haactors_own.interface }}"
    seeds: "{{ haactors_plan.seeds }}"
    files: "{{ haactors_variables.paths }}"
    content: "{{ haactors_local_config | haactors.cluster.hocon }}"
    has_lines: "{{ haactors_local_config is not mapping }}"
    pending_files: "{{ haactors_copied_paths }}"
    release: "{{ haactors_release }}"
  register: haactors_local

- name: Report the result of the node's own file
  ansible.builtin.debug:
    msg: "{{ haactors_local.report }}"
  when: haactors_local.report | length > 0

- name: Report the start
  ansible.builtin.debug:
    msg: The node would be enabled and started.
  when: ansible_check_mode and not (haactors_own.running | length > 0 and haactors_own.is_enabled)
  changed_when: true

- name: Activate the node's own file
  when: not ansible_check_mode
  block:
    - name: Enable and start the node
      ansible.builtin.systemd:
        name: haactors
        state: started
        enabled: true
      when: not (haactors_own.running | length > 0 and haactors_own.is_enabled)

    - name: Drain and restart in turn each node whose change needs it
      ansible.builtin.include_tasks: in_turn.yml
      vars:
        haactors_turn_command: [systemctl, restart, haactors]
      loop: "{{ ansible_play_batch if haactors_local.needs_restart else [] }}"
      loop_control:
        loop_var: haactors_turn
      when: inventory_hostname == haactors_turn
