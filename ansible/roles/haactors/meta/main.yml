---
galaxy_info:
  author: HaActors contributors
  description: Installs, configures and upgrades a cluster of HaActors load balancers
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [all]
dependencies: []
