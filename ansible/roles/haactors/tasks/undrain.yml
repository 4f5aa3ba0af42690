---
- name: Wait for the cluster
  ansible.builtin.import_tasks: await_members.yml

- name: Return the node to service
  when: haactors_has_peers and haactors_name in haactors_in_service
  block:
    - name: End the drain
      ansible.builtin.command:
        argv: [haactors, node, undrain, "{{ haactors_name }}"]
      changed_when: true

    - name: Wait until no VIP is left to move
      ansible.builtin.command:
        argv: [haactors, vip, plan, -o, json]
      register: haactors_moves
      until: haactors_moves.stdout == '[]'
      retries: 150
      delay: 2
      when: not ansible_check_mode
      changed_when: false
