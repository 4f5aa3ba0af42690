---
- name: Drain the node and wait for its connections
  haactors.cluster.node_drain:
    state: drained
    timeout: "{{ haactors_drain_timeout }}"
    address: "{{ haactors_address }}"
    reached_at: "{{ ansible_host | default('') }}"
  register: haactors_drain
