"""Writes and compares configurations on the controller."""
import hashlib
import json
import re
from collections.abc import Mapping

from ..module_utils.text import GUARD

STRING_OR_COMMENT = re.compile(r'("{3}.*?"{3,}|"(?:[^"\\\n]|\\.)*")|(?:#|(?<!:)//)[^\n]*', re.DOTALL)


def to_hocon(value):
    if not isinstance(value, Mapping):
        return f"{GUARD}{'' if value is None else value}\n"
    # A value from a vault is no str in ansible-core before 2.19.
    return GUARD + "".join(f"{json.dumps(key)}: {json.dumps(each, indent=2, default=str)}\n" for key, each in to_plain(value).items())


def to_plain(value):
    if isinstance(value, Mapping):
        return {str(key): to_plain(value[key]) for key in value}
    return [to_plain(each) for each in value] if isinstance(value, (list, tuple)) else value


def remove_comments(text):
    lines = STRING_OR_COMMENT.sub(lambda match: match[1] or "", text).splitlines()
    return "\n".join(line.strip() for line in lines if line.strip())


def fingerprint(content):
    return hashlib.sha256(content).hexdigest()[:16]
