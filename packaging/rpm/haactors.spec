# The files are packed as they are. Stripping would destroy the precompiled assemblies.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
%global _buildhost localhost

Name: haactors
Version: %{number}
Release: %{revision}
Summary: High-availability load balancer with virtual addresses and health checks
License: Apache-2.0 AND MIT AND MPL-2.0 AND BSD-3-Clause
# The bundled .NET runtime is private, and most libraries are loaded at run time, where rpmbuild cannot see them.
AutoReqProv: no
Requires: glibc >= 2.34, libgcc, libstdc++, libxcrypt, libpcap, iproute, libssl.so.3()(64bit)
Requires(pre): grep
Requires(posttrans): coreutils, sed, shadow-utils
Recommends: nftables, ca-certificates, lua-libs

%description
HaActors keeps web sites, mail and databases reachable. Its nodes share virtual
addresses by VRRP or CARP, check the servers and balance connections over them.
It replaces keepalived and HAProxy.

%install
mkdir -p "%{buildroot}"
cp -a "%{tree}/." "%{buildroot}"

%pre
@CHECK_PROCESSOR@

%posttrans
# This runs at the end of the transaction, because rpm removes the previous version's files only after it has installed the new ones.
set -e
@ACTIVATE@

%preun
# The argument is the number of versions that remain.
[ "$1" -eq 0 ] || exit 0
systemctl --no-reload disable haactors >/dev/null 2>&1 || true
@DEACTIVATE@

%postun
if [ -d /run/systemd/system ]; then systemctl --system daemon-reload >/dev/null || true; fi

%files
%defattr(-,root,root,755)
%dir /etc/haactors
%config(noreplace) /etc/haactors/example.conf
%config(noreplace) /etc/logrotate.d/haactors
/usr/bin/*
/usr/lib/firewalld/services/haactors.xml
@PROGRAMS@
/usr/lib/systemd/system/haactors.service
/usr/share/bash-completion/completions/*
/usr/share/haactors
%doc /usr/share/doc/haactors
%doc /usr/share/man/man*/*
%license /usr/share/licenses/haactors
