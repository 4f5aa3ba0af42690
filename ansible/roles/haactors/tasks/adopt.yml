---
- name: Copy the files that are missing, which the comparison needs
  ansible.builtin.include_tasks: files.yml
  vars:
    haactors_only_missing: true
  when: haactors_own.missing | length > 0 and not ansible_check_mode

- name: Compare the node's own file
  ansible.builtin.command:
    argv: "{{ haactors_reload_command + ['--draft', '-', '--dry-run'] }}"
    stdin: "{{ haactors_node_text }}"
  register: haactors_local_loss
  when: haactors_own.file == 'foreign' and haactors_own.running | length > 0
  no_log: true
  changed_when: false
  failed_when: false
  check_mode: false

- name: Compare the cluster's configuration
  ansible.builtin.command:
    argv: "{{ haactors_apply_command + ['--dry-run'] }}"
    stdin: "{{ haactors_shared_text }}"
  register: haactors_shared_loss
  when: inventory_hostname == haactors_leader
  no_log: true
  changed_when: false
  failed_when: false
  check_mode: false

- name: Collect what the adoption would remove
  vars:
    haactors_comparisons: "{{ [haactors_local_loss, haactors_shared_loss] | selectattr('rc', 'defined') | list }}"
    haactors_local_changes: "{{ (haactors_local_loss.stdout | default('{}', true) | from_json).changes | default([]) }}"
    # Without a revision, the file also has the shared keys. The node remembers its name, and the role writes the seeds.
    haactors_local_pattern: >-
      {{ '- (ha[.](node|cluster|admin|log)[.]|akka[.]|[^ ]*[.]unicast-peers)' if haactors_own.revision == 0 else '- ' }}
  ansible.builtin.set_fact:
    haactors_comparison_errors: "{{ haactors_comparisons | rejectattr('rc', 'eq', 0) | map(attribute='stderr_lines') | flatten }}"
    haactors_losses: >-
      {{ (haactors_shared_loss.stdout | default('{}', true) | from_json).removed | default([])
         + haactors_local_changes | select('match', haactors_local_pattern) | reject('match', '- ha[.](cluster[.]seeds|node[.]name)')
           | map('regex_replace', '^- ([^ ]+).*', 'the local key \1') | list }}

- name: Refuse the adoption
  vars:
    haactors_refusals: >-
      {{ ansible_play_batch | map('extract', hostvars, 'haactors_losses') | flatten
         + ([] if ansible_check_mode and haactors_own.missing
            else ansible_play_batch | map('extract', hostvars, 'haactors_comparison_errors') | flatten) }}
  when: haactors_refusals | length > 0
  block:
    - name: Remove the files that were copied for the comparison
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop: "{{ haactors_own.missing_roots }}"

    - name: Report why the cluster is not adopted
      ansible.builtin.fail:
        msg: >-
          {{ haactors_comparison_errors + haactors_losses | map('regex_replace', '^', 'The adoption would remove ') | list
             + ['Nothing was changed. Begin haactors_config with the output of haactors config export, and haactors_local_config with '
                + 'the local keys of node.conf. To remove them instead, set haactors_allow_removal.'] }}
