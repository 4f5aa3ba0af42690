# Sourced by install.sh: the programs of the tests with a RecipeSite that neither it nor the full tier installs.
need_debian "the recipe tests" gunicorn=gunicorn uwsgi-core=uwsgi-core /usr/lib/uwsgi/plugins/python3_plugin.so=uwsgi-plugin-python3 \
    svn=subversion /usr/sbin/apache2=apache2-bin /usr/lib/apache2/modules/mod_dav_svn.so=libapache2-mod-svn \
    /usr/sbin/mosquitto=mosquitto mosquitto_sub=mosquitto-clients /usr/sbin/vsftpd=vsftpd certbot=certbot fail2ban-server=fail2ban \
    /usr/sbin/freeradius=freeradius radclient=freeradius-utils turnserver=coturn mutt=mutt mbsync=isync fetchmail=fetchmail \
    || die "the recipe tests need these packages"
[ -x "$artifacts/recipes/bin/gitea" ] \
    || micromamba create --yes --quiet --prefix "$artifacts/recipes" --channel conda-forge gitea minio-server minio-client kubernetes-server \
    || die "micromamba could not install Gitea, MinIO and the Kubernetes API server"
"$root/tests/Lab/Counterparts/newest-dovecot.sh" "$artifacts/dovecot-2.4" </dev/null || die "Debian 13's Dovecot could not be unpacked"
