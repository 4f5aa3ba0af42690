#!/usr/bin/python
DOCUMENTATION = """
module: repository_info
short_description: Find the newest version of HaActors in an apt repository
description:
  - It leaves the state of apt as it is.
author: HaActors contributors
options:
  url:
    description: The URL of the repository.
    type: str
    required: true
  public_key:
    description: The text of its C(haactors.asc).
    type: str
    required: true
"""

EXAMPLES = """
- name: Find the newest version
  haactors.cluster.repository_info:
    url: https://apt.example.com
    public_key: "{{ lookup('file', 'haactors.asc') }}"
"""

RETURN = """
version: { description: The version of the package., returned: success, type: str }
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import repository


def main():
    module = AnsibleModule(
        argument_spec={"url": {"type": "str", "required": True}, "public_key": {"type": "str", "required": True, "no_log": False}},
        supports_check_mode=True)
    try:
        module.exit_json(version=repository.find_newest_version(module, module.params["url"], module.params["public_key"]))
    except repository.RepositoryError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
