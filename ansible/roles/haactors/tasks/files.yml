---
- name: Create the folders of the files
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    mode: "0755"
  loop: "{{ haactors_own.missing_folders }}"

# The loop runs over the paths, because Ansible logs its items.
- name: Copy the files
  vars:
    haactors_file: "{{ haactors_files | selectattr('dest', 'eq', item) | first }}"
  ansible.builtin.copy:
    src: "{{ haactors_file.src | default(omit) }}"
    content: "{{ haactors_file.content | default(omit) }}"
    dest: "{{ item }}"
    owner: "{{ haactors_own.user }}"
    mode: "{{ haactors_file.mode | default('0600') }}"
  loop: "{{ haactors_paths }}"
  register: haactors_copied
  diff: false
