---
# ansible-playbook haactors.cluster.deploy -e haactors_group=lb -e haactors_servers=web -e haactors_tasks=release.yml
# haactors_server is a server's HOST or HOST:PORT as haactors server show lists it. The default is its address in the inventory.
# haactors_canary=true returns each server as a canary, and ends the play unless it passes.

# Ansible would skip the next play, and exit with 0.
- name: Check the group of the servers
  hosts: "{{ '!all' if query('ansible.builtin.inventory_hostnames', haactors_servers | default('servers')) else 'localhost:all' }}"
  gather_facts: false
  tasks:
    - name: Refuse a group without hosts
      ansible.builtin.fail:
        msg: >-
          haactors_servers = {{ haactors_servers | default('servers') }}: matches no host of the inventory.
          Name the group of the servers, as in -e haactors_servers=web.
      run_once: true # noqa run-once[task]

- name: Deploy to the servers in turn
  hosts: "{{ haactors_servers | default('servers') }}"
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars:
    haactors_nodes: "{{ groups[haactors_group | default('haactors')] | default([]) }}"
    haactors_node: "{{ haactors_via | default(haactors_nodes[0] | default(inventory_hostname)) }}"
    haactors_target: "{{ haactors_server | default(hostvars[inventory_hostname].ansible_host | default(inventory_hostname)) }}"
  tasks:
    - name: Refuse a missing group of nodes
      ansible.builtin.fail:
        msg: "haactors_group = {{ haactors_group | default('haactors') }}: must name the inventory group of the nodes. Nothing was changed."
      when: haactors_via is not defined and haactors_nodes | length == 0

    - name: Refuse options for a canary without one
      ansible.builtin.fail:
        msg: haactors_canary_options needs haactors_canary=true. Nothing was changed.
      when: haactors_canary_options is defined and not haactors_canary | default(false) | bool

    - name: Refuse a missing file of tasks
      ansible.builtin.fail:
        msg: >-
          haactors_tasks = {{ haactors_tasks | default('(not set)') }}: must be a file on the controller, absolute or in the working
          directory. Nothing was changed.
      when: haactors_tasks | default('') | realpath is not file

    # An error in the file would end the play after the drain. The tag hides the tasks, and the condition stops those with the tag always.
    - name: Parse the tasks of the deployment
      ansible.builtin.include_tasks:
        file: "{{ haactors_tasks | realpath }}"
        apply: { tags: [never], when: false }

    # Tasks that are all delegated need neither SSH nor Python on the server.
    - name: Gather the server's facts, if it is reachable
      ansible.builtin.setup:
      any_errors_fatal: false
      ignore_unreachable: true
      failed_when: false

    - name: Drain the server and wait for its sessions
      haactors.cluster.server_drain:
        server: "{{ haactors_target }}"
        state: drained
        allow_outage: "{{ haactors_allow_outage | default(false) }}"
      delegate_to: "{{ haactors_node }}"
      become: true
      register: haactors_drain

    - name: Deploy
      block:
        - name: Run the tasks of the deployment
          ansible.builtin.include_tasks: "{{ haactors_tasks | realpath }}"
      rescue:
        - name: End the play
          ansible.builtin.fail:
            msg: >-
              The tasks have failed.
              {{ '' if ansible_check_mode else haactors_target ~ ' stays drained until a run succeeds, or until haactors server undrain.' }}

    - name: Return the server to service, and wait for its health checks or its verdict as a canary
      haactors.cluster.server_drain:
        server: "{{ haactors_target }}"
        state: "{{ 'canary' if haactors_canary | default(false) | bool else 'ready' }}"
        canary_options: "{{ haactors_canary_options | default(omit) }}"
      delegate_to: "{{ haactors_node }}"
      become: true

    # A failed deployment leaves such a drain, so it must not stop the next.
    - name: Report the end of an earlier drain
      ansible.builtin.debug:
        msg: >-
          Warning: {{ haactors_target }} was drained before this play,
          which {{ 'would end' if ansible_check_mode else 'has ended' }} that drain.
      when: haactors_drain.was_drained
