---
- name: Find the repository's newest version
  ansible.builtin.command:
    argv: [sh, -c, "{{ lookup('ansible.builtin.file', role_path + '/files/newest_version.sh') }}", sh, "{{ haactors_repository }}"]
    stdin: "{{ lookup('ansible.builtin.file', haactors_repository_key) }}"
  register: haactors_newest
  when: haactors_repository | length > 0 and haactors_repository_key | length > 0 and haactors_version | length == 0
  run_once: true # noqa run-once[task]
  changed_when: false
  check_mode: false

- name: Collect the surveys
  ansible.builtin.set_fact:
    haactors_hosts: >-
      {{ (ansible_play_batch | map('extract', hostvars, 'haactors_survey') | list
          + hostvars[ansible_play_batch[0]].haactors_other_surveys.results | default([]))
         | selectattr('rc', 'defined') | selectattr('rc', 'eq', 0) | map(attribute='stdout') | map('from_json') | list }}
    haactors_package_version: >-
      {{ lookup('ansible.builtin.pipe', [ansible_playbook_python, role_path + '/files/package_version.py',
           lookup('ansible.builtin.first_found', haactors_package)] | map('quote') | join(' ')) if haactors_package else '' }}
    haactors_is_upgraded: false

- name: Choose the version, and the node that runs the cluster's commands
  vars:
    haactors_choice: >-
      {{ haactors_package_version or haactors_version or haactors_newest.stdout | default('')
         or haactors_hosts | map(attribute='installed') | select | first | default('') }}
  ansible.builtin.set_fact:
    haactors_wanted: "{{ haactors_choice }}"
    haactors_leader: "{{ (haactors_targets | selectattr('running') | list + haactors_targets) | map(attribute='host') | first }}"
    haactors_outdated: >-
      {{ (haactors_targets | rejectattr('installed', 'eq', haactors_choice) | list
          + haactors_targets | rejectattr('running', 'in', ['', haactors_choice]) | list) | map(attribute='host') | unique | list }}

- name: Refuse what is invalid or unsafe
  vars:
    haactors_faults: "{{ lookup('ansible.builtin.template', role_path + '/templates/faults.j2') | default('', true) | trim }}"
  ansible.builtin.fail:
    msg: "{{ haactors_faults.splitlines() + ['Nothing was changed.'] }}"
  when: haactors_faults | length > 0
