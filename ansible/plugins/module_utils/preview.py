"""Decides which errors of a text count in check mode.

The running node lacks the files and the release that the run would bring, so it may refuse a text that the run would apply. An error is
excused only if `haactors check --offline`, with those files out of its sight, shows that it has such a cause:

| the error                                      | counts if                                                        |
|------------------------------------------------|------------------------------------------------------------------|
| names a file that the run would write          | the wanted release's offline check has an error for that key     |
| is also in the running release's offline check | the same                                                         |
| any other                                      | always, because it depends on the machine or the cluster         |

Without a running node, the wanted release's offline check is all that there is.
"""
import contextlib
import os
import re
import tempfile

from . import repository
from .machine import PROGRAMS

ARGUMENTS = {
    "pending_files": {"type": "list", "elements": "str", "default": []},
    "release": {"type": "dict", "default": {}},
}

CONCLUSION = "Nothing was changed."
UNDEFINED_VARIABLE = "is defined neither here nor in the environment"
# The offline check skips a missing file, and Debian's policy keeps this folder missing.
NOWHERE = "/nonexistent"


class ReleaseUnavailable(Exception):
    pass


def key_of(error):
    """An error is `KEY = VALUE: RULE` or `KEY: RULE`."""
    return re.split(r" = |: ", error, maxsplit=1)[0]


def pattern_of(path):
    """Matches a name of the file in a text. A key may also name its folder, or the certificate to which a key file belongs."""
    names = {path, os.path.dirname(path), re.sub(r"\.key$", "", path)} - {"/"}
    return re.compile(rf"(?<![\w./-])({'|'.join(map(re.escape, names))})/?(?![\w./-])")


class Preview:
    def __init__(self, module, service, text):
        self.module, self.service, self.text = module, service, text
        self.pending = module.params["pending_files"]
        self.release = module.params["release"]
        for path in self.pending:
            self.text = pattern_of(path).sub(rf"{NOWHERE}\g<0>", self.text)
        self.wanted = self.release.get("version") or service.running or service.installed

    def judge(self, lines):
        """Takes the lines of the running node's refusal. Returns the errors that count, and notes about the others."""
        refused = [line for line in lines if line != CONCLUSION]
        is_upgrade = self.wanted != self.service.running
        if not is_upgrade and not any(self.find_pending(error) for error in refused):
            return lines, []
        try:
            current = self.check(f"{PROGRAMS}/{self.service.running}/haactors")
            wanted = self.check_with_wanted_release() if is_upgrade else current
        except ReleaseUnavailable as reason:
            return [*refused, f"Release {self.wanted} might accept the text, but it could not be asked: {reason}"], []

        errors, causes = [], []
        for error in refused:
            files = self.find_pending(error)
            confirmed = [each for each in wanted if key_of(each) == key_of(error)]
            if not files and key_of(error) not in map(key_of, current):
                errors.append(error)
            elif confirmed:
                # The offline check prints /dev/null for a list that it has skipped.
                errors += [each.replace("/dev/null", files[0]) if len(files) == 1 else each for each in confirmed]
            else:
                causes += files or [f"release {self.wanted}"]
        if errors:
            return [*dict.fromkeys(errors), CONCLUSION], []
        return [], [f"No error was found. A full preview needs what the run would bring: {', '.join(dict.fromkeys(causes))}."]

    def judge_without_node(self):
        """Returns the errors and the notes for a machine whose node does not run."""
        try:
            errors = self.check_with_wanted_release()
        except ReleaseUnavailable as reason:
            return [], [f"Warning: The text was not validated: {reason}"]
        # The service may get the variable from systemd.
        if any(UNDEFINED_VARIABLE in error for error in errors):
            return [], ["Warning: The text was not validated: it needs the environment of a running node."]
        if errors:
            return [*errors, CONCLUSION], []
        return [], ["No error was found. Only a running node can check the rest, and show the values without their secrets."]

    def find_pending(self, error):
        return [path for path in self.pending if pattern_of(path).search(error)]

    def check(self, program):
        """Returns the errors of the offline check."""
        environment = self.service.read_environment() if self.service.process else None
        status, _, errors = self.module.run_command(
            [program, "check", "--offline", "/dev/stdin"], data=self.text.encode(), binary_data=True, environ_update=environment)
        if status not in (0, 1):
            raise ReleaseUnavailable(f"haactors check ended with status {status}: {errors.strip()}")
        lines = errors.replace(f"{NOWHERE}/", "/").splitlines()
        return [line for line in lines if status == 1 and not line.startswith(("skipped: ", "note: "))]

    def check_with_wanted_release(self):
        if self.service.installed and self.wanted == self.service.installed:
            return self.check(f"{PROGRAMS}/{self.wanted}/haactors")
        # A hardened machine runs no programs in /tmp.
        with self.open_package() as package, tempfile.TemporaryDirectory(dir="/var/cache", prefix="haactors-") as folder:
            self.module.run_command(["dpkg-deb", "--extract", package, folder])
            program = f"{folder}{PROGRAMS}/files/haactors"
            if not os.access(program, os.X_OK):
                raise ReleaseUnavailable("the package has no program that runs here")
            return self.check(program)

    @contextlib.contextmanager
    def open_package(self):
        if self.release.get("copy"):
            yield self.release["copy"]
        elif self.release.get("package"):
            # The action plugin copies it, and runs the module again.
            self.module.exit_json(needs_package=True)
        elif self.release.get("repository"):
            try:
                with repository.download(self.module, self.release["repository"], self.release["repository_key"], self.wanted) as package:
                    yield package
            except repository.RepositoryError as error:
                raise ReleaseUnavailable(error) from error
        else:
            raise ReleaseUnavailable("neither haactors_package nor haactors_repository is set")
