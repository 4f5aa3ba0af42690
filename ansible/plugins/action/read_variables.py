"""Validates the role's variables of one host and finds their files on the controller. Internal to the role."""
import glob
import os
import re
from collections.abc import Mapping

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ..module_utils.preview import pattern_of
from ..plugin_utils import package, texts

FILE_KEYS = ("dest", "src", "content", "mode", "publish")


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        given = self._task.args
        self._faults, self._notes = [], []
        self._check_group(given["group"], task_vars)
        text = texts.remove_comments(str(given["config"]))
        if not text:
            self._faults.append("haactors_config: must be the configuration of the cluster, as text or as a dictionary.")
        files = [file for file in given["files"] if self._is_valid(file)]
        published = [file for file in files if boolean(file.get("publish", True), strict=False)]
        # A guess, because only a node can tell. It steers only a warning.
        named = [file for file in published if pattern_of(file["dest"]).search(text)]
        result = {
            "paths": [file["dest"] for file in files],
            "published": [file["dest"] for file in published],
            "release": self._find_release(given),
            "version": str(given["version"]),
            "allows_removal": boolean(given["allow_removal"], strict=False),
            # The texts that one host supplies for all.
            "fingerprints": {
                "haactors_config": texts.fingerprint(text.encode()),
                **{f"{file['dest']} of haactors_files": self._fingerprint(file) for file in named},
            },
            "notes": self._notes,
            # Unlike ansible_check_mode, this stays false in a task that sets check_mode.
            "is_preview": bool(self._task.check_mode),
        }
        if self._faults:
            return {"failed": True, "msg": "\n".join([*self._faults, "Nothing was changed."])}
        return {"changed": False, **result}

    def _check_group(self, group, task_vars):
        if not set(task_vars["ansible_play_batch"]) <= set(task_vars["groups"].get(group, [])):
            self._faults.append(
                f"haactors_group = {group}: must name the inventory group of this cluster, which has all hosts of the play. "
                f"The groups of {task_vars['inventory_hostname']}: {', '.join(task_vars['group_names'])}.")

    def _find_file(self, name):
        try:
            path = self._find_needle("files", str(name))
        except AnsibleError:
            return None
        return path if os.path.isfile(path) else None

    def _is_valid(self, file):
        dest = file.get("dest", "") if isinstance(file, Mapping) else ""
        if not re.fullmatch(r"/.*[^/]", str(dest)) or ("src" in file) == ("content" in file):
            self._faults.append(
                f"haactors_files, {dest or 'an entry'}: needs the absolute path of a file as dest, and either src or content.")
            return False
        if "src" in file and self._find_file(file["src"]) is None:
            self._faults.append(f"haactors_files, {dest}: src = {file['src']} must be a file on the controller.")
            return False
        for key in file:
            if key not in FILE_KEYS:
                self._notes.append(f"Warning: haactors_files, {dest}: {key} has no effect. The keys are {', '.join(FILE_KEYS)}.")
        return True

    def _fingerprint(self, file):
        if "src" in file:
            with open(self._find_file(file["src"]), "rb") as source:
                content = source.read()
        else:
            content = str(file["content"]).encode(errors="surrogateescape")
        return texts.fingerprint(re.sub(rb"(?m)^[ \t]*#.*\n?", b"", content))

    def _find_release(self, given):
        """Returns the option release of the modules. Its version is empty if it is left to the repository or the hosts."""
        version = str(given["version"])
        if given["package"] and given["repository"]:
            self._faults.append("Set either haactors_package or haactors_repository.")
        elif given["package"]:
            return self._read_package(str(given["package"]), version)
        elif given["repository"]:
            key = self._find_file(given["repository_key"]) if given["repository_key"] else None
            if key is not None:
                with open(key, encoding="utf-8", errors="replace") as file:
                    return {"version": version, "repository": given["repository"], "repository_key": file.read(), "key_file": key}
            name = given["repository_key"] or "(empty)"
            self._faults.append(f"haactors_repository_key = {name}: must name the repository's haactors.asc on the controller.")
        return {"version": version}

    def _read_package(self, name, wanted):
        exact = self._find_file(name)
        paths = [exact] if exact else self._match(name)
        version = package.read_version(paths[0]) if len(paths) == 1 else None
        if not paths:
            others = self._match(os.path.join(os.path.dirname(name), "haactors*.deb"))
            hint = f" These exist: {', '.join(others)}." if others else ""
            self._faults.append(f"haactors_package = {name}: must be a file on the controller, absolute or beside the playbook.{hint}")
        elif len(paths) > 1:
            self._faults.append(f"haactors_package = {name}: must match one file, but matches {', '.join(paths)}.")
        elif version is None:
            self._faults.append(f"haactors_package = {name}: must be a Debian package of haactors.")
        elif wanted and wanted != version:
            self._faults.append(f"haactors_version = {wanted}: must be the version of haactors_package, {version}.")
        return {"version": version, "package": paths[0] if paths else ""}

    def _match(self, pattern):
        """Looks where the module copy looks for a file."""
        bases = [*self._task.get_search_path(), self._loader.get_basedir()]
        folders = [glob.escape(folder) for base in bases for folder in (os.path.join(base, "files"), base)]
        paths = [path for folder in folders for path in glob.glob(os.path.join(folder, os.path.expanduser(pattern)))]
        return sorted({os.path.abspath(path) for path in paths if os.path.isfile(path)})
