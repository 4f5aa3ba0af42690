---
# ansible-playbook haactors.cluster.deploy -e haactors_group=lb -e haactors_servers=web -e haactors_tasks=release.yml
# haactors_server is a server's HOST or HOST:PORT as haactors server show lists it. The default is its address in the inventory.
- name: Deploy to the servers in turn
  hosts: "{{ haactors_servers | default('servers') }}"
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars:
    haactors_node: "{{ haactors_via | default(groups[haactors_group | default('haactors')][0]) }}"
    haactors_target: "{{ haactors_server | default(hostvars[inventory_hostname].ansible_host | default(inventory_hostname)) }}"
    haactors_pattern: "\\[?{{ haactors_target | regex_escape }}]?(:[0-9]+)?$"
    haactors_all: "{{ haactors_table.stdout | default('[]', true) | from_json }}"
    haactors_this: "{{ haactors_all | selectattr('address', 'match', haactors_pattern) | list }}"
  tasks:
    - name: List the servers
      ansible.builtin.command: haactors lb show -o json
      delegate_to: "{{ haactors_node }}"
      become: true
      register: haactors_table
      changed_when: false
      check_mode: false

    - name: Refuse to drain the last usable server of a backend
      vars:
        haactors_usable: "{{ haactors_all | selectattr('state', 'eq', 'up') | selectattr('admin', 'eq', 'ready') | list }}"
        haactors_alone: >-
          {{ haactors_usable | map(attribute='backend')
             | difference(haactors_usable | rejectattr('address', 'match', haactors_pattern) | map(attribute='backend')) }}
      ansible.builtin.fail:
        msg: "{{ haactors_target }} is the last usable server of {{ haactors_alone | join(', ') }}. To go on, set haactors_allow_outage."
      when: haactors_alone | length > 0 and not haactors_allow_outage | default(false) | bool

    - name: Drain the server and wait for its sessions
      ansible.builtin.command: haactors server drain {{ haactors_target | quote }} --wait
      delegate_to: "{{ haactors_node }}"
      become: true
      changed_when: true

    # If they fail, the server stays drained and the play ends.
    - name: Run the tasks of the deployment
      ansible.builtin.include_tasks: "{{ haactors_tasks | realpath }}"

    - name: Undrain the server
      ansible.builtin.command: haactors server undrain {{ haactors_target | quote }}
      delegate_to: "{{ haactors_node }}"
      become: true
      changed_when: true

    - name: Wait until the server passes its health checks
      ansible.builtin.command: haactors lb show -o json
      delegate_to: "{{ haactors_node }}"
      become: true
      register: haactors_table
      until: haactors_this | length > 0 and not haactors_this | selectattr('admin', 'eq', 'ready') | rejectattr('state', 'eq', 'up') | list
      retries: 60
      delay: 2
      changed_when: false
