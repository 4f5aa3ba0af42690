---
# A refusal fails the play below, after the files are restored.
- name: Apply the configuration to all nodes
  haactors.cluster.config:
    content: "{{ haactors_config | haactors.cluster.hocon }}"
    has_lines: "{{ haactors_config is not mapping }}"
    files: "{{ haactors_variables.published }}"
    allow_removal: "{{ haactors_allow_removal }}"
    allow_minority: "{{ haactors_allow_minority }}"
    nodes: "{{ haactors_expected }}"
    pending_files: "{{ haactors_copied_paths }}"
    release: "{{ haactors_release }}"
  register: haactors_applied
  failed_when: haactors_applied.errors is not defined

- name: Handle a change that has failed
  when: haactors_applied.errors | length > 0
  block:
    # The cluster lacks a file that is new, and that one stays.
    - name: Restore the cluster's files
      ansible.builtin.command:
        argv: [haactors, config, fetch, "{{ item.1 }}"]
      delegate_to: "{{ item.0 }}"
      loop: "{{ ansible_play_batch | product(haactors_applied.published | default([])) | list }}"
      when: not ansible_check_mode
      register: haactors_restored
      changed_when: haactors_restored.rc == 0
      failed_when: false

    - name: Let reloads publish the restored files again
      ansible.builtin.import_tasks: unmark.yml
      vars:
        haactors_marked: "{{ haactors_restored.results | default([]) | select('changed') | map(attribute='item') | list }}"

    - name: Report why the configuration was not applied
      ansible.builtin.fail:
        msg: "{{ haactors_applied.errors + haactors_applied.report }}"

- name: Report the result of the configuration
  ansible.builtin.debug:
    msg: "{{ haactors_applied.report }}"
