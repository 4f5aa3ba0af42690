---
- name: Drain the node
  ansible.builtin.import_tasks: drain.yml

- name: Upgrade or restart the drained node
  ansible.builtin.command:
    argv: "{{ haactors_turn_command }}"
  changed_when: true

- name: Undrain the node
  ansible.builtin.import_tasks: undrain.yml
