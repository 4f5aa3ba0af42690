"""Reads the state of this machine that needs no running node: its package, service, addresses and files."""
import fcntl
import json
import os
import re
import socket
import struct

NODE_FILE = "/etc/haactors/node.conf"
KEY_FILE = "/etc/haactors/cluster.key"
PROGRAMS = "/usr/lib/haactors"
ROLE_MARK = "# Written by the Ansible role"
SIOCGIFADDR = 0x8915  # linux/sockios.h


def read(path):
    try:
        with open(path, encoding="utf-8", errors="replace", newline="") as file:
            return file.read()
    except FileNotFoundError:
        return ""


def query(module, *command):
    """Returns the output, or None if the command is missing or fails."""
    if module.get_bin_path(command[0]) is None:
        return None
    status, output, _ = module.run_command(list(command), expand_user_and_vars=False)
    return output if status == 0 else None


class Service:
    """The package and its systemd unit. A version is empty if nothing is installed, or nothing runs."""

    def __init__(self, module):
        properties = query(module, "systemctl", "show", "haactors", "--property=MainPID,ActiveState,UnitFileState,User") or ""
        unit = dict(line.split("=", 1) for line in properties.splitlines())
        package = query(module, "dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", "haactors") or ""
        status, _, version = package.partition(" ")
        self.installed = version if status == "installed" else ""
        self.is_enabled = unit.get("UnitFileState") == "enabled"
        self.user = unit.get("User") or "root"
        self.process = int(unit["MainPID"]) if unit.get("ActiveState") in ("active", "reloading") else 0
        self.running = find_version(self.process) if self.process else ""

    def read_environment(self):
        entries = read(f"/proc/{self.process}/environ").split("\0")
        return dict(entry.split("=", 1) for entry in entries if "=" in entry)


def find_version(process):
    """The package runs each version from a folder of that name."""
    match = re.search(rf"{PROGRAMS}/([^/]+)/", os.path.realpath(f"/proc/{process}/exe"))
    return match[1] if match else "unpackaged"


def read_written_keys(text):
    """Returns the address, the interface and the seeds that the role has written into a node's file."""
    if not text.startswith(ROLE_MARK):
        return {}
    # The role's own lines come first.
    lines = dict(re.findall(r"^ha\.(node\.address|node\.interface|cluster\.seeds) = (.*)", text, re.MULTILINE)[::-1])
    return {key: json.loads(value) for key, value in lines.items() if value[:1] in "\"["}


def read_members():
    return json.loads(read("/var/lib/haactors/members.json") or "{}")


def find_address(given, ansible_host):
    """Returns the node's address and its interface. Either is empty if it is unknown."""
    addresses = list_addresses()
    enrolled = read_members().get("self") or {}
    # The primary address of an interface can be a VIP only while a node runs, and that node has recorded its own.
    recorded = read_written_keys(read(NODE_FILE)).get("node.address") or enrolled.get("address")
    address = given or recorded or choose_address(addresses, ansible_host)
    recorded_interface = enrolled.get("interface", "") if address == enrolled.get("address") else ""
    return address, addresses.get(address) or recorded_interface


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


def find_first_missing(path):
    """Returns the path, or the uppermost of its folders that is missing too."""
    folder = os.path.dirname(path)
    return path if not folder or os.path.lexists(folder) else find_first_missing(folder)
