---
- name: Add the repository
  when: haactors_repository | length > 0
  block:
    - name: Copy the repository's key
      ansible.builtin.copy:
        src: "{{ haactors_release.key_file }}"
        dest: /usr/share/keyrings/haactors.asc
        mode: "0644"

    - name: Add the source of apt
      ansible.builtin.copy:
        content: |
          deb [signed-by=/usr/share/keyrings/haactors.asc] {{ haactors_repository }} stable main
        dest: /etc/apt/sources.list.d/haactors.list
        mode: "0644"

- name: Report the installation or upgrade
  ansible.builtin.debug:
    msg: "haactors {{ haactors_own.running or haactors_own.installed or '(none)' }} -> {{ haactors_plan.version }}"
  when: inventory_hostname in haactors_plan.outdated
  changed_when: ansible_check_mode

- name: Install the package
  when: haactors_own.installed != haactors_plan.version and not ansible_check_mode
  environment:
    # Its hook would activate the package on all nodes at once.
    NEEDRESTART_SUSPEND: "1"
  block:
    # A source that is out of reach must not stop an installation that does not need it.
    - name: Refresh the lists of apt
      ansible.builtin.apt:
        update_cache: true
        update_cache_retries: 1
        update_cache_retry_max_delay: 0
      when: haactors_own.installed | length == 0 or haactors_package | length == 0
      failed_when: false

    - name: Install from the sources of apt
      ansible.builtin.apt:
        # Without nftables, a VIP would lose its connections when it moves.
        name: "{{ ['nftables', 'ca-certificates'] + ([] if haactors_package else ['haactors=' + haactors_plan.version]) }}"
        allow_downgrade: "{{ haactors_variables.version | length > 0 }}"
      when: haactors_own.installed | length == 0 or haactors_package | length == 0

    - name: Copy the package file
      ansible.builtin.copy:
        src: "{{ haactors_release.package }}"
        dest: /var/cache/haactors.deb
        mode: "0644"
      when: haactors_package | length > 0

    - name: Install the package file
      ansible.builtin.apt:
        deb: /var/cache/haactors.deb
        allow_downgrade: "{{ haactors_variables.version | length > 0 }}"
      when: haactors_package | length > 0

    - name: Remove the package file
      ansible.builtin.file:
        path: /var/cache/haactors.deb
        state: absent
      when: haactors_package | length > 0

- name: Upgrade the running nodes
  when: haactors_plan.behind | length > 0 and not ansible_check_mode
  block:
    - name: Upgrade all nodes in place
      haactors.cluster.upgrade:
      register: haactors_upgrade
      when: haactors_is_leader

    - name: Drain and upgrade each node in turn
      ansible.builtin.include_tasks: in_turn.yml
      vars:
        haactors_turn_command: [haactors, upgrade]
      loop: "{{ haactors_plan.behind }}"
      loop_control:
        loop_var: haactors_turn
      when: inventory_hostname == haactors_turn and hostvars[haactors_plan.leader].haactors_upgrade.needs_drain
