---
# ansible-playbook haactors.cluster.reboot -e haactors_group=lb
# In a copy outside the collection, name the role haactors.cluster.haactors.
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
