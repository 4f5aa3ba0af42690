# For PhpRecipeTests: sets up MediaWiki, DokuWiki, phpMyAdmin and a front controller in the folder $1, and then becomes PHP-FPM.
# It needs its own mount namespace, in which it covers the folders that the applications write. All its processes end with the lab.
set -eu
cd "$1"

# cover FOLDER: replaces the folder with a copy.
cover() {
    copy=copies$(echo "$1" | tr / -)
    cp -a "$1" "$copy"
    mount --bind "$copy" "$1"
}

install_mediawiki() {
    install -d -o www-data mediawiki
    php /usr/share/mediawiki/maintenance/install.php --dbtype sqlite --dbpath "$PWD/mediawiki" --confpath /etc/mediawiki \
        --server http://wiki.example.com --scriptpath '' --pass a-long-secret-42 Wiki ann
    echo '$wgArticlePath = "/wiki/$1"; $wgJobRunRate = 0;' >>/etc/mediawiki/LocalSettings.php
    echo "\$wgGroupPermissions['*']['read'] = !file_exists('$PWD/private-wiki');" >>/etc/mediawiki/LocalSettings.php
    mkdir pictures
    cp /usr/share/mediawiki/resources/assets/poweredby_mediawiki_88x31.png pictures/Plan.png
    php /usr/share/mediawiki/maintenance/importImages.php pictures
    chown -R www-data: mediawiki /var/lib/mediawiki/cache /var/lib/mediawiki/images
}

install_dokuwiki() {
    echo '<?php $conf["userewrite"] = 1; $conf["updatecheck"] = 0; $conf["useacl"] = 1;' >/etc/dokuwiki/local.php
    echo '* @ALL 8' >/var/lib/dokuwiki/acl/acl.auth.php
}

install_phpmyadmin() {
    mkdir database
    mariadbd --no-defaults --datadir="$PWD/database" --socket="$PWD/mysql.sock" --user=root --skip-grant-tables --skip-networking \
        --innodb-log-file-size=8M &
    cat >/etc/phpmyadmin/conf.d/test.php <<END
<?php \$cfg['VersionCheck'] = false;
\$cfg['Servers'] = [1 => ['auth_type' => 'config', 'user' => 'ann', 'password' => 'secret', 'socket' => '$PWD/mysql.sock']];
END
    timeout 100 sh -c 'until [ -S mysql.sock ]; do sleep 0.2; done'
}

install_shop() {
    mkdir -p shop/1/public shop/shared/storage/app/public
    ln -s 1 shop/current
    ln -s ../../shared/storage/app/public shop/1/public/storage
    echo '<?php echo "route $_SERVER[REQUEST_URI] <img src=\"/storage/a.png\">";' >shop/1/public/index.php
    echo 'image' | tee shop/shared/storage/app/public/a.png >shop/shared/storage/app/public/upload.php
}

chmod 755 .
for folder in /etc/mediawiki /var/lib/mediawiki/cache /var/lib/mediawiki/images /etc/dokuwiki /var/lib/dokuwiki/acl \
    /var/lib/dokuwiki/data /etc/phpmyadmin /var/lib/phpmyadmin /var/lib/php/sessions; do
    cover "$folder"
done
install_mediawiki
install_dokuwiki
install_phpmyadmin
install_shop
cat >fpm.conf <<END
[global]
error_log = $PWD/fpm.log
[www]
listen = $PWD/php-fpm.sock
listen.owner = www-data
user = www-data
pm = static
pm.max_children = 3
END
set -- /usr/sbin/php-fpm*
exec "$1" --nodaemonize --force-stderr --fpm-config "$PWD/fpm.conf"
