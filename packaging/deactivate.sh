if [ -d /run/systemd/system ]; then systemctl stop haactors >/dev/null 2>&1 || true; fi
# firewalld fails to load its configuration if a rule names a service that it does not know.
if grep -qrs 'service name="haactors"' /etc/firewalld && [ ! -e /etc/firewalld/services/haactors.xml ]; then
    install -D -m 644 -t /etc/firewalld/services /usr/lib/firewalld/services/haactors.xml || true
fi
# Remove the folders that the package manager does not know.
for made in @PROGRAMS@/*; do [ "$made" = @PROGRAMS@/files ] || rm -rf "$made"; done
