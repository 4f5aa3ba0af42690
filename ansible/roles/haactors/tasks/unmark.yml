---
# haactors_marked lists pairs of a host and a file.
- name: Remove the markers of the copied files
  vars:
    haactors_path: "{{ item.1 }}"
  ansible.builtin.file:
    path: "{{ haactors_marker }}"
    state: absent
  delegate_to: "{{ item.0 }}"
  loop: "{{ haactors_marked }}"
  diff: false
