---
- name: Find out what has to change, and refuse what is invalid or unsafe
  ansible.builtin.import_tasks: plan.yml

- name: Bring the cluster to the wanted state
  any_errors_fatal: true
  block:
    - name: Check the adoption of nodes that the role has not configured
      ansible.builtin.include_tasks: adopt.yml
      when: haactors_plan.adopts and not haactors_allow_removal | bool

    - name: Install the package and upgrade the running nodes
      ansible.builtin.include_tasks: package.yml
      when: haactors_plan.outdated | length > 0 or 'repository' in haactors_release

    - name: Copy the files
      ansible.builtin.import_tasks: files.yml
      vars:
        haactors_paths: "{{ haactors_variables.paths }}"

    - name: Give the new hosts the cluster's key
      ansible.builtin.include_tasks: key.yml
      when: haactors_plan.writes_key

    # Without a revision, the sites exist only in the node's file, which is replaced next.
    - name: Make the first revision of an adopted cluster
      ansible.builtin.include_tasks: apply.yml
      vars:
        haactors_expected: "{{ haactors_plan.running_count }}"
      when: haactors_is_leader and haactors_plan.lacks_revision and not ansible_check_mode

    - name: Configure and start each node
      ansible.builtin.import_tasks: node.yml

    - name: Apply the cluster's configuration
      ansible.builtin.include_tasks: apply.yml
      vars:
        haactors_expected: "{{ haactors_plan.running_count if ansible_check_mode else haactors_plan.final_count }}"
      when: haactors_is_leader

    - name: Let reloads publish the files again
      ansible.builtin.import_tasks: unmark.yml
      vars:
        haactors_marked: "{{ [inventory_hostname] | product(haactors_variables.paths) | list }}"
