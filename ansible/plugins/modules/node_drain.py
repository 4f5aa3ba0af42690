#!/usr/bin/python
DOCUMENTATION = """
module: node_drain
short_description: Drain this node, or return it to service
description:
  - First waits until all nodes are up. A single node has no successor, and is left as it is. Supports check mode.
author: HaActors contributors
options:
  state:
    description:
      - C(drained) waits for the node's connections, and refuses the last node in service. C(ready) waits until no VIP is left to move.
      - C(up) only waits for the nodes.
    type: str
    choices: [drained, ready, up]
    required: true
  timeout:
    description: How long to wait for the connections.
    type: str
    default: 6m
  address:
    description: As for M(haactors.cluster.node_facts).
    type: str
    default: ""
  reached_at:
    description: As for M(haactors.cluster.node_facts).
    type: str
    default: ""
"""

EXAMPLES = """
- name: Drain the node
  haactors.cluster.node_drain:
    state: drained
"""

RETURN = ""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import machine, messages
from ..module_utils.node import Node, wait_until

MEMBER_WAIT_SECONDS = 240
MOVE_WAIT_SECONDS = 480


def wait_for_members(module, node):
    """Returns this node and the others."""
    address, _ = machine.find_address(module.params["address"], module.params["reached_at"])
    members = []

    def are_up():
        members[:] = node.list_members()
        return any(member["ip"] == address for member in members) and all(member["status"] == "up" for member in members)

    if not wait_until(are_up, MEMBER_WAIT_SECONDS):
        states = ", ".join(f"{member['name']} at {member['ip']} is {member['status']}" for member in members) or "the node does not run"
        module.fail_json(msg=f"After {MEMBER_WAIT_SECONDS} s, {address} is not in a cluster whose nodes are all up: {states}.")
    own = next(member for member in members if member["ip"] == address)
    return own, [member for member in members if member is not own]


def run(module, node, *arguments):
    status, output, errors = node.run(["node", *arguments])
    if status != 0:
        module.fail_json(msg="\n".join(messages.translate(errors or output)))


def main():
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["drained", "ready", "up"], "required": True},
            "timeout": {"type": "str", "default": "6m"},
            "address": {"type": "str", "default": ""},
            "reached_at": {"type": "str", "default": ""},
        },
        supports_check_mode=True)
    node, state = Node(module), module.params["state"]
    own, others = wait_for_members(module, node)
    if state == "up" or not others:
        module.exit_json(changed=False)

    if state == "drained":
        if not own["drained"] and all(member["drained"] for member in others):
            module.fail_json(msg=f"All other nodes are drained, so {own['name']} has no successor. Undrain one, and run the play again.")
        if not module.check_mode:
            run(module, node, "drain", own["name"], "--wait", "--timeout", module.params["timeout"])
        module.exit_json(changed=not own["drained"])

    if not module.check_mode:
        run(module, node, "undrain", own["name"])
        if not wait_until(lambda: node.show("vip", "plan") == [], MOVE_WAIT_SECONDS):
            module.fail_json(msg=f"VIPs are still left to move after {MOVE_WAIT_SECONDS} s; see haactors vip plan.")
    module.exit_json(changed=own["drained"])


if __name__ == "__main__":
    main()
