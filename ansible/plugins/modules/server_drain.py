#!/usr/bin/python
DOCUMENTATION = """
module: server_drain
short_description: Drain a server in all backends, or return it to service
description:
  - Runs on any node, and acts on the whole cluster. Supports check mode.
author: HaActors contributors
options:
  server:
    description: C(HOST:PORT), or C(HOST) for all its ports. An IPv6 address needs brackets only before a port.
    type: str
    required: true
  state:
    description:
      - C(drained) waits for the server's sessions. C(ready) waits until it passes its health checks.
      - C(canary) returns a drained server to service in steps, and fails unless it does as well as the others.
    type: str
    choices: [drained, ready, canary]
    required: true
  canary_options:
    description: Options of C(haactors server canary), without their dashes. Only for I(state=canary).
    type: dict
    default: {}
  allow_outage:
    description: Also drains the last usable server of a backend.
    type: bool
    default: false
"""

EXAMPLES = """
- name: Drain the server
  haactors.cluster.server_drain:
    server: 10.0.0.21
    state: drained
  delegate_to: lb1
"""

RETURN = """
was_drained: { description: Whether the server had a drain before., returned: success, type: bool }
verdict: { description: "passed, failed or too-little-traffic.", returned: if a canary has a verdict, type: str }
"""

import ipaddress

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node import Node, wait_until

HEALTH_WAIT_SECONDS = 200


def split(address):
    """Returns the host in one spelling, and the port, which may be empty."""
    host, port = address, ""
    if address.startswith("["):
        host, _, port = address[1:].partition("]")
    elif address.count(":") == 1:
        host, port = address.split(":")
    try:
        host = str(ipaddress.ip_address(host))
    except ValueError:
        host = host.lower()
    return host, port.lstrip(":")


def select(rows, server):
    host, port = split(server)
    return [row for row in rows if split(row["address"])[0] == host and port in ("", split(row["address"])[1])]


def list_served(rows):
    return {row["backend"] for row in rows if row["state"] == "up" and row["admin"] == "ready"}


def wait_for_health(module, node, server):
    failing = []

    def is_healthy():
        own = select(node.show("lb", "show") or [], server)
        failing[:] = [f"{row['address']} is {row['state']} ({row['check']})" for row in own
                      if row["admin"] == "ready" and row["state"] != "up"]
        return own and not failing

    if not wait_until(is_healthy, HEALTH_WAIT_SECONDS):
        reason = ", ".join(dict.fromkeys(failing)) or "the node no longer lists it"
        module.fail_json(msg=f"{server} is undrained, but not healthy after {HEALTH_WAIT_SECONDS} s: {reason}.")


def format_option(name, value):
    text = ",".join(map(str, value)) if isinstance(value, list) else value
    return f"--{name.replace('_', '-')}={text}"


def run_canary(module, node, target):
    options = [format_option(name, value) for name, value in module.params["canary_options"].items()]
    result = node.change(["server", "canary", target, *options])
    figures = {key: result[key] for key in ("verdict", "canary") if key in result}
    if not result["ok"]:
        module.fail_json(msg=result["message"], **figures)
    module.exit_json(changed=True, was_drained=True, msg=result["message"], **figures)


def main():
    module = AnsibleModule(
        argument_spec={
            "server": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["drained", "ready", "canary"], "required": True},
            "canary_options": {"type": "dict", "default": {}},
            "allow_outage": {"type": "bool", "default": False},
        },
        supports_check_mode=True)
    node, server, drains = Node(module), module.params["server"], module.params["state"] == "drained"
    is_canary = module.params["state"] == "canary"
    if module.params["canary_options"] and not is_canary:
        module.fail_json(msg="canary_options needs state: canary. In the playbook, set haactors_canary=true.")
    rows = node.show("lb", "show")
    if rows is None:
        module.fail_json(msg=f"The node does not list its servers: {node.run(['lb', 'show'])[2].strip()}. Set haactors_via to another.")
    own = select(rows, server)
    if not own:
        known = ", ".join(dict.fromkeys(row["address"] for row in rows)) or "none"
        module.fail_json(msg=f"{server} is not a server of the cluster. Set haactors_server to its HOST or HOST:PORT. The servers: {known}")

    needed = list_served(own) - list_served(row for row in rows if row not in own)
    if drains and needed and not module.params["allow_outage"]:
        names = sorted({row.get("target") or row["backend"] for row in own if row["backend"] in needed})
        module.fail_json(msg=f"{server} is the last usable server of {', '.join(names)}. To go on, set haactors_allow_outage.")

    was_drained = any(row["admin"] == "drain" for row in own)
    if not module.check_mode:
        # The node knows only its own spelling. A host stands for all its ports, also for those that a deployment adds.
        listed = own[0]["address"]
        target = listed if split(server)[1] else listed.rpartition(":")[0].strip("[]")
        if is_canary:
            run_canary(module, node, target)
        status, output, errors = node.run(["server", "drain", target, "--wait"] if drains else ["server", "undrain", target])
        if status != 0:
            consequence = f" {server} may stay drained; see haactors server show." if drains else ""
            module.fail_json(msg=(errors or output).strip() + consequence)
        if not drains:
            wait_for_health(module, node, server)
    module.exit_json(changed=any(row["admin"] == "ready" for row in own) if drains else was_drained, was_drained=was_drained)


if __name__ == "__main__":
    main()
