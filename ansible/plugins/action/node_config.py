from . import config


class ActionModule(config.ActionModule):
    MODULE = "haactors.cluster.node_config"
