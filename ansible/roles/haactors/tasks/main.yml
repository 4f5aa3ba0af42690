---
# A host that is unreachable leaves the play here, and the others continue.
- name: Survey this host
  ansible.builtin.command:
    argv: "{{ haactors_survey_command + [inventory_hostname, haactors_address, ansible_host | default('')] + haactors_paths }}"
  register: haactors_survey
  changed_when: false
  check_mode: false

# With run_once or any_errors_fatal, an unreachable host would end the play despite ignore_unreachable.
- name: Survey the hosts that the play leaves out
  ansible.builtin.command:
    argv: >-
      {{ haactors_survey_command + [item, hostvars[item].haactors_address | default(''), hostvars[item].ansible_host | default(item)] }}
  delegate_to: "{{ item }}"
  loop: "{{ groups[haactors_group] | default([]) | difference(ansible_play_batch) }}"
  register: haactors_other_surveys
  when: inventory_hostname == ansible_play_batch[0]
  any_errors_fatal: false
  ignore_unreachable: true
  changed_when: false
  failed_when: false
  check_mode: false

- name: Bring the cluster to the wanted state
  any_errors_fatal: true
  block:
    - name: Find out what has to change, and refuse what is unsafe
      ansible.builtin.import_tasks: plan.yml

    - name: Check the adoption of nodes that the role has not configured
      ansible.builtin.include_tasks: adopt.yml
      when: haactors_foreign | selectattr('running') | list | length > 0 and not haactors_allow_removal | bool

    - name: Install the package and upgrade the running nodes
      ansible.builtin.include_tasks: package.yml
      when: haactors_outdated | length > 0 or haactors_repository | length > 0

    - name: Copy the files
      ansible.builtin.include_tasks: files.yml
      when: haactors_paths | length > 0

    - name: Give the new hosts the cluster's key
      ansible.builtin.include_tasks: key.yml
      when:
        - haactors_targets | rejectattr('key') | list | length > 0
        - haactors_members | length == 0 or haactors_hosts | selectattr('key') | list | length > 0

    # Without a revision, the sites exist only in the node's file, which is replaced next.
    - name: Make the first revision of an adopted cluster
      ansible.builtin.include_tasks: apply.yml
      vars:
        haactors_expected: "{{ haactors_running }}"
      when:
        - inventory_hostname == haactors_leader and not ansible_check_mode
        - haactors_foreign | selectattr('revision', 'eq', 0) | list | length > 0

    - name: Configure and start each node
      ansible.builtin.import_tasks: node.yml

    - name: Apply the cluster's configuration
      ansible.builtin.include_tasks: apply.yml
      vars:
        haactors_expected: "{{ haactors_running if ansible_check_mode else haactors_running + haactors_targets }}"
      when: inventory_hostname == haactors_leader
