"""scenario.py HAACTORS plain|stacked|single: nodes use every feature that depends on the kernel or on libnftables.

plain    two nodes on plain interfaces
stacked  also a VLAN over a bond, a bridge with br_netfilter, and IPVS on a VIP
single   one node serves a VIP

Run it as root in new network and mount namespaces. It exits with 0 if every check holds. NODE_LIBRARY_PATH names a folder with another
libnftables for the nodes.
"""
import contextlib, json, os, re, socket, subprocess, sys, tempfile, time
from network import *

PROGRAM, KIND = os.path.abspath(sys.argv[1]), sys.argv[2]
IS_STACKED = KIND == "stacked"
MAIN, MAIN6, SPREAD, SPREAD6, DIRECT, SILENT = ip(101), ip6(101), ip(102), ip6(102), ip(104), ip(105)
BRIDGED, VIRTUAL_MAC = ip(101, 95), ip(103, 95)
SERVICES = {
    "proxy": (MAIN, 700), "IPv6": (MAIN6, 700), "NAT": (MAIN, 701), "direct routing": (DIRECT, 7000),
    **({"bridge": (BRIDGED, 700), "virtual MAC": (VIRTUAL_MAC, 700), "IPVS": (DIRECT, 7001)} if IS_STACKED else {}),
}
LIBRARIES = os.environ.get("NODE_LIBRARY_PATH", "")
folder = tempfile.TemporaryDirectory()
processes, failures = {}, []


def path(name):
    return f"{folder.name}/{name}"


def check(holds, text):
    print("ok    " if holds else "FAILED", text, flush=True)
    if not holds:
        failures.append(text)


def until(condition, text, seconds=120):
    """Ends the scenario if the condition does not come to hold."""
    end = time.monotonic() + seconds
    while time.monotonic() < end and all(process.poll() is None for process in processes.values()):
        with contextlib.suppress(OSError, ValueError):
            if condition():
                return check(True, text)
        time.sleep(0.5)
    check(False, text)
    sys.exit(1)


def pbm(node, words):
    """Speaks the protocol of pbm, because starting that program is slow under emulation."""
    palette, command, *arguments = words.split()
    request = json.dumps(dict(type="run", palette=palette, command=command, arguments=arguments)).encode()
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(90)
        connection.connect(path(f"{node}.sock"))
        connection.sendall(len(request).to_bytes(4, "big") + request)
        stream, texts = connection.makefile("rb"), []
        while True:
            answer = json.loads(stream.read(int.from_bytes(stream.read(4), "big")))
            texts.append(answer["text"])
            if answer["final"]:
                return "\n".join(texts).strip()


def log(node):
    with open(path(f"{node}.log"), errors="replace") as file:
        return file.read()


def start(node, device, settings):
    os.mkdir(path(node))
    with open(path(f"{node}.conf"), "w") as file:
        file.write(f'ha {{\nnode {{ name = {node}, interface = {device} }}\nadmin.pbm.socket = "{path(node)}.sock"\n{settings}\n}}\n')
    with inside(node), open(path(f"{node}.log"), "w") as output:
        processes[node] = subprocess.Popen(
            [PROGRAM, "node", "--config", path(f"{node}.conf")], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
            env={**os.environ, "STATE_DIRECTORY": path(node), "LD_LIBRARY_PATH": LIBRARIES}, start_new_session=True)


def owns_all(node):
    addresses = [MAIN] + [BRIDGED, VIRTUAL_MAC] * IS_STACKED
    present = {each: on(each, "ip -o addr") for each in NODES}
    return all((f" {address}/" in present[each]) == (each == node) for each in NODES for address in addresses)


def move_to(node):
    def has_moved():
        if owns_all(node):
            return True
        pbm(node, f"vip move -vip main -node {node}")

    until(has_moved, f"{node} owns the VIPs")


def open_all(text):
    connections = {}

    def open_missing():
        for name, service in SERVICES.items():
            connections[name] = connections.get(name) or connect(*service)
        return all(connections.values())

    try:
        until(open_missing, text, 30)
    except SystemExit:
        print("no connection:", [name for name in connections if not connections[name]])
        raise
    return connections


def check_survival(connections, text):
    lost = [name for name, connection in connections.items() if not exchange(connection)]
    check(not lost, f"{text} {lost or ''}")


def run_single():
    device = create(is_stacked=False)
    serve("s", "", 7000)
    start("h1", device, f'''vips.main {{ id = 51, addresses = ["{MAIN}/24"] }}
        frontends.line {{ bind = "*:700", backend = lines }}
        frontends.nat {{ mode = kernel, bind = "{MAIN}:701", backend = lines }}
        backends.lines.servers.s.address = "{ip("s")}:7000"''')
    until(lambda: connect(MAIN, 700) and connect(MAIN, 701), "the proxy and NAT serve the VIP")
    until(lambda: "no capabilities, system call filter" in log("h1"), "the worker is confined")
    until(lambda: "main" in on("h1", f"{os.path.dirname(PROGRAM)}/pbm {path('h1.sock')} vip show"), "pbm lists the VIP")


