"""Gives release 0.10 the options and the JSON of later releases, as far as the modules use them. Its wording is final."""
import os
import re
import tempfile

RUNTIME_FOLDER = "/run/haactors"


def is_earlier(version):
    return re.match(r"0\.([0-9]|10)\.", version) is not None


def change(run, arguments, text):
    """Runs a command whose file name - stands for the text, and returns what -o json prints in later releases."""
    if text is None:
        return parse(*run(arguments))
    with tempfile.NamedTemporaryFile(dir=RUNTIME_FOLDER, prefix="haactors-") as file:
        os.fchown(file.fileno(), os.stat(RUNTIME_FOLDER).st_uid, -1)
        file.write(text.encode())
        file.flush()
        status, output, errors = run([file.name if word == "-" else word for word in arguments])
        return parse(status, output.replace(f"{file.name}:", "content:"), errors.replace(f"{file.name}:", "content:"))


def parse(status, output, errors):
    is_ok = status == 0
    return {
        "ok": is_ok,
        "message": output.strip().rpartition("\n")[2] if is_ok else errors.strip(),
        "unreached": list_items(output, "These nodes are"),
        "differs": re.search(r"^(Changes on |Applied cluster|The configuration is valid)|: upgrading", output, re.MULTILINE) is not None,
        "changes": list_items(output, "Changes on"),
        "removed": list_items(output, "Removed"),
        "warnings": re.findall(r"^note: .*", output, re.MULTILINE) + (errors.splitlines() if is_ok else []),
        "needsRestart": "requires a restart" in output,
        "needsDrain": "clients would be interrupted, because" in errors,
    }


def list_items(text, title):
    blocks = re.findall(rf"^{title}.*:\n((?:  .*\n)+)", text, re.MULTILINE)
    return list(dict.fromkeys(line.strip() for block in blocks for line in block.splitlines()))
