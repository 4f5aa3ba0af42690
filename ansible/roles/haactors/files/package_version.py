"""package_version.py FILE: prints the version of a Debian package. It runs on the controller, which may lack dpkg."""
import io
import re
import sys
import tarfile

with open(sys.argv[1], "rb") as package:
    # deb(5): an ar archive, whose headers have 60 bytes and whose members have an even length.
    is_archive = package.read(8) == b"!<arch>\n"
    while is_archive and (header := package.read(60)):
        size = int(header[48:58])
        content = package.read(size + size % 2)[:size]
        if header.startswith(b"control.tar"):
            with tarfile.open(fileobj=io.BytesIO(content)) as members:
                control = members.extractfile("./control").read().decode()
            if re.search(r"^Package: haactors$", control, re.MULTILINE):
                print(re.search(r"^Version: (\S+)", control, re.MULTILINE)[1])
                sys.exit(0)
sys.exit(f"haactors_package = {sys.argv[1]}: must be a Debian package of haactors")
