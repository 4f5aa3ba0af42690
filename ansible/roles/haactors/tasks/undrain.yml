---
# A node that an operator has drained stays drained.
- name: Wait for the cluster, and end the play's own drain
  haactors.cluster.node_drain:
    state: "{{ 'ready' if haactors_drain.changed else 'up' }}"
    address: "{{ haactors_address }}"
    reached_at: "{{ ansible_host | default('') }}"
