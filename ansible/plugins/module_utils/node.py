"""Runs the commands of this machine's node."""
import json
import time

POLL_SECONDS = 1


def wait_until(condition, seconds):
    """Returns whether the condition became true in time."""
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() >= end:
            return False
        time.sleep(POLL_SECONDS)
    return True


class Node:
    def __init__(self, module):
        self.module = module

    def run(self, arguments, text=None):
        """Returns the exit status, the output and the errors."""
        program = self.module.get_bin_path("haactors")
        if program is None:
            return 127, "", "haactors is not installed on this host"
        data = None if text is None else text.encode()
        return self.module.run_command([program, *arguments], data=data, binary_data=True, expand_user_and_vars=False)

    def show(self, *arguments):
        """Returns the rows of a table, or None if the command fails."""
        status, output, _ = self.run([*arguments, "-o", "json"])
        return json.loads(output) if status == 0 else None

    def change(self, arguments, text=None):
        """Returns the object that the command prints. The text is its standard input."""
        _, output, errors = self.run([*arguments, "-o", "json"], text)
        try:
            return json.loads(output)
        except ValueError:
            # The command has not reached the node.
            return {"ok": False, "message": (errors or output).strip()}

    def list_members(self):
        return [
            {"name": row["name"], "ip": row["address"].rpartition(":")[0].strip("[]"), "status": row["status"], "drained": row["drained"]}
            for row in self.show("node", "show") or []
        ]