def start_pair():
    if IS_STACKED:
        shell("modprobe -a br_netfilter ip_vs_rr")
    device = create(IS_STACKED)
    sysctl("s", "ipv4/conf/all/arp_ignore", 1)
    sysctl("s", "ipv4/conf/all/arp_announce", 2)
    batch("s", f"addr add {DIRECT}/32 dev lo")
    serve("s", "", 7000)
    serve("s", "", 7001)
    bridged = IS_STACKED * f'''vips.bridged {{ id = 54, interface = vmbr0, addresses = ["{BRIDGED}/24"], together = all }}
        vips.mac {{ id = 53, interface = vmbr0, addresses = ["{VIRTUAL_MAC}/24"], virtual-mac = on, together = all }}'''
    for node in NODES:
        batch(node, f"addr add {ip(200 + OCTETS[node])}/32 dev lo", "link add other type veth peer name end")
        on(node, "nft -f -", "table ip firewall {\nchain p {\ntype nat hook prerouting priority -100\ntcp dport 443 redirect to :8443\n}\n}\n")
        serve(node, ip(node), 8443)
        serve(node, ip(200 + OCTETS[node]), 2222)
        if IS_STACKED:
            on(node, "ipvsadm -R", f"-A -t {DIRECT}:7001 -s rr\n-a -t {DIRECT}:7001 -r {ip('s')}:7001 -g\n")
        start(node, device, f'''cluster.insecure = on, cluster.seeds = {json.dumps([f"{ip(each)}:4053" for each in NODES])}
            node.shutdown-timeout = 2s
            vips.main {{ id = 51, addresses = ["{MAIN}/24", "{DIRECT}/24", "{MAIN6}/64"], together = all }}
            vips.pool {{ id = 52, addresses = ["{SPREAD}/24", "{SPREAD6}/64"], spread = connections }}
            vips.silent {{ id = 55, addresses = ["{SILENT}/24"], accept = false, together = all }}
            {bridged}
            frontends.line {{ bind = ["*:700", "[::]:700"], backend = lines }}
            frontends.nat {{ mode = kernel, bind = "{MAIN}:701", backend = sticky }}
            frontends.stateless {{ mode = kernel, bind = "{MAIN}:702", backend = stateless }}
            frontends.replica {{ mode = kernel, replicate-connections = true, bind = "{MAIN}:703", backend = lines }}
            frontends.direct {{ mode = kernel, direct-routing = true, bind = "{DIRECT}:7000", backend = direct }}
            backends.lines.servers.s.address = "{ip("s")}:7000"
            backends.sticky {{ stick = "on src", servers.s.address = "{ip("s")}:7000" }}
            backends.stateless {{ balance = source, source-client = true, servers.s.address = "{ip("s")}:7000" }}
            backends.direct {{ balance = random, servers.s.address = "{ip("s")}:7000" }}''')
    until(lambda: all([row["status"] for row in json.loads(pbm(node, "node show -o json"))] == ["up", "up"] for node in NODES),
          "two nodes form a cluster")


def run_pair():
    start_pair()
    if LIBRARIES:
        with open(f"/proc/{processes['h1'].pid}/maps") as maps:
            check(f"{os.path.realpath(LIBRARIES)}/libnftables" in maps.read(), "h1 uses the given libnftables")
    notes = on("h1", f"LD_LIBRARY_PATH='{LIBRARIES}' {PROGRAM} check --config {path('h1.conf')}")
    check("is good" in notes and not re.search("unavailable|not tried", notes), f"haactors check loads all rule sets: {notes.strip()}")
    move_to("h1")
    for address in (SPREAD, SPREAD6):
        until(lambda: {exchange(connect(address, 700, client)) for client in CLIENTS[:10] for _ in range(2)} == {ip("h1"), ip("h2")},
              f"both nodes serve {address}")
    pbm("h2", f"ban add -network {ip(CLIENTS[-1])} -time 1h")
    until(lambda: f"{ip(CLIENTS[-1])} timeout" in on("h1", "nft list ruleset inet"), "a ban reaches the kernel of the other node")
    check(connect(ip("h1"), 443, seconds=20), "REDIRECT reaches the owner's own address")
    check(connect(ip(200 + OCTETS["h1"]), 2222, seconds=20), "an address on the owner's lo gets ARP replies")

    before = open_all("every service accepts connections")
    if IS_STACKED:
        logged = len(log("h2"))
        batch("sw", "link set h1p0 down")
        time.sleep(3)
        takeovers = re.findall(r"(?im)^.*\b(?:main|mac|bridged|silent)\b.*\bmaster\b.*", log("h2")[logged:])
        check(not takeovers and owns_all("h1"), f"a bond failover causes no takeover {takeovers or ''}")
        check_survival(before, "it keeps the connections")
    move_to("h2")
    check_survival(before, "a planned move keeps the connections")
    open_all("the new owner accepts connections")
    for node in NODES:
        status = pbm(node, "status show")
        check(not re.search("is unavailable|may be lost|is blocked", status), f"{node} reports no missing feature: {status}")

    batch("sw", *(f"link set h2p{port} down" for port in range(1 + IS_STACKED)))
    open_all("the survivor of a host loss accepts connections")


print(os.uname().release, os.uname().machine, KIND, flush=True)
try:
    os.chmod(folder.name, 0o755)
    run_single() if KIND == "single" else run_pair()
    processes["h1"].terminate()
    check(processes["h1"].wait(120) == 0 and "haactors" not in on("h1", "nft list tables"), "a node stops and leaves no table")
except BaseException:
    failures.append("incomplete")
    raise
finally:
    for name, process in processes.items():
        process.kill()
        process.wait()
        if failures:
            print(*(f"{name}: {line[:300]}" for line in log(name).splitlines()[-50:]), sep="\n")
    folder.cleanup()
sys.exit(1 if failures else 0)
