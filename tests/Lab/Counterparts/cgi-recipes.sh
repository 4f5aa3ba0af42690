# For CgiRecipeTests: sets up cgit, gitweb and Smokeping in the folder $1, and then becomes fcgiwrap. The folder has the guide's lines in
# the files cgitrc and fcgiwrap. The script needs its own mount namespace, in which it covers the programs' settings and data.
set -eu
cd "$1"
chmod 755 .

install_repositories() {
    git init -q -b main work
    echo fish-for-cats >work/README
    git -C work add README
    git -C work -c user.name=ann -c user.email=ann@example.com commit -qm 'Feed the cats'
    git clone -q --bare --no-hardlinks work git/public/demo.git
    git clone -q --bare --no-hardlinks work git/private/secret.git
    # Packing lasts until the test ends it, like that of a large repository.
    git config --file gitconfig uploadpack.packObjectsHook "$PWD/pack"
    cat >pack <<END
#!/bin/sh
touch $PWD/run/packing
timeout 300 sh -c 'while [ -e $PWD/run/packing ]; do sleep 0.2; done'
exec "\$@"
END
    chmod 755 pack
}

install_viewers() {
    cat /etc/cgitrc cgitrc >whole-cgitrc
    mount --bind whole-cgitrc /etc/cgitrc
    sed "s|/var/lib/git|$PWD/git/public|" /etc/gitweb.conf >gitweb.conf
    mount --bind gitweb.conf /etc/gitweb.conf
}

install_smokeping() {
    mkdir measurements
    mount --bind measurements /var/lib/smokeping
    mount --bind images /var/cache/smokeping/images
    cp -a /etc/smokeping/config.d config.d
    sed -i 's/^pings .*/pings = 3/' config.d/Database
    # Smokeping does not start without a mail program and a folder for its process ID.
    sed -i "s|^sendmail .*|sendmail = /bin/true|; s|^piddir .*|piddir = $PWD/run|" config.d/pathnames
    mount --bind config.d /etc/smokeping/config.d
    mkdir measurements/__cgi
    smokeping --debug
}

mkdir run images
install_repositories
install_viewers
install_smokeping
chown -R www-data: git run images
. ./fcgiwrap
exec setpriv --reuid www-data --regid www-data --init-groups env -i PATH=/usr/bin:/bin GIT_CONFIG_SYSTEM="$PWD/gitconfig" \
    /usr/sbin/fcgiwrap $DAEMON_OPTS -s "unix:$PWD/run/fcgiwrap.socket"
