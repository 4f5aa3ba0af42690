# Installs Debian's WordPress in the folder $1, publishes a post, and becomes PHP-FPM. It needs its own mount namespace.
set -eu
files=$(dirname "$0")
mkdir -p "$1"
cd "$1"
mkdir -p etc database/wordpress wp-content/mu-plugins
mount --bind etc /etc/wordpress
ln -s /usr/share/wordpress/wp-content/themes wp-content/themes

mariadbd --no-defaults --datadir="$PWD/database" --socket="$PWD/mysql.sock" --user=root --skip-grant-tables --skip-networking \
    --innodb-log-file-size=8M --innodb-flush-log-at-trx-commit=0 &
timeout 100 sh -c 'until [ -S mysql.sock ]; do sleep 0.2; done'

cat >etc/config-default.php <<END
<?php
define('DB_HOST', 'localhost:$PWD/mysql.sock');
define('DB_PASSWORD', '');
define('WP_CONTENT_DIR', '$PWD/wp-content');
define('WP_DEFAULT_THEME', 'twentytwentythree');
define('WP_HOME', 'https://shop.test');
define('WP_SITEURL', WP_HOME);
define('DISABLE_WP_CRON', true);
END
cat >wp-content/mu-plugins/bench.php <<END
<?php
add_filter('pre_http_request', fn() => new WP_Error('offline', 'offline'));
add_action('wp_head', fn() => printf('<link rel=icon href=data:,><script>%s onload = measurePost;</script>',
    file_get_contents('$files/measure.js')));
END
HTTP_HOST=shop.test php "$files/post.php"

cat >fpm.conf <<END
[global]
error_log = $PWD/fpm.log
[www]
listen = $PWD/fpm.sock
pm = static
pm.max_children = 2
END
set -- /usr/sbin/php-fpm*
exec "$1" --nodaemonize --allow-to-run-as-root --fpm-config "$PWD/fpm.conf"
