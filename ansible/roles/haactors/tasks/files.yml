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
    haactors_path: "{{ item }}"
  ansible.builtin.copy:
    src: "{{ haactors_file.src | default(omit) }}"
    content: "{{ haactors_file.content | default(omit) }}"
    dest: "{{ item }}"
    owner: "{{ haactors_own.user }}"
    mode: "{{ haactors_file.mode | default('0600') }}"
    # This runs before the file is replaced. While the marker has the file's digest, only the apply publishes the file.
    validate: >-
      sh -c 'echo 1 $(sha256sum <"$0") | install -m 600 -o "$1" /dev/stdin "$2"'
      %s {{ haactors_own.user | quote }} {{ haactors_marker | quote | replace('%', '%%') }}
  loop: "{{ haactors_paths }}"
  register: haactors_copied
  diff: false
