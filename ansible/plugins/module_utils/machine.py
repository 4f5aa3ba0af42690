"""survey.py HOST ADDRESS ANSIBLE_HOST [FILE...]: prints the state of this machine as JSON. It changes nothing, and prints no secret."""
import fcntl
import hashlib
import json
import os
import re
import socket
import struct
import subprocess
import sys

ROLE_MARK = "# Written by the Ansible role"
SIOCGIFADDR = 0x8915  # linux/sockios.h


def run(*command):
    """Returns the output, or None if the command fails."""
    try:
        result = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)
    except FileNotFoundError:
        return None
    return result.stdout if result.returncode == 0 else None


def read(path):
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def list_addresses():
    """Maps each interface's primary IPv4 address and its global IPv6 addresses to it. An empty machine may lack iproute2."""
    found = {}
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as handle:
        for _, name in socket.if_nameindex():
            try:
                found[socket.inet_ntoa(fcntl.ioctl(handle, SIOCGIFADDR, struct.pack("40s", name.encode()))[20:24])] = name
            except OSError:
                continue
    for address, _, _, scope, _, name in map(str.split, read("/proc/net/if_inet6").splitlines()):
        if scope == "00":
            found[socket.inet_ntop(socket.AF_INET6, bytes.fromhex(address))] = name
    return {address: name for address, name in found.items() if name != "lo"}


def choose_address(addresses, ansible_host):
    routed = [row[0] for row in map(str.split, read("/proc/net/route").splitlines()) if row[1] == row[7] == "00000000"]
    choices = [address for address, name in addresses.items() if name in routed] or [each for each in addresses if each == ansible_host]
    if not choices and len(set(addresses.values())) == 1:
        choices = list(addresses)
    return choices[0] if choices else ""


def find_running_version(process):
    """The package runs each version from a folder of that name."""
    if process == "0":
        return ""
    match = re.search(r"/usr/lib/haactors/([^/]+)/", os.path.realpath(f"/proc/{process}/exe"))
    return match[1] if match else "unpackaged"


def find_first_missing(path):
    """Returns the path, or the uppermost of its folders that is missing too."""
    folder = os.path.dirname(path)
    return path if not folder or os.path.lexists(folder) else find_first_missing(folder)


def survey(host, address, ansible_host, *files):
    properties = run("systemctl", "show", "haactors", "--property=MainPID,ActiveState,UnitFileState,User") or ""
    unit = dict(line.split("=", 1) for line in properties.splitlines())
    status, _, version = (run("dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", "haactors") or "").partition(" ")
    running = find_running_version(unit["MainPID"]) if unit.get("ActiveState") in ("active", "reloading") else ""
    text = read("/etc/haactors/node.conf")
    is_ours = text.startswith(ROLE_MARK)
    written = dict(re.findall(r"^ha\.(node\.address|node\.interface|cluster\.seeds) = (.*)", text, re.MULTILINE)[::-1]) if is_ours else {}
    written = {key: json.loads(value) for key, value in written.items() if value[:1] in "\"["}
    record = json.loads(read("/var/lib/haactors/members.json") or "{}")
    enrolled = record.get("self") or {}
    key = read("/etc/haactors/cluster.key").strip()

    addresses = list_addresses()
    # The primary address of an interface can be a VIP only while a node runs, and that node has recorded its own.
    address = address or written.get("node.address") or enrolled.get("address") or choose_address(addresses, ansible_host)
    nodes = json.loads(run("haactors", "node", "show", "-o", "json") or "[]") if running else []
    nodes = [{"name": row["name"], "ip": row["address"].rpartition(":")[0].strip("[]"), "status": row["status"], "drained": row["drained"]}
             for row in nodes]
    history = run("haactors", "config", "history", "-o", "json") if running and not is_ours else None
    missing = [file for file in files if not os.path.lexists(file)]
    return {
        "host": host,
        "address": address,
        "interface": addresses.get(address) or (enrolled.get("interface", "") if address == enrolled.get("address") else ""),
        "installed": version if status == "installed" else "",
        "running": running,
        "is_enabled": unit.get("UnitFileState") == "enabled",
        "is_member": bool(running or record),
        "user": unit.get("User") or "root",
        "file": "role" if is_ours else "foreign" if text.strip() or running else "none",
        "key": hashlib.sha256(key.encode()).hexdigest()[:16] if key else "",
        "seeds": written.get("cluster.seeds", []),
        "name": next((row["name"] for row in nodes if row["ip"] == address), ""),
        "nodes": nodes,
        # Only for a foreign file. -1 if the node does not accept config apply.
        "revision": -1 if history is None else max((row["revision"] for row in json.loads(history)), default=0),
        "missing": missing,
        "missing_roots": sorted(set(map(find_first_missing, missing))),
    }


print(json.dumps(survey(*sys.argv[1:])))
