---
# These are derived from haactors_hosts, which has the result of files/survey.py for each reachable host of the group.
haactors_own: "{{ haactors_hosts | selectattr('host', 'eq', inventory_hostname) | first }}"
haactors_targets: "{{ haactors_hosts | selectattr('host', 'in', ansible_play_batch) | list }}"
haactors_running: "{{ haactors_hosts | selectattr('running') | list }}"
haactors_members: "{{ haactors_hosts | selectattr('is_member') | list }}"
haactors_rows: "{{ haactors_running | map(attribute='nodes') | flatten }}"
haactors_unreachable: "{{ groups[haactors_group] | difference(haactors_hosts | map(attribute='host') | list) }}"
haactors_foreign: "{{ haactors_targets | selectattr('file', 'eq', 'foreign') | list }}"

# An empty machine may be listed as a seed that is down.
haactors_down: >-
  {{ (haactors_unreachable + haactors_members | rejectattr('running') | map(attribute='host') | list
      + haactors_rows | rejectattr('status', 'eq', 'up')
        | rejectattr('ip', 'in', haactors_hosts | rejectattr('running') | map(attribute='address') | list)
        | map(attribute='name') | list) | unique }}

# The earlier seeds are dropped only if the cluster itself has listed its members.
haactors_seeds: >-
  {{ ((haactors_targets + haactors_members) | map(attribute='address') | list + haactors_rows | map(attribute='ip') | list
      + ([] if haactors_running and not haactors_unreachable else haactors_hosts | map(attribute='seeds') | flatten))
     | select | unique | sort }}

haactors_node_file: /etc/haactors/node.conf
haactors_key_file: /etc/haactors/cluster.key
haactors_survey_command: [python3, -c, "{{ lookup('ansible.builtin.file', role_path + '/files/survey.py') }}"]

# The versions of the installed and of the running program, which differ from the wanted one until the upgrade.
haactors_versions: "{{ [haactors_wanted] if haactors_is_upgraded else [haactors_own.installed, haactors_own.running] }}"
haactors_program: >-
  {{ ['python3', '-c', lookup('ansible.builtin.file', role_path + '/files/earlier_release.py')]
     if haactors_versions | select('match', '0[.]([0-9]|10)[.]') | list else ['haactors'] }}

haactors_apply_command: >-
  {{ haactors_program + ['config', 'apply', '-', '-o', 'json', '--comment', 'ansible']
     + (['--allow-removal'] if haactors_allow_removal | bool else []) }}

haactors_paths: "{{ haactors_files | map(attribute='dest') | list }}"
haactors_published: >-
  {{ haactors_paths
     | difference(haactors_files | selectattr('publish', 'defined') | rejectattr('publish') | map(attribute='dest') | list) }}
haactors_publish_arguments: "{{ ['--publish'] | product(haactors_published) | flatten }}"

# Unlike a plain reload, this one publishes no changed files. They go out with the configuration.
haactors_reload_command: >-
  {{ haactors_program + ['config', 'reload', '-o', 'json', '--allow-restart', '--replaces', haactors_node_file] }}

haactors_node_text: "{{ lookup('ansible.builtin.template', role_path + '/templates/node.conf.j2') }}"
haactors_shared_text: "{{ lookup('ansible.builtin.template', role_path + '/templates/shared.conf.j2') }}"

# A preview cannot validate a text that names a file which is not copied yet, or a key of a release that does not run yet.
haactors_is_preview_partial: "{{ ansible_check_mode and (haactors_own.missing | length > 0 or haactors_own.running != haactors_wanted) }}"
