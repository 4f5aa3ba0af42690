#!/usr/bin/python
DOCUMENTATION = """
module: node_config
short_description: Write and reload a node's own file
description:
  - Writes C(/etc/haactors/node.conf), and keeps a copy of a file that it has not written.
  - A running node validates it first, and reloads it.
  - Supports check mode and diff. Its messages name the variables of the role C(haactors.cluster.haactors).
author: HaActors contributors
extends_documentation_fragment: haactors.cluster.text
options:
  address:
    description: The node's own address.
    type: str
    required: true
  interface:
    description: The interface of that address.
    type: str
    default: ""
  files:
    description: The files that only a later configuration may publish, and not the node's start.
    type: list
    elements: str
    default: []
  seeds:
    description: The addresses of all nodes.
    type: list
    elements: str
    required: true
"""

EXAMPLES = """
- name: Configure the node
  haactors.cluster.node_config:
    address: 10.0.0.11
    seeds: [10.0.0.11, 10.0.0.12]
    content: "{{ 'ha.log.level = debug' | haactors.cluster.hocon }}"
"""

RETURN = """
errors: { description: Why the text was refused., returned: always, type: list }
report: { description: The other lines for the user., returned: always, type: list }
changes: { description: The values that differ from the running node's., returned: if the text is valid, type: list }
lost_keys: { description: The local keys of the running node that the text lacks., returned: if the text is valid, type: list }
needs_restart: { description: Whether the change takes effect only with a restart., returned: if the text is valid, type: bool }
"""

import json
import os
import pwd
import re
import tempfile

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import messages, preview, text as common
from ..module_utils.machine import NODE_FILE, ROLE_MARK, Service, read, read_members
from ..module_utils.node import Node

# Unlike a plain reload, this one publishes no changed files. They go out with the shared configuration.
RELOAD = ["config", "reload", "--allow-restart", "--replaces", NODE_FILE]

LOCAL_KEY = re.compile(r"ha\.(node|cluster|admin|log)\.|akka\.|\S*\.unicast-peers")
# The node remembers its name, and the module writes the seeds.
KEPT_KEY = re.compile(r"ha\.(cluster\.seeds|node\.name)")


def list_own_lines(params):
    lines = [f"{ROLE_MARK} haactors.cluster.haactors. Keep this line. The cluster holds the sites and VIPs."]
    lines.append(f"ha.node.address = {json.dumps(params['address'])}")
    if params["interface"]:
        lines.append(f"ha.node.interface = {json.dumps(params['interface'])}")
    # A start does not publish these files. They go out with the shared configuration.
    lines += [f"# Deployed file: {path}" for path in sorted(params["files"])]
    return [*lines, f"ha.cluster.seeds = {json.dumps(params['seeds'])}", "ha.admin.apply.enabled = on"]


def list_lost_keys(node, changes):
    keys = [change.split()[1] for change in changes if change.startswith("- ")]
    # Without a revision, the file also has the shared keys.
    if keys and not any(row["revision"] for row in node.show("config", "history") or []):
        keys = [key for key in keys if LOCAL_KEY.match(key)]
    return [key for key in keys if not KEPT_KEY.match(key)]


def has_permissions(user):
    status = os.stat(NODE_FILE)
    return (status.st_uid, status.st_mode & 0o7777) == (pwd.getpwnam(user).pw_uid, 0o600)


def write(text, user):
    with tempfile.NamedTemporaryFile(dir=os.path.dirname(NODE_FILE), prefix=".node.conf-", delete=False) as file:
        os.fchown(file.fileno(), pwd.getpwnam(user).pw_uid, -1)
        file.write(text.encode())
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, NODE_FILE)


def main():
    module = AnsibleModule(
        argument_spec={
            **common.ARGUMENTS,
            "address": {"type": "str", "required": True},
            "interface": {"type": "str", "default": ""},
            "files": {"type": "list", "elements": "str", "default": []},
            "seeds": {"type": "list", "elements": "str", "required": True},
        },
        supports_check_mode=True)
    service = Service(module)
    node = Node(module)
    own_lines, content = list_own_lines(module.params), common.read_content(module)
    text = "\n".join([*own_lines, content])
    former = read(NODE_FILE)
    is_outdated = former != text or not has_permissions(service.user)

    def finish(errors, report, **result):
        variable, has_lines, first_line = "haactors_local_config", module.params["has_lines"], len(own_lines) + 1
        common.finish(module, *(messages.place(lines, variable, has_lines, first_line) for lines in (errors, report)), **result)

    if module.check_mode and not service.running:
        # A stopped member may have local keys that are valid only together with its revision.
        is_checked = content.strip() and not read_members()
        errors, notes = preview.Preview(module, service, text).judge_without_node() if is_checked else ([], [])
        finish(errors, notes, changed=is_outdated)

    draft = node.change([*RELOAD, "--draft", "-", "--dry-run"], text) if service.running else {"ok": True}
    if not draft["ok"]:
        errors = messages.translate(draft["message"])
        errors, notes = preview.Preview(module, service, text).judge(errors) if module.check_mode else (errors, [])
        finish(errors, notes, changed=is_outdated and not errors)

    differs, changes = draft.get("differs", False), draft.get("changes", [])
    result = {
        "changed": is_outdated or differs,
        "changes": changes,
        "lost_keys": list_lost_keys(node, changes),
        "needs_restart": draft.get("needsRestart", False),
    }
    report = ["The node needs a restart."] if result["needs_restart"] else []
    if module.check_mode:
        finish([], report, **result)

    if is_outdated:
        if former and not former.startswith(ROLE_MARK):
            result["backup_file"] = module.backup_local(NODE_FILE)
        write(text, service.user)
    if differs:
        reload = node.change([*RELOAD, "--draft", NODE_FILE])
        if not reload["ok"]:
            finish(messages.translate(reload["message"]), [], **result)
        if not result["needs_restart"]:
            report = [f"Reloaded: {', '.join(change.split()[1] for change in changes)}"]
    if not service.running:
        status, _, errors = node.run(["check", "--config", NODE_FILE])
        if status != 0:
            # A node that starts in the meantime needs a valid file.
            if former:
                write(former, service.user)
            finish([line for line in messages.translate(errors) if not line.startswith("note: ")], [], changed=not former)
    finish([], report, **result)


if __name__ == "__main__":
    main()
