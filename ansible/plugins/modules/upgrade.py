#!/usr/bin/python
DOCUMENTATION = """
module: upgrade
short_description: Activate the installed package on all nodes
description:
  - Runs on one node. If an upgrade in place would interrupt clients, it changes nothing and returns C(needs_drain).
author: HaActors contributors
"""

EXAMPLES = """
- name: Upgrade all nodes
  haactors.cluster.upgrade:
  run_once: true
"""

RETURN = """
needs_drain: { description: Whether the nodes have to be drained and upgraded in turn instead., returned: success, type: bool }
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import messages
from ..module_utils.node import Node


def main():
    module = AnsibleModule(argument_spec={})
    result = Node(module).change(["upgrade", "--all"])
    message, needs_drain = "\n".join(messages.translate(result["message"])), bool(result.get("needsDrain"))
    if not result["ok"] and not needs_drain:
        module.fail_json(msg=message)
    module.exit_json(changed=result["ok"], needs_drain=needs_drain, msg=message)


if __name__ == "__main__":
    main()
