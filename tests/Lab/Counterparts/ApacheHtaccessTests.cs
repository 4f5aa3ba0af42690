using System.Text.RegularExpressions;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>
/// Sends the same requests to a PHP site and to Apache with mod_php, which serve one folder. HA_TEST_SEED sets the seed, and
/// HA_HTACCESS_FOLDERS the number of generated folders.
/// </summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ApacheHtaccessTests
{
    private const string Modules = "/usr/lib/apache2/modules";

    // Only a script that has run sets this status.
    private const string Script = "<?php http_response_code(202);";

    private const int ApachePort = 8080;

    private static readonly string[] Applications =
    [
        "/usr/share/wordpress", "/var/lib/wordpress/wp-content", "/usr/share/dokuwiki", "/var/lib/mediawiki", "/usr/share/mediawiki",
        "/var/lib/roundcube/public_html", "/usr/share/phpmyadmin",
    ];

    private static string Root => PathOf("www");

    [Fact]
    public void Generated_files_admit_and_refuse_the_same_requests()
    {
        using var site = Begin();
        var files = new RandomHtaccess(new Random(ReadNumber("HA_TEST_SEED", 1)));
        var folders = Enumerable.Range(0, ReadNumber("HA_HTACCESS_FOLDERS", 300)).ToList();
        foreach (var folder in folders)
        {
            Array.ForEach(RandomHtaccess.Files, name => Create($"{Root}/{folder}/{name}"));
            File.WriteAllText($"{Root}/{folder}/.htaccess", files.Next());
            if (folder % 2 == 0)
                File.WriteAllText($"{Root}/{folder}/sub/.htaccess", files.Next());
        }

        StartServers(site, [Root]);

        List<string> paths = [.. folders.SelectMany(folder => RandomHtaccess.Paths.Select(path => $"/{folder}/{path}"))];
        HashSet<string> outcomes = [];
        Assert.All(RandomHtaccess.Clients, client => outcomes.UnionWith(Compare(0, client, paths)));
        Assert.Equal(["200", "202", "403", "404", "410"], outcomes.Order());
    }

    /// <summary>Each tree is copied with stand-ins for its files, so that no script of the application runs.</summary>
    [Fact]
    public void Files_of_debians_applications_admit_and_refuse_the_same_requests()
    {
        using var site = Begin();
        Assert.SkipUnless(Applications.All(Directory.Exists), "needs Debian's PHP applications: ./ha test counterparts installs them");
        var paths = Applications.Select((folder, index) => CopySample(folder, $"{Root}/{index}", "").ToList()).ToList();

        StartServers(site, [.. paths.Select((_, index) => $"{Root}/{index}")]);

        var outcomes = paths.SelectMany((each, index) => Compare(index, "127.0.0.1", each)).ToHashSet();
        Assert.Superset(new HashSet<string> { "200", "202", "403" }, outcomes);
    }

    private static CounterpartSite Begin()
    {
        Assert.SkipUnless(
            Directory.Exists(Modules) && Directory.GetFiles(Modules, "libphp*.so").Length > 0,
            "needs Apache with mod_php: ./ha test counterparts installs them");
        return new CounterpartSite();
    }

    private static int ReadNumber(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out var number) ? number : otherwise;

    private static void Create(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, path.EndsWith(".php", StringComparison.Ordinal) ? Script : "file");
    }

    /// <summary>Copies the first levels of a tree, and links to each .htaccess. Returns the paths to request.</summary>
    private static IEnumerable<string> CopySample(string source, string copy, string path)
    {
        Directory.CreateDirectory(copy + path);
        if (File.Exists($"{source}{path}/.htaccess"))
            File.CreateSymbolicLink($"{copy}{path}/.htaccess", $"{source}{path}/.htaccess");
        // The site hides other names whatever an .htaccess says.
        var files = Directory.GetFiles(source + path).Select(file => Path.GetFileName(file))
            .Where(name => Regex.IsMatch(name, @"^[\w-]+(\.(php|js|css|json|md|txt|png))?$"));
        var depth = path.Count('/');
        foreach (var name in files.Order().Take(depth < 2 ? 40 : 6).Append("upload.php"))
        {
            Create($"{copy}{path}/{name}");
            yield return $"{path}/{Uri.EscapeDataString(name)}";
        }

        var folders = depth < 3 ? Directory.GetDirectories(source + path).Select(folder => Path.GetFileName(folder)) : [];
        foreach (var name in folders.Where(name => name[0] != '.' && name != "uploads").Order().Take(15))
        {
            foreach (var inner in CopySample(source, copy, $"{path}/{name}"))
                yield return inner;
        }
    }

    private static void StartServers(CounterpartSite site, string[] roots)
    {
        string[] modules =
        [
            "mpm_prefork", "access_compat", "alias", "auth_basic", "authn_core", "authn_file", "authz_core", "authz_host", "authz_user",
            "dir", "mime", "rewrite", "setenvif",
        ];
        var hosts = roots.Select((root, index) => $"<VirtualHost *>\nServerName {index}.test\nDocumentRoot {root}\n</VirtualHost>\n");
        var apache = Write("apache.conf", $"""
            {string.Join('\n', modules.Select(name => $"LoadModule {name}_module {Modules}/mod_{name}.so"))}
            LoadModule php_module {Directory.GetFiles(Modules, "libphp*.so")[0]}
            ServerName localhost
            Listen 127.0.0.1:{ApachePort}
            User www-data
            Group www-data
            PidFile {PathOf("apache.pid")}
            ErrorLog {PathOf("apache-errors.log")}
            LogLevel alert
            TypesConfig /dev/null
            MaxKeepAliveRequests 0
            DirectoryIndex index.html
            AddHandler application/x-httpd-php .php
            <Directory {Root}>
            AllowOverride All
            Require all granted
            </Directory>
            {string.Concat(hosts)}
            """);
        var fpm = Write("fpm.conf", $"""
            [global]
            error_log = {PathOf("fpm-errors.log")}
            [www]
            listen = 127.0.0.1:9001
            user = www-data
            pm = static
            pm.max_children = 2
            """);
        // Apache signals its whole process group when it ends.
        Start("apache", "setsid", "/usr/sbin/apache2", "-f", apache, "-DFOREGROUND").Dispose();
        Start("fpm", Directory.GetFiles("/usr/sbin", "php-fpm*")[0], "-nFO", "-y", fpm).Dispose();
        Await("ready to handle connections", () => LogOf("fpm"));
        var sites = roots.Select((root, index) =>
            $"ha.sites.\"{index}.test\" {{ root = \"{root}\", php = \"127.0.0.1:9001\", index = index.html, fallback = \"\" }}\n");
        Programs.Start($"ha.site-defaults.https = off\n{string.Concat(sites)}", site.Node);
        foreach (var port in (int[])[80, ApachePort])
            Await("^[24]", () => string.Concat(Request(port, 0, "127.0.0.1", ["/missing"])) + LogOf("apache"));
    }

    /// <summary>Returns the status of each response.</summary>
    private static string[] Request(int port, int site, string client, List<string> paths)
    {
        var urls = Write("urls", string.Concat(paths.Select(path => $"url = http://127.0.0.1:{port}{path}\noutput = /dev/null\n")));
        return Run("curl", "-s", "--noproxy", "*", "--interface", client, "-H", $"Host: {site}.test", "-w", "%{http_code}\n", "-K", urls)
            .Split('\n');
    }

    /// <summary>Returns the statuses of the node.</summary>
    private static string[] Compare(int site, string client, List<string> paths)
    {
        var actual = Request(80, site, client, paths);
        var expected = Request(ApachePort, site, client, paths).Zip(paths, (status, path) => status switch
        {
            "401" => "403",
            // Apache sends the source of a script that does not run.
            "200" when path.Contains(".php", StringComparison.Ordinal) => "404",
            _ => status,
        }).ToList();
        Assert.Equal(paths.Count, expected.Count);
        var different = Enumerable.Range(0, paths.Count).Where(i => expected[i] != actual[i]).ToList();
        var examples = different.DistinctBy(i => paths[i].Split('/')[1]).Take(5)
            .Select(i => $"{site}.test{paths[i]} from {client}: Apache {expected[i]}, node {actual[i]}\n{Describe(paths[i])}");
        Assert.True(different.Count == 0, $"{different.Count} of {paths.Count} differ.\n{string.Join('\n', examples)}");
        return actual;
    }

    private static string Describe(string path) => string.Join(
        '\n',
        from folder in (string[])["", "/sub"]
        let file = $"{Root}/{path.Split('/')[1]}{folder}/.htaccess"
        where File.Exists(file)
        select $"# {file}\n{File.ReadAllText(file)}");
}
