DOCUMENTATION = """
name: hocon
short_description: Prepare a configuration for the modules of this collection
description:
  - Converts a dictionary to HOCON, and keeps Ansible from taking a text for a dictionary.
options:
  _input:
    description: A text or a dictionary.
    type: raw
    required: true
"""

RETURN = """
_value: { description: The text., type: str }
"""

from ..plugin_utils import texts


class FilterModule:
    def filters(self):
        return {"hocon": texts.to_hocon}
