---
# The tasks of plan.yml register haactors_variables, haactors_survey and haactors_plan.
haactors_own: "{{ haactors_survey.ansible_facts.haactors_facts }}"
haactors_is_leader: "{{ inventory_hostname == haactors_plan.leader }}"
haactors_release: "{{ haactors_variables.release | combine({'version': haactors_plan.version}) }}"
haactors_copied_paths: "{{ haactors_copied.results | default([]) | select('changed') | map(attribute='item') | list }}"
haactors_marker: "{{ haactors_path | dirname }}/.{{ haactors_path | basename }}.pending"
haactors_key_file: /etc/haactors/cluster.key
