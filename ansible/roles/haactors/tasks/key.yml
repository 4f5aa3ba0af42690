---
- name: Report the key
  ansible.builtin.debug:
    msg: "{{ haactors_key_file }} would be written."
  when: ansible_check_mode and haactors_own.key | length == 0
  changed_when: true

- name: Write the key
  when: not ansible_check_mode
  block:
    - name: Create the key of a new cluster
      ansible.builtin.command:
        argv: [haactors, cluster-key]
        creates: "{{ haactors_key_file }}"
      when: haactors_plan.key_holder | length == 0 and haactors_is_leader

    - name: Read the key
      ansible.builtin.slurp:
        src: "{{ haactors_key_file }}"
      delegate_to: "{{ haactors_plan.key_holder or haactors_plan.leader }}"
      register: haactors_key
      run_once: true # noqa run-once[task]
      no_log: true

    - name: Copy the key to the hosts that have none
      ansible.builtin.copy:
        content: "{{ haactors_key.content | b64decode }}"
        dest: "{{ haactors_key_file }}"
        owner: "{{ haactors_own.user }}"
        mode: "0600"
      when: haactors_own.key | length == 0
      no_log: true
      diff: false
