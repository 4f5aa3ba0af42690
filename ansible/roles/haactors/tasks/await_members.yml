---
- name: Wait until all nodes are up
  vars:
    haactors_state: "{{ haactors_poll.stdout | default('{}', true) | from_json }}"
  ansible.builtin.command:
    argv: "{{ haactors_survey_command + [inventory_hostname, haactors_address, ansible_host | default('')] }}"
  register: haactors_poll
  until: haactors_state.name | default('') | length > 0 and not haactors_state.nodes | rejectattr('status', 'eq', 'up') | list
  retries: 60
  delay: 2
  changed_when: false
  check_mode: false
