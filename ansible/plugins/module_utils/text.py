"""What the modules for the shared and for the local configuration have in common."""
from . import preview

# It keeps Ansible from parsing a text that begins with a brace, and from masking a reported change that equals the whole text.
GUARD = "\t"

ARGUMENTS = {
    "content": {"type": "str", "required": True, "no_log": True},
    "has_lines": {"type": "bool", "default": True},
    **preview.ARGUMENTS,
}


def read_content(module):
    content = module.params["content"]
    return content[len(GUARD):] if content.startswith(GUARD) else content


def finish(module, errors, report, **result):
    """Ends the module. The changes are the node's own lines, which have no secret that it knows."""
    if module._diff and result.get("changes"):
        result["diff"] = {"prepared": "\n".join(result["changes"])}
    if errors:
        module.fail_json(msg="\n".join(errors + report), errors=errors, report=report, **result)
    module.exit_json(errors=[], report=report, **result)
