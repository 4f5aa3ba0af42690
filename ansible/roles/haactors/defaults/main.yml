---
# The configuration of the cluster, as HOCON text or as a dictionary. Required.
# Example: "{{ lookup('template', 'cluster.conf.j2') }}"
haactors_config: ""

# Further keys for each node's own file, such as ha.admin and ha.log, in the same two forms.
haactors_local_config: ""

# The password files, lists and certificates that the configuration names. Each entry has:
#   dest            its absolute path on the nodes
#   src or content  a file on the controller, or the text
#   mode            default "0600"
#   publish         false for a file that no shared key names; default true
haactors_files: []

# A .deb file on the controller.
haactors_package: ""

# Instead of that file: the URL of an apt repository from ./ha package repository, and its haactors.asc on the controller.
haactors_repository: ""
haactors_repository_key: ""

# The exact version of the package. Only this variable allows a downgrade. Default: that of the file, or the repository's newest.
haactors_version: ""

# The inventory group that has all nodes of the cluster.
haactors_group: "{{ group_names[0] if group_names | length == 1 else 'haactors' }}"

# The node's own address. Default: the one that it has used so far, or else that of the interface with the default route.
haactors_address: ""

# Consents to the removal of an address or a frontend and, when the role adopts a cluster, of a site or a local key.
haactors_allow_removal: false

# How long to wait for the connections of a drained node.
haactors_drain_timeout: 6m
