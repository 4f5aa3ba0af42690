---
- name: Wait for the cluster
  ansible.builtin.import_tasks: await_members.yml

# A node that an operator has drained stays drained, and a single node has no successor.
- name: Decide on the drain
  vars:
    haactors_state: "{{ haactors_poll.stdout | from_json }}"
  ansible.builtin.set_fact:
    haactors_name: "{{ haactors_state.name }}"
    haactors_has_peers: "{{ haactors_state.nodes | length > 1 }}"
    haactors_in_service: "{{ haactors_state.nodes | rejectattr('drained') | map(attribute='name') | list }}"

- name: Refuse to drain the last node in service
  ansible.builtin.fail:
    msg: All other nodes are drained, so {{ haactors_name }} has no successor. Undrain one, and run the play again.
  when: haactors_has_peers and haactors_in_service == [haactors_name]

- name: Drain the node and wait for its connections
  ansible.builtin.command:
    argv: [haactors, node, drain, "{{ haactors_name }}", --wait, --timeout, "{{ haactors_drain_timeout }}"]
  when: haactors_has_peers
  changed_when: true
