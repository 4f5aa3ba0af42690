#!/usr/bin/python
DOCUMENTATION = """
module: config
short_description: Apply the shared configuration to all nodes of a cluster
description:
  - Runs on one node. The cluster validates the text, activates it node by node, and rolls it back if a service goes down.
  - Supports check mode and diff. Its messages name the variables of the role C(haactors.cluster.haactors).
author: HaActors contributors
extends_documentation_fragment: haactors.cluster.text
options:
  files:
    description: Files on this node that replace the cluster's version. One that no shared key names is left out.
    type: list
    elements: str
    default: []
  allow_removal:
    description: Consents to the removal of an address or a frontend.
    type: bool
    default: false
  allow_minority:
    description: Applies the text without a majority of the nodes, at the risk of a conflict.
    type: bool
    default: false
  nodes:
    description: The number of members for which to wait first, for up to two minutes.
    type: int
    default: 1
"""

EXAMPLES = """
- name: Apply the configuration
  haactors.cluster.config:
    content: "{{ lookup('template', 'cluster.conf.j2') | haactors.cluster.hocon }}"
    files: [/etc/haactors/users]
  run_once: true
"""

RETURN = """
errors: { description: Why the text was refused or rolled back., returned: always, type: list }
report: { description: The other lines for the user., returned: always, type: list }
changes: { description: The changed values., returned: if the text is valid, type: list }
removed: { description: "The removed addresses, frontends, ports and sites.", returned: if the text is valid, type: list }
published: { description: The files that a shared key names., returned: if a node runs, type: list }
"""

import os
import pathlib
import re

from ansible.module_utils.basic import AnsibleModule

from ..module_utils import messages, preview, text as common
from ..module_utils.machine import Service
from ..module_utils.node import Node, wait_until

FIRST_CHECK_SECONDS = 5

# With this line of config export, the cluster would refuse every change after the first as outdated.
EXPORT_HEADER = re.compile(r"^[ \t]*# Based on cluster revision .*Keep this line\.", re.MULTILINE)
UNNAMED_FILE = re.compile(r"-publish (.+?): must be or contain a shared file")


def list_lacking_files(text):
    """Returns the cluster's files that the text names and this machine lacks. A generated list may exist only on another node."""
    # A node unpacks each set of its revisions' files into a folder, below which they have their original paths.
    folders = pathlib.Path("/var/lib/haactors").glob("config-*/files/*")
    shared = {f"/{file.relative_to(folder)}" for folder in folders for file in folder.rglob("*") if file.is_file()}
    return sorted(path for path in shared if path in text and not os.path.lexists(path))


def apply(module, node, text):
    """Returns the result, and the published files. Only the node knows which files the text names, and it refuses others up front."""
    arguments = ["config", "apply", "-", "--comment", "ansible", "--wait-for-nodes", str(module.params["nodes"])]
    arguments += ["--allow-removal"] if module.params["allow_removal"] else []
    arguments += ["--allow-minority"] if module.params["allow_minority"] else []
    arguments += ["--dry-run"] if module.check_mode else []

    def publish(files):
        return node.change(arguments + [word for file in files for word in ("--publish", file)], text)

    files = [os.path.normpath(file) for file in module.params["files"]]
    result = publish(files)
    unnamed = [] if result["ok"] else UNNAMED_FILE.findall(result["message"])
    if unnamed:
        files = [file for file in files if file not in unnamed]
        result = publish(files)
    return result, files


def find_outages(node):
    """The cluster rolls back only what was served before, so a new site may have no working server."""
    rows = []

    def is_checked():
        rows[:] = node.show("lb", "show") or []
        return all(row["state"] != "starting" for row in rows)

    wait_until(is_checked, FIRST_CHECK_SECONDS)
    backends = {}
    for row in rows:
        backends.setdefault(row["backend"], []).append(row)
    return [
        f"Warning: {servers[0].get('target') or backend} has no usable server: "
        + ", ".join(f"{row['address']} ({row['check'] or 'no response yet'})" for row in servers)
        for backend, servers in backends.items() if all(row["state"] in ("down", "starting") for row in servers)
    ]


def main():
    module = AnsibleModule(
        argument_spec={
            **common.ARGUMENTS,
            "files": {"type": "list", "elements": "str", "default": []},
            "allow_removal": {"type": "bool", "default": False},
            "allow_minority": {"type": "bool", "default": False},
            "nodes": {"type": "int", "default": 1},
        },
        supports_check_mode=True)
    service = Service(module)
    node = Node(module)
    text = EXPORT_HEADER.sub("", common.read_content(module))

    def finish(errors, report, **result):
        errors, report = (messages.place(lines, "haactors_config", module.params["has_lines"]) for lines in (errors, report))
        common.finish(module, errors, report, **result)

    if module.check_mode and not service.running:
        errors, notes = preview.Preview(module, service, text).judge_without_node()
        finish(errors, notes if errors else ["The configuration would be applied.", *notes], changed=True)

    lacking = list_lacking_files(text)
    # The fetch fails for a file that only an earlier revision has. The apply then reports it as missing.
    fetched = [path for path in lacking if not module.check_mode and node.run(["config", "fetch", path])[0] == 0]
    result, published = apply(module, node, text)
    lines = messages.translate(result["message"])
    errors, report = ([], lines) if result["ok"] else (lines, [])
    removed = result.get("removed", [])
    if module.check_mode and errors:
        module.params["pending_files"] += lacking
        errors, report = preview.Preview(module, service, text).judge(errors)
    # A dry run lists these, but does not refuse them.
    elif module.check_mode and not module.params["allow_removal"] and any(each.startswith(("address ", "frontend ")) for each in removed):
        errors, report = ["The change removes addresses or frontends. If that is intended, set haactors_allow_removal."], []

    differs = result.get("differs", False)
    copied = ", ".join(path for path in published if path in module.params["pending_files"])
    if copied and result["ok"] and module.check_mode:
        report.append(f"This preview leaves out the new content of {copied}.")
    elif copied and result["ok"] and not differs:
        # An earlier run or another node has published it.
        report = [f"The cluster has the new content of {copied}, and needs no further change."]
    report = [f"Fetched the cluster's {path}" for path in fetched] + [f"Removes {each}" for each in removed] + report
    report += [f"Warning: not reached: {name}" for name in result.get("unreached", [])]
    report += messages.translate("\n".join(result.get("warnings", [])))
    if result["ok"] and differs and not module.check_mode:
        report += find_outages(node)
    is_excused = not result["ok"] and not errors
    finish(errors, report, changed=bool(differs or fetched or is_excused), changes=result.get("changes", []), removed=removed,
           published=published)


if __name__ == "__main__":
    main()
