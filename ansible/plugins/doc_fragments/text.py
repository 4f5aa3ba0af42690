class ModuleDocFragment:
    DOCUMENTATION = """
options:
  content:
    description: The HOCON text, without includes. It is never logged. The filter C(haactors.cluster.hocon) also converts a dictionary.
    type: str
    required: true
  has_lines:
    description: Whether an error names its line. A text that was made from a dictionary has no useful lines.
    type: bool
    default: true
  pending_files:
    description: The files that the run has written first. In check mode they are not written yet, and an error that they cause is excused.
    type: list
    elements: str
    default: []
  release:
    description:
      - For check mode, the release that the run would install first. It is unpacked into a temporary folder if only it can judge the text.
      - Its keys are C(version), and either C(package), a file on the controller, or C(repository) and the text of C(repository_key).
    type: dict
    default: {}
"""
