---
argument_specs:
  main:
    short_description: Install, configure and upgrade a cluster of HaActors
    description:
      - Takes empty Debian machines to a cluster, or adopts a running one. Use one play for each cluster.
    author: HaActors contributors
    options:
      haactors_config:
        description:
          - The configuration that all nodes share, as HOCON text without includes or as a dictionary. It must not be empty.
          - One host supplies it for all, so it must not depend on the host.
        type: raw
      haactors_local_config:
        description: Further keys for each node's own file, such as C(ha.admin) and C(ha.log), in the same two forms.
        type: raw
      haactors_files:
        description:
          - Password files, lists and certificates. Each entry has C(dest), its absolute path on the nodes, and either C(src), a file on
            the controller, or C(content). C(mode) defaults to C(0600).
          - A file that a shared key names replaces the cluster's version, unless its C(publish) is false.
        type: list
        default: []
      haactors_package:
        description: A C(.deb) file on the controller, or a pattern that matches one file.
        type: str
      haactors_repository:
        description: Instead of that file, the URL of an apt repository from C(./ha package repository).
        type: str
      haactors_repository_key:
        description: The repository's C(haactors.asc) on the controller.
        type: str
      haactors_version:
        description:
          - The exact version of the package. Only this variable allows a downgrade.
          - The default is that of the file, or the repository's newest.
        type: str
      haactors_group:
        description: The inventory group that has all nodes of the cluster. The default is the host's only group, or else C(haactors).
        type: str
      haactors_address:
        description:
          - The node's own address.
          - The default is the one that it has used so far, or that of the interface with the default route.
        type: str
      haactors_allow_removal:
        description: Consents to the removal of an address or a frontend and, when the role adopts a cluster, of a site or a local key.
        type: bool
        default: false
      haactors_allow_minority:
        description: Applies a change without a majority of the nodes. Set it for one run, and only if the missing nodes get no change.
        type: bool
        default: false
      haactors_drain_timeout:
        description: How long to wait for the connections of a drained node.
        type: str
        default: 6m
