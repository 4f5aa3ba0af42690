#!/usr/bin/python
DOCUMENTATION = """
module: node_facts
short_description: Gather the state of a machine and of its node
description:
  - Also works on a machine without the package. It changes nothing, and returns no secret.
author: HaActors contributors
options:
  address:
    description: The node's address. The default is the one that it has used so far, or that of the interface with the default route.
    type: str
    default: ""
  reached_at:
    description: The address that Ansible connects to. It is the node's if the machine has no default route.
    type: str
    default: ""
  files:
    description: The files to look for.
    type: list
    elements: str
    default: []
"""

EXAMPLES = """
- name: Gather the node's facts
  haactors.cluster.node_facts:
"""

RETURN = """
ansible_facts:
  description: Has the one fact C(haactors_facts), with these keys.
  returned: always
  type: dict
  contains:
    address: { description: The node's address. Empty if there is no obvious one., type: str }
    interface: { description: The interface of that address., type: str }
    installed: { description: The version of the package. Empty without one., type: str }
    running: { description: "The version of the node, or C(unpackaged). Empty if it is stopped.", type: str }
    is_enabled: { description: Whether the service starts with the machine., type: bool }
    is_member: { description: Whether the node runs or has run., type: bool }
    user: { description: The account of the service., type: str }
    file: { description: "Who has written node.conf: C(role), C(foreign) or C(none).", type: str }
    key: { description: A fingerprint of the cluster key. Empty without one., type: str }
    seeds: { description: The seeds that the role has written., type: list }
    nodes: { description: "The members, each with C(name), C(ip), C(status) and C(drained).", type: list }
    revision: { description: The revision of a node with a foreign file. -1 for other nodes and without config apply., type: int }
    missing: { description: The files that do not exist., type: list }
    missing_folders: { description: Their folders that do not exist., type: list }
    missing_roots: { description: "For each of them, the uppermost part of its path that does not exist.", type: list }
"""

import hashlib
import os

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import machine
from ..module_utils.node import Node


def find_author(text, service):
    if text.startswith(machine.ROLE_MARK):
        return "role"
    return "foreign" if text.strip() or service.running else "none"


def main():
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str", "default": ""},
            "reached_at": {"type": "str", "default": ""},
            "files": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True)
    service, node = machine.Service(module), Node(module)
    text, key = machine.read(machine.NODE_FILE), machine.read(machine.KEY_FILE).strip()
    address, interface = machine.find_address(module.params["address"], module.params["reached_at"])
    author = find_author(text, service)
    history = node.show("config", "history") if service.running and author == "foreign" else None
    missing = [file for file in module.params["files"] if not os.path.lexists(file)]
    module.exit_json(ansible_facts={"haactors_facts": {
        "address": address,
        "interface": interface,
        "installed": service.installed,
        "running": service.running,
        "is_enabled": service.is_enabled,
        "is_member": bool(service.running or machine.read_members()),
        "user": service.user,
        "file": author,
        "key": hashlib.sha256(key.encode()).hexdigest()[:16] if key else "",
        "seeds": machine.read_written_keys(text).get("cluster.seeds", []),
        "nodes": node.list_members() if service.running else [],
        "revision": -1 if history is None else max((row["revision"] for row in history), default=0),
        "missing": missing,
        "missing_folders": sorted({folder for folder in map(os.path.dirname, missing) if not os.path.lexists(folder)}),
        "missing_roots": sorted(set(map(machine.find_first_missing, missing))),
    }})


if __name__ == "__main__":
    main()
