# Sourced by tests/prepare.sh: unpacks the monitoring programs into artifacts/tools. Installing them would start their services.
need_debian "the tests of HAProxy's tools" haproxy=haproxy python3=python3 curl=curl \
    prometheus-haproxy-exporter=prometheus-haproxy-exporter \
    /usr/lib/python3/dist-packages/ansible_collections/community/general=ansible \
    /usr/share/perl5/Monitoring/Plugin.pm=libmonitoring-plugin-perl /usr/share/perl5/LWP.pm=libwww-perl \
    /usr/share/doc/liblocale-gettext-perl=liblocale-gettext-perl '/usr/lib/*/libmodbus.so.5=libmodbus5' \
    /usr/lib/python3/dist-packages/yaml=python3-yaml /usr/lib/python3/dist-packages/urllib3=python3-urllib3 \
    || die "the tests of HAProxy's tools need these packages"
if [ ! -d "$artifacts/tools" ]; then
    (
        set -e
        work=$(mktemp -d "$artifacts/tools.XXXXXX")
        trap 'rm -rf "$work"' EXIT
        cd "$work"
        apt-get -qq -o APT::Sandbox::User=root download collectd-core fail2ban monitoring-plugins-contrib munin-common munin-node \
            munin-plugins-core munin-plugins-extra netdata-plugins-python zabbix-agent || exit
        for package in *.deb; do dpkg-deb -x "$package" tree || exit; done
        mv tree "$artifacts/tools"
    ) || die "could not download the monitoring programs"
fi
