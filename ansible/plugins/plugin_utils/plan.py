"""The decisions of a run, from the facts and the variables of the hosts. Nothing here has an effect.

The group has all hosts of the cluster. The targets are those of them that the play writes to. The leader is the target that runs the
commands for the whole cluster, and supplies the shared texts.
"""
import re

from ..module_utils.machine import NODE_FILE

OLDEST_RELEASE = "0.13"


def to_numbers(version):
    """A version is MAJOR.MINOR.PATCH+TIME.COMMIT."""
    return [int(number) for number in re.findall(r"[0-9]+", version)[:4]]


class Plan:
    def __init__(self, group, targets, facts, variables, newest):
        """facts has the result of node_facts for each reachable host, and variables that of read_variables. newest is the repository's."""
        self.targets, self.facts, self.variables, self.newest = targets, facts, variables, newest
        self.unreachable = [host for host in group if host not in facts]
        self.running = [host for host in facts if facts[host]["running"]]
        self.members = [host for host in facts if facts[host]["is_member"]]
        self.rows = [row for host in self.running for row in facts[host]["nodes"]]
        self.leader = next((host for host in targets if host in self.running), targets[0])
        self.version = self.choose_version(self.leader)
        self.behind = [host for host in targets if facts[host]["running"] not in ("", self.version)]
        self.outdated = [host for host in targets if facts[host]["installed"] != self.version or host in self.behind]

    def describe(self):
        adopted = [self.facts[host] for host in self.targets if self.facts[host]["file"] == "foreign" and host in self.running]
        key_holders = [host for host in self.facts if self.facts[host]["key"]]
        lacks_key = any(host not in key_holders for host in self.targets)
        return {
            "leader": self.leader,
            "version": self.version,
            "outdated": self.outdated,
            "behind": self.behind,
            "seeds": self.list_seeds(),
            "running_count": len(self.running),
            "final_count": len({*self.running, *self.targets}),
            "adopts": bool(adopted),
            "lacks_revision": any(each["revision"] == 0 for each in adopted),
            # Members without any key use TLS, or no authentication.
            "writes_key": lacks_key and bool(key_holders or not self.members),
            "key_holder": next(iter(key_holders), ""),
            "report": list(dict.fromkeys(self.list_warnings())),
        }

    def choose_version(self, host):
        installed = next((each["installed"] for each in self.facts.values() if each["installed"]), "")
        return self.variables[host]["release"]["version"] or self.newest or installed

    def list_seeds(self):
        seeds = {self.facts[host]["address"] for host in self.targets + self.members} | {row["ip"] for row in self.rows}
        # The earlier seeds are dropped only if the cluster itself has listed its members.
        if self.unreachable or not self.running:
            seeds |= {seed for each in self.facts.values() for seed in each["seeds"]}
        return sorted(seeds - {""})

    def list_down(self):
        # An empty machine may be listed as a seed that is down.
        stopped = [each["address"] for each in self.facts.values() if not each["running"]]
        listed = [row["name"] for row in self.rows if row["status"] != "up" and row["ip"] not in stopped]
        return list(dict.fromkeys(self.unreachable + [host for host in self.members if host not in self.running] + listed))

    def list_warnings(self):
        for host in self.targets:
            yield from self.variables[host]["notes"]
        for name, used in self.variables[self.leader]["fingerprints"].items():
            others = [host for host, each in self.variables.items() if each["fingerprints"].get(name, used) != used]
            if others:
                yield (f"Warning: {name} differs between {self.leader} and {', '.join(others)}, but all nodes get the text of "
                       f"{self.leader}. Remove the host's variables from it, or put what differs into haactors_local_config.")

    def find_faults(self):
        yield from self.find_version_faults()
        if len({each["key"] for each in self.facts.values()} - {""}) > 1:
            yield "The hosts have different cluster keys, so they are not one cluster. The role never replaces a key."
        for host in self.targets:
            yield from (f"{host}: {fault}" for fault in self.find_host_faults(host))
        new = [host for host in self.targets if host not in self.members]
        if new or self.outdated:
            yield from self.find_absences(f"Adding {', '.join(new)}" if new else f"Installing {self.version}")

    def find_version_faults(self):
        if not self.version:
            yield "There is no package to install. Set haactors_package or haactors_repository."
            return
        for host in self.targets:
            if self.choose_version(host) != self.version:
                yield f"All hosts need one version, but {host} would get {self.choose_version(host)}, and {self.leader} {self.version}."
        if all(self.variables[host]["version"] for host in self.targets):
            return
        for host, each in self.facts.items():
            if to_numbers(each["installed"]) > to_numbers(self.version):
                yield f"{host} has the later version {each['installed']}. To go back, set haactors_version to {self.version}."

    def find_host_faults(self, host):
        own = self.facts[host]
        if not own["address"]:
            yield "haactors_address must be set, because the host has neither a default route nor a single interface."
        elif sum(each["address"] == own["address"] for each in self.facts.values()) > 1:
            yield f"haactors_address must be set, because another host has {own['address']} too."
        if own["running"] == "unpackaged":
            yield "The running node is not from the Debian package."
        elif own["running"] and to_numbers(own["running"]) < to_numbers(OLDEST_RELEASE):
            yield f"The node runs {own['running']}. First upgrade all nodes to {OLDEST_RELEASE}, with the collection of that release."
        elif own["file"] == "foreign" and own["running"] and own["revision"] < 0:
            yield ("The node runs its own file, without config apply. Run haactors invite on it, or set ha.admin.apply.enabled = on in a "
                   "cluster with a key.")
        elif own["file"] == "foreign" and not own["running"] and not self.variables[host]["allows_removal"]:
            yield f"{NODE_FILE} is not from this role. Start the node, so that the role can compare it, or set haactors_allow_removal."

    def find_absences(self, change):
        if down := self.list_down():
            yield (f"{change} needs all nodes, but these are down or unreachable: {', '.join(down)}. If one will not return, remove it "
                   "from the inventory, and run haactors node forget with its name on a running node.")
        for host in self.running:
            running = self.facts[host]["running"]
            if host not in self.targets and running != self.version:
                yield f"{change} would leave {host} with version {running}. Run the play on all hosts, without --limit or serial."
