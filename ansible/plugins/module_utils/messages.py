"""Rewrites a node's messages for the user of the role, who sets variables and has typed no command."""
import re

REPLACEMENTS = [
    (r"^(config (apply|reload)|upgrade|node drain) failed: ", ""),
    (r"add --allow-removal", "set haactors_allow_removal"),
    # A node's first start has no revision, so its own file cannot have a part of a VIP.
    (r"^(ha\.vips\.\S+\.(interface|handover-interface|unicast-peers)\b.*)set it with haactors edit --local on each node",
     r"\1set ha.vip-defaults.\2 in haactors_local_config"),
    (r"set it with haactors edit --local on each node", "set it in haactors_local_config"),
    (r"use haactors edit without --local", "move it from haactors_local_config to haactors_config"),
    (r"Use node forget for nodes that will not return, or add --allow-minority if (.*)",
     r"Set haactors_allow_minority if \1. Run haactors node forget only for a node that will not return"),
    (r"add --allow-minority", "set haactors_allow_minority"),
    (r"Use node forget", "Run haactors node forget"),
    (r", or add --watch no[^.]*", ""),
    (r"(not intended|To undo it), run config rollback", r"\1, correct haactors_config and run the play again"),
    (r"Use haactors edit, or start from config export\. ", ""),
    (r"^-+wait-for-nodes ([0-9]+): the members", r"The cluster needs \1 nodes, but the members"),
    (r"^-+publish needs this node's version of each file", "haactors_files"),
    (r"^-+timeout (\S*):", r"haactors_drain_timeout = \1:"),
]

# The names that a node gives to a text on standard input, and to its own file.
SOURCE = re.compile(r"\((?:content|/dev/stdin|/etc/haactors/node\.conf):([0-9]+)\)")


def translate(message):
    """Returns the lines."""
    lines = [line for line in message.splitlines() if line.strip()]
    for pattern, replacement in REPLACEMENTS:
        lines = [re.sub(pattern, replacement, line) for line in lines]
    return lines


def place(lines, variable, has_lines, first_line=1):
    """Names the variable as the source of each error. Its text begins at first_line of the text that the node has read."""
    def describe(match):
        line = int(match[1]) - first_line + 1
        if line < 1:
            return "(written by the role; see haactors_address)"
        return f"({variable}, line {line})" if has_lines else f"({variable})"

    return [SOURCE.sub(describe, line) for line in lines]
