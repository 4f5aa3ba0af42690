using HaActors.Bench.Proxy;

namespace HaActors.Bench.Visitors;

/// <summary>A real page: a post with 13 photos in Debian's WordPress, with the theme Twenty Twenty-Three.</summary>
internal static class WordPress
{
    public const string Post = "?p=100";

    private const string Root = "/usr/share/wordpress";

    public static (string File, string Package)[] Requirements =>
    [
        PhpOrigin.Requirement, ("mariadbd", "mariadb-server-core"), ($"{Root}/index.php", "wordpress"),
        ($"{Root}/wp-content/themes/twentytwentythree/style.css", "wordpress-theme-twentytwentythree"),
    ];

    /// <summary>Runs the database and PHP-FPM.</summary>
    public static string[] Command => ["unshare", "--mount", "sh", Path.Combine(ShopPages.SourceFolder, "wordpress.sh"), Folder];

    /// <summary>For the origin's nginx. It caches the post, so that the time of PHP does not blur the comparison.</summary>
    public static string Locations => $$"""
        location /wp-includes/ { root {{Root}}; }
        location /wp-content/ { root {{Folder}}; }
        location = / {
            include /etc/nginx/fastcgi_params;
            fastcgi_param SCRIPT_FILENAME {{Root}}/index.php; fastcgi_param HTTP_HOST {{ShopSite.Name}}; fastcgi_param HTTPS on;
            fastcgi_pass unix:{{Folder}}/fpm.sock;
            fastcgi_cache pages; fastcgi_cache_key $args; fastcgi_cache_valid 200 1d;
        }
        """;

    private static string Folder => ShopSite.PathOf("wordpress");
}
