"""Decides what a run of the role has to do, or refuses it. Internal to the role."""
from ansible.plugins.action import ActionBase

from ..plugin_utils.plan import Plan


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        batch, hostvars = list(task_vars["ansible_play_batch"]), task_vars["hostvars"]
        surveys = {host: hostvars[host]["haactors_survey"] for host in batch}
        surveys.update((each["item"], each) for each in hostvars[batch[0]]["haactors_other_surveys"].get("results", []))
        facts = {host: each.get("ansible_facts", {}).get("haactors_facts") for host, each in surveys.items()}
        facts = {host: each for host, each in facts.items() if each}
        # With serial, these include the hosts of the earlier batches.
        variables = {host: hostvars[host].get("haactors_variables", {}) for host in task_vars["ansible_play_hosts_all"]}
        variables = {host: each for host, each in variables.items() if "release" in each}

        plan = Plan(task_vars["groups"][self._task.args["group"]], batch, facts, variables, self._task.args["newest"])
        if faults := list(dict.fromkeys(plan.find_faults())):
            return {"failed": True, "msg": "\n".join([*faults, "Nothing was changed."])}
        return {"changed": False, **plan.describe()}
