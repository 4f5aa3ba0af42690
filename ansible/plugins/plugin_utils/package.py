"""Reads a Debian package on the controller, which may lack dpkg."""
import io
import re
import tarfile


def read_version(path):
    """Returns None unless the file is a package of haactors."""
    try:
        control = read_control(path)
    except (ValueError, KeyError, EOFError, tarfile.TarError):
        return None
    version = re.search(r"^Version: (\S+)", control, re.MULTILINE)
    return version[1] if version and re.search(r"^Package: haactors$", control, re.MULTILINE) else None


def read_control(path):
    with open(path, "rb") as package:
        # deb(5): an ar archive, whose headers have 60 bytes and whose members have an even length.
        is_archive = package.read(8) == b"!<arch>\n"
        while is_archive and (header := package.read(60)):
            size = int(header[48:58])
            content = package.read(size + size % 2)[:size]
            if header.startswith(b"control.tar"):
                with tarfile.open(fileobj=io.BytesIO(content)) as members:
                    return members.extractfile("./control").read().decode()
    return ""
