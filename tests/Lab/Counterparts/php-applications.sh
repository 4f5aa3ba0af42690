# For PhpApplicationTests: sets up WordPress and Roundcube in the folder $1, unless that is done, and then becomes PHP-FPM.
# It needs its own network and mount namespaces. All their processes end with the lab.
set -eu
cd "$1"

start_servers() {
    mkdir -p database/wordpress mail
    chown mail: mail
    mariadbd --no-defaults --datadir="$PWD/database" --socket="$PWD/mysql.sock" --user=root --skip-grant-tables --skip-networking \
        --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0 &
    cat >dovecot.conf <<END
base_dir = $PWD/dovecot
state_dir = $PWD/dovecot
log_path = $PWD/dovecot.log
listen = 127.0.0.1
protocols = imap
ssl = no
mail_location = maildir:$PWD/mail
first_valid_uid = 1
passdb {
  driver = static
  args = password=secret
}
userdb {
  driver = static
  args = uid=mail gid=mail home=$PWD/mail
}
END
    dovecot -F -c dovecot.conf &
    timeout 100 sh -c 'until [ -S mysql.sock ]; do sleep 0.2; done'
}

install_wordpress() {
    cp -a /var/lib/wordpress/wp-content .
    cat >wordpress/config-default.php <<END
<?php
define('DB_HOST', 'localhost:$PWD/mysql.sock');
define('DB_PASSWORD', '');
define('WP_CONTENT_DIR', '$PWD/wp-content');
define('WP_DEFAULT_THEME', 'twentytwentythree');
define('WP_HOME', 'https://blog.example.com');
define('WP_SITEURL', WP_HOME);
define('DISABLE_WP_CRON', true);
END
    mkdir -p wp-content/mu-plugins
    echo '<?php add_filter("pre_http_request", fn() => new WP_Error("offline", "offline"));' >wp-content/mu-plugins/offline.php
    HTTP_HOST=blog.example.com php <<'END'
<?php
define('WP_INSTALLING', true);
function wp_mail() { return true; }
require '/usr/share/wordpress/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
wp_install('Blog', 'ann', 'ann@example.com', false, '', 'secret');
update_option('uploads_use_yearmonth_folders', 0);
update_option('show_avatars', 0);
update_option('permalink_structure', '/%postname%/');
delete_option('rewrite_rules');
END
    chown -R www-data: wp-content
}

install_roundcube() {
    install -d -o www-data roundcube
    cp /etc/roundcube/defaults.inc.php /etc/roundcube/mimetypes.php roundcube
    cat >roundcube/config.inc.php <<END
<?php
\$config = ['db_dsnw' => 'sqlite:///$PWD/roundcube/db', 'imap_host' => '127.0.0.1:143', 'enable_spellcheck' => false,
    'temp_dir' => '$PWD/roundcube', 'log_dir' => '$PWD/roundcube'];
END
}

chmod 755 .
mkdir -p wordpress
mount --bind wordpress /etc/wordpress
if [ ! -f fpm.conf ]; then
    start_servers
    install_wordpress
    install_roundcube
fi
cat >fpm.conf <<END
[global]
error_log = $PWD/fpm.log
[www]
listen = $PWD/php-fpm.sock
listen.owner = www-data
user = www-data
pm = static
pm.max_children = 3
env[ROUNDCUBE_CONFIG_DIR] = $PWD/roundcube
END
set -- /usr/sbin/php-fpm*
exec "$1" --nodaemonize --force-stderr --fpm-config "$PWD/fpm.conf"
