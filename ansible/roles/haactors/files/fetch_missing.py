"""Fetches the cluster's version of each file that the configuration on standard input names, and that this machine lacks.

config apply reads every file on its own node, but a generated list may exist only on another one. Prints the paths that it has written.
"""
import os
import pathlib
import subprocess
import sys


def list_shared_files():
    """A node unpacks each set of its revisions' files into a folder, below which they have their original paths."""
    folders = pathlib.Path("/var/lib/haactors").glob("config-*/files/*")
    return {f"/{file.relative_to(folder)}" for folder in folders for file in folder.rglob("*") if file.is_file()}


text = sys.stdin.read()
for path in sorted(list_shared_files()):
    if path not in text or os.path.lexists(path):
        continue
    # This fails for a file that only an earlier revision has. The apply then reports it as missing.
    if subprocess.run(["haactors", "config", "fetch", path], capture_output=True, check=False).returncode == 0:
        print(path)
