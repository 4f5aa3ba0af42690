---
- name: Copy the files that are missing, which the comparison needs
  ansible.builtin.include_tasks: files.yml
  vars:
    haactors_paths: "{{ haactors_own.missing }}"
  when: haactors_own.missing | length > 0 and not ansible_check_mode

- name: Compare without a change
  check_mode: true
  diff: false
  vars:
    # A real run goes on only if the running nodes could compare everything.
    haactors_pending: "{{ haactors_own.missing if haactors_variables.is_preview else [] }}"
    haactors_next: "{{ haactors_release if haactors_variables.is_preview else {} }}"
  block:
    - name: Compare the node's own file
      haactors.cluster.node_config:
        address: "{{ haactors_own.address }}"
        interface: "{{ haactors_own.interface }}"
        seeds: "{{ haactors_plan.seeds }}"
        files: "{{ haactors_variables.paths }}"
        content: "{{ haactors_local_config | haactors.cluster.hocon }}"
        has_lines: "{{ haactors_local_config is not mapping }}"
        pending_files: "{{ haactors_pending }}"
        release: "{{ haactors_next }}"
      register: haactors_local_loss
      when: haactors_own.file == 'foreign' and haactors_own.running | length > 0
      changed_when: false
      failed_when: haactors_local_loss.errors is not defined

    - name: Compare the cluster's configuration
      haactors.cluster.config:
        content: "{{ haactors_config | haactors.cluster.hocon }}"
        has_lines: "{{ haactors_config is not mapping }}"
        allow_removal: true
        pending_files: "{{ haactors_pending }}"
        release: "{{ haactors_next }}"
      register: haactors_shared_loss
      when: haactors_is_leader
      changed_when: false
      failed_when: haactors_shared_loss.errors is not defined

- name: Collect what stands against the adoption
  vars:
    haactors_lost_keys: "{{ haactors_local_loss.lost_keys | default([]) | map('regex_replace', '^', 'the local key ') | list }}"
  ansible.builtin.set_fact:
    haactors_objections: >-
      {{ haactors_local_loss.errors | default([]) + haactors_shared_loss.errors | default([])
         + (haactors_shared_loss.removed | default([]) + haactors_lost_keys)
           | map('regex_replace', '^', 'The adoption would remove ') | list }}

- name: Refuse the adoption
  when: ansible_play_batch | map('extract', hostvars, 'haactors_objections') | flatten | length > 0
  block:
    - name: Remove the files that were copied for the comparison
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: "{{ haactors_own.missing_roots }}"

    - name: Remove their markers
      ansible.builtin.import_tasks: unmark.yml
      vars:
        haactors_marked: "{{ [inventory_hostname] | product(haactors_own.missing) | list }}"

    - name: Report why the cluster is not adopted
      ansible.builtin.fail:
        msg: >-
          {{ haactors_objections | reject('eq', 'Nothing was changed.') | list
             + ['Nothing was changed. Begin haactors_config with the output of haactors config export, and haactors_local_config with '
                + 'the local keys of node.conf. To remove them instead, set haactors_allow_removal.'] }}
