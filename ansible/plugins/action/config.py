"""Runs a module of a text, and copies the package to the host if the module needs it for a preview."""
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    MODULE = "haactors.cluster.config"

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        arguments = dict(self._task.args)
        try:
            result = self._execute_module(self.MODULE, arguments, task_vars=task_vars)
            if result.get("needs_package"):
                arguments["release"] = {**arguments["release"], "copy": self._copy(arguments["release"]["package"])}
                result = self._execute_module(self.MODULE, arguments, task_vars=task_vars)
            return result
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def _copy(self, package):
        shell = self._connection._shell
        folder = shell.tmpdir or self._make_tmp_path()
        copy = self._transfer_file(package, shell.join_path(folder, "haactors.deb"))
        self._fixup_perms2((folder, copy), execute=False)
        return copy
