using System.Net;
using System.Text.RegularExpressions;
using HaActors.Lab.Tests.Manual;
using static HaActors.Lab.Tests.Counterparts.CounterpartSite;

namespace HaActors.Lab.Tests.Counterparts;

/// <summary>Runs the manual's recipes for a front controller and for Debian's MediaWiki, DokuWiki and phpMyAdmin.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Release")]
public sealed class PhpRecipeTests
{
    [Fact]
    public void Pages_and_their_assets_load_and_private_files_do_not()
    {
        string[] packages = ["mediawiki", "dokuwiki", "phpmyadmin"];
        Assert.SkipUnless(
            packages.All(name => Directory.Exists($"/usr/share/{name}")),
            "needs MediaWiki, DokuWiki and phpMyAdmin: ./ha test counterparts installs them");
        using var site = new CounterpartSite();
        StartApplications(site);

        AssertPage("shop", "/cart/7", "route /cart/7");
        AssertClosed("shop", "/storage/upload.php");

        const string edit = "action=edit&format=json&title=Cats/Food&text=fish-for-cats&token=%2B%5C";
        Assert.Contains("Success", Curl("wiki", "/api.php", "-d", edit));
        AssertPage("wiki", "/wiki/Cats/Food", "fish-for-cats");
        Assert.Contains("fish-for-cats", Curl("wiki", "/rest.php/v1/page/Cats%2FFood"));
        AssertClosed(
            "wiki", "/autoload.php", "/mw-config/", "/maintenance/README", "/vendor/composer/installed.json", "/images/deleted/a.png");
        AssertStatus(200, "wiki", "/images/f/f7/Plan.png");
        Write("php/private-wiki", "");
        AssertStatus(403, "wiki", "/images/f/f7/Plan.png");

        Curl("notes", "/doku.php", "-d", "id=cats&do=save&wikitext=fish-for-cats");
        AssertPage("notes", "/cats", "fish-for-cats");
        AssertPage("notes", "/cats?do=edit", "<textarea");
        AssertPage("notes", "/_detail/wiki:dokuwiki-128.png", "/_media/wiki:dokuwiki-128.png");
        Assert.Equal("fish-for-cats", Curl("notes", "/_export/raw/cats").Trim());
        AssertClosed("notes", "/install.php", "/bin/indexer.php", "/inc/lang/en/login.txt", "/lib/tpl/dokuwiki/main.php");

        AssertPage("db", "/index.php?route=/server/databases", "information_schema");
        AssertClosed("db", "/show_config_errors.php", "/templates/header.twig", "/libraries/constants.php", "/sql/create_tables.sql");

        Assert.DoesNotMatch("(file|link)-refused", site.Node.Pbm("lb", "errors").Output);
    }

    private static void StartApplications(CounterpartSite site)
    {
        var folder = Directory.CreateDirectory(PathOf("php")).FullName;
        var script = Path.Combine(HowToPage.Repository, "tests/Lab/Counterparts/php-recipes.sh");
        using var fpm = Start("php", "unshare", "--mount", "sh", script, folder);
        Await("ready to handle connections", () => LogOf("php"), () => Assert.False(fpm.HasExited, LogOf("php")));
        var recipes = HowToPage.All.Single(page => page.Name == "recipes").Section("Debian's PHP applications").Blocks("hocon").Skip(1)
            .Append(HowToPage.All.Single(page => page.Name == "php").Configuration);
        var text = $"ha.site-defaults.https = off\n{string.Concat(recipes).Replace("/run/php", folder).Replace("/srv", folder)}";

        var file = Write("recipes.conf", text);
        var (status, _, notes) = Programs.RunIn(site.Node.Name, Programs.Find("haactors"), "check", "--config", file);
        Assert.True(status == 0 && !notes.Contains(".example.com", StringComparison.Ordinal), notes);

        Programs.Start(text, site.Node);
        Await("route /", () => Curl("shop", "/"));
    }

    private static string Curl(string site, string target, params string[] options) => Run(
    [
        "curl", "-sSL", "--max-time", "120", "--noproxy", "*", "--connect-to", $"::{Address}:", .. options,
        $"http://{site}.example.com{target}",
    ]);

    private static void AssertStatus(int status, string site, string target) =>
        Assert.Equal($"{target} {status}", $"{target} {Curl(site, target, "-o/dev/null", "-w%{http_code}")}");

    private static void AssertClosed(string site, params string[] targets) => Array.ForEach(targets, each => AssertStatus(404, site, each));

    private static void AssertPage(string site, string target, string content)
    {
        var page = Curl(site, target);
        Assert.True(page.Contains(content, StringComparison.Ordinal), page);
        var url = new Uri($"http://{site}.example.com{target}");
        var assets = Regex.Matches(page, """(?: src|<link rel="(?:stylesheet|(?:shortcut )?icon)"[^>]* href)="([^"]+)" ?""")
            .Select(match => new Uri(url, WebUtility.HtmlDecode(match.Groups[1].Value))).Where(asset => asset.Host == url.Host).ToHashSet();
        Assert.NotEmpty(assets);
        foreach (var asset in assets)
            AssertStatus(200, site, asset.PathAndQuery);
    }
}
