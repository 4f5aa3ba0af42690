---
# ansible-playbook haactors.cluster.reboot -e haactors_group=lb
# In a copy outside the collection, name the role haactors.cluster.haactors.

# Ansible would skip the next play, and exit with 0.
- name: Check the group
  hosts: "{{ '!all' if query('ansible.builtin.inventory_hostnames', haactors_group | default('haactors')) else 'localhost:all' }}"
  gather_facts: false
  tasks:
    - name: Refuse a group without hosts
      ansible.builtin.fail:
        msg: haactors_group matches no host of the inventory. Name the group of the nodes, as in -e haactors_group=lb.
      run_once: true # noqa run-once[task]

- name: Reboot the nodes in turn
  hosts: "{{ haactors_group | default('haactors') }}"
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  become: true
  tasks:
    - name: Drain the node
      ansible.builtin.import_role:
        name: haactors
        tasks_from: drain

    - name: Reboot the machine
      ansible.builtin.reboot:

    - name: Undrain the node
      ansible.builtin.import_role:
        name: haactors
        tasks_from: undrain
