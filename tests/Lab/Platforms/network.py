"""A switch with the nodes h1 and h2, a server s and a client c. The namespaces have no way out, and end with the process."""
import contextlib, ctypes, socket, subprocess, threading

NODES = ["h1", "h2"]
OCTETS = dict(h1=11, h2=12, s=21, c=50)
CLIENTS = range(50, 62)
CLONE_NEWNET = 0x40000000
libc = ctypes.CDLL(None)


def ip(host, network=94):
    return f"10.{network}.0.{OCTETS.get(host, host)}"


def ip6(host):
    return f"fd94::{OCTETS.get(host, host)}"


def enter(host):
    with open(f"/run/netns/{host}") as file:
        assert libc.setns(file.fileno(), CLONE_NEWNET) == 0


@contextlib.contextmanager
def inside(host):
    enter(host)
    try:
        yield
    finally:
        enter("c")


def shell(command, input=None):
    result = subprocess.run(command, shell=True, capture_output=True, text=True, timeout=180, input=input)
    if result.returncode:
        raise RuntimeError(f"{command}: exit status {result.returncode}: {result.stdout}{result.stderr}")
    return result.stdout + result.stderr


def on(host, command, input=None):
    with inside(host):
        return shell(command, input)


def batch(host, *lines):
    on(host, "ip -batch -", "\n".join(lines) + "\n")


def sysctl(host, path, value):
    with inside(host), open(f"/proc/sys/net/{path}", "w") as file:
        file.write(str(value))


def create(is_stacked):
    """Returns the nodes' interface. If stacked, that is VLAN 10 over a bond, and the bridge vmbr0 has VLAN 20 of the bond as its port."""
    shell("mkdir -p /run/netns; mount -t tmpfs none /run/netns; ip -batch -", "".join(f"netns add {name}\n" for name in ["sw", *OCTETS]))
    batch("sw", "link add br0 type bridge mcast_snooping 0", "link set br0 up")
    for family in ("iptables", "ip6tables", "arptables"):
        with contextlib.suppress(FileNotFoundError):
            sysctl("sw", f"bridge/bridge-nf-call-{family}", 0)
    for host in reversed(OCTETS):
        sysctl(host, "ipv6/conf/default/accept_dad", 0)
        is_bonded = is_stacked and host in NODES
        for port in range(1 + is_bonded):
            batch("sw", f"link add {host}p{port} type veth peer name eth{port} netns {host}", f"link set {host}p{port} master br0 up")
        device = "bond0" if is_bonded else "eth0"
        lines = ["link set lo up"]
        if is_bonded:
            lines += ["link add bond0 type bond mode active-backup miimon 100 downdelay 200"]
            lines += ["link set eth0 master bond0", "link set eth1 master bond0"]
        lines += [f"link set {device} up"]
        if is_stacked:
            lines += [f"link add link {device} name vlan{vlan} up type vlan id {vlan}" for vlan in (10, 20)]
            lines += ["link add vmbr0 up type bridge mcast_snooping 0", "link set vlan20 master vmbr0", f"addr add {ip(host, 95)}/24 dev vmbr0"]
            device = "vlan10"
        for octet in CLIENTS if host == "c" else [host]:
            lines += [f"addr add {ip(octet)}/24 dev {device}", f"addr add {ip6(octet)}/64 dev {device}"]
        batch(host, *lines)
    return device


def serve(host, address, port):
    """Replies to each line with the address of the other end."""
    with inside(host):
        listener = socket.create_server((address, port))

    def reply(connection, peer):
        with contextlib.suppress(OSError), connection:
            for _ in connection.makefile("rb"):
                connection.sendall(peer[0].encode() + b"\n")

    def accept():
        for _ in range(10_000):
            threading.Thread(target=reply, args=listener.accept(), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()


def exchange(connection, seconds=20):
    """The server's reply to a line of several segments, or None."""
    with contextlib.suppress(OSError, AttributeError):
        connection.settimeout(seconds)
        connection.sendall(b"." * 4000 + b"\n")
        return connection.recv(99).decode().strip() or None


def connect(address, port, client=CLIENTS[0], seconds=3):
    """A connection that has exchanged a line, or None."""
    source = ip6(client) if ":" in address else ip(client, int(address.split(".")[1]))
    with contextlib.suppress(OSError):
        connection = socket.create_connection((address, port), seconds, (source, 0))
        return connection if exchange(connection, seconds) else None
