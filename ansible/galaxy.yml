---
namespace: haactors
name: cluster
version: 0.14.0 # noqa galaxy[version-incorrect]
description: Installs, configures and upgrades a cluster of HaActors load balancers
readme: README.md
authors: [HaActors contributors]
license: [Apache-2.0]
tags: [linux, networking, infrastructure]
repository: ""
