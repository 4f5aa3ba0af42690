"""Runs haactors up to 0.10 with the arguments and the JSON of later releases, as far as the role uses them. Its wording is final."""
import json
import os
import re
import subprocess
import sys
import tempfile
import time

RUNTIME_FOLDER = "/run/haactors"
WAIT_SECONDS = 120


def run(arguments):
    return subprocess.run(["haactors", *arguments], capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)


def take_option(arguments, name):
    if name not in arguments:
        return None
    at = arguments.index(name)
    value = arguments[at + 1]
    del arguments[at:at + 2]
    return value


def wait_for_nodes(count):
    end = time.monotonic() + WAIT_SECONDS
    while run(["node", "show", "-o", "json"]).stdout.count('"status":"up"') < count:
        if time.monotonic() > end:
            sys.exit(f"fewer than {count} nodes are members after {WAIT_SECONDS} s; see haactors status")
        time.sleep(1)


def run_with_input(arguments):
    if "-" not in arguments:
        return run(arguments)
    with tempfile.NamedTemporaryFile(dir=RUNTIME_FOLDER, prefix="haactors-") as file:
        os.fchown(file.fileno(), os.stat(RUNTIME_FOLDER).st_uid, -1)
        file.write(sys.stdin.buffer.read())
        file.flush()
        return run([file.name if word == "-" else word for word in arguments])


def list_items(text, title):
    blocks = re.findall(rf"^{title}.*:\n((?:  .*\n)+)", text, re.MULTILINE)
    return list(dict.fromkeys(line.strip() for block in blocks for line in block.splitlines()))


def main(arguments):
    take_option(arguments, "-o")
    if count := take_option(arguments, "--wait-for-nodes"):
        wait_for_nodes(int(count))
    result = run_with_input(arguments)
    output, errors, is_ok = result.stdout, result.stderr, result.returncode == 0
    print(json.dumps({
        "ok": is_ok,
        "message": (output.strip().rpartition("\n")[2] if is_ok else errors.strip()),
        "unreached": list_items(output, "These nodes are"),
        "differs": re.search(r"^(Changes on |Applied cluster|The configuration is valid)|: upgrading", output, re.MULTILINE) is not None,
        "changes": list_items(output, "Changes on"),
        "removed": list_items(output, "Removed"),
        "warnings": re.findall(r"^note: .*", output, re.MULTILINE) + (errors.splitlines() if is_ok else []),
        "needsRestart": "requires a restart" in output,
        "needsDrain": "clients would be interrupted, because" in errors,
    }))
    sys.stderr.write(errors)
    return result.returncode


sys.exit(main(sys.argv[1:]))
