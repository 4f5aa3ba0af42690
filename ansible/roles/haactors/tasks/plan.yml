---
- name: Check the variables, and find their files
  haactors.cluster.read_variables:
    group: "{{ haactors_group }}"
    config: "{{ haactors_config | haactors.cluster.hocon }}"
    files: "{{ haactors_files }}"
    package: "{{ haactors_package }}"
    repository: "{{ haactors_repository }}"
    repository_key: "{{ haactors_repository_key }}"
    version: "{{ haactors_version }}"
    allow_removal: "{{ haactors_allow_removal }}"
  register: haactors_variables
  any_errors_fatal: true

# A host that is unreachable leaves the play here, and the others continue.
- name: Survey this host
  haactors.cluster.node_facts:
    address: "{{ haactors_address }}"
    reached_at: "{{ ansible_host | default('') }}"
    files: "{{ haactors_variables.paths }}"
  register: haactors_survey

# With run_once or any_errors_fatal, an unreachable host would end the play despite ignore_unreachable.
- name: Survey the hosts that the play leaves out
  haactors.cluster.node_facts:
    address: "{{ hostvars[item].haactors_address | default('') }}"
    reached_at: "{{ hostvars[item].ansible_host | default(item) }}"
  delegate_to: "{{ item }}"
  delegate_facts: true
  loop: "{{ groups[haactors_group] | difference(ansible_play_batch) }}"
  register: haactors_other_surveys
  when: inventory_hostname == ansible_play_batch[0]
  any_errors_fatal: false
  ignore_unreachable: true
  failed_when: false

- name: Plan the run
  run_once: true # noqa run-once[task]
  any_errors_fatal: true
  block:
    - name: Find the repository's newest version
      haactors.cluster.repository_info:
        url: "{{ haactors_repository }}"
        public_key: "{{ haactors_variables.release.repository_key }}"
      register: haactors_newest
      when: "'repository' in haactors_variables.release and haactors_variables.version | length == 0"

    - name: Refuse what is unsafe
      haactors.cluster.plan:
        group: "{{ haactors_group }}"
        newest: "{{ haactors_newest.version | default('') }}"
      register: haactors_plan

    - name: Report what may be a mistake
      ansible.builtin.debug:
        msg: "{{ haactors_plan.report }}"
      when: haactors_plan.report | length > 0
