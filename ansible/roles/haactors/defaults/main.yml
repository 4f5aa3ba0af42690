---
# meta/argument_specs.yml describes these.
haactors_config: ""
haactors_local_config: ""
haactors_files: []
haactors_package: ""
haactors_repository: ""
haactors_repository_key: ""
haactors_version: ""
haactors_group: "{{ group_names[0] if group_names | length == 1 else 'haactors' }}"
haactors_address: ""
haactors_allow_removal: false
haactors_allow_minority: false
haactors_drain_timeout: 6m
