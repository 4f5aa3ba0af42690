---
# The module file would also change the mode of a folder that exists.
- name: Create the folders of the files
  ansible.builtin.command:
    argv: [install, -d, "{{ item }}"]
    creates: "{{ item }}"
  loop: "{{ haactors_own.missing | map('dirname') | unique | list }}"

# The loop runs over the paths, because Ansible logs its items.
- name: Copy the files that the configuration names
  vars:
    haactors_file: "{{ haactors_files | selectattr('dest', 'eq', item) | first }}"
  ansible.builtin.copy:
    src: "{{ haactors_file.src | default(omit) }}"
    content: "{{ haactors_file.content | default(omit) }}"
    dest: "{{ item }}"
    owner: "{{ haactors_own.user }}"
    mode: "{{ haactors_file.mode | default('0600') }}"
  loop: "{{ haactors_own.missing if haactors_only_missing | default(false) else haactors_paths }}"
  diff: false
