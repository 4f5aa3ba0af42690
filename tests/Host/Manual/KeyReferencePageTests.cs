using System.Text.RegularExpressions;
using HaActors.Config.Reference;
using static HaActors.Host.Tests.Manual.GeneratedFile;

namespace HaActors.Host.Tests.Manual;

/// <summary>Generates one page per block of reference.conf. <see cref="ExampleConfigurationTests"/> checks their examples.</summary>
public sealed partial class KeyReferencePageTests
{
    private const string Reloads = "A reload applies a change of any key, unless its entry says otherwise.";

    private static readonly KeyPage[] Pages =
    [
        new("sites", "Site", "web/sites.md", ["sites", "site-defaults"]),
        new("services", "Service", "servers/services.md", ["services", "service-defaults"]),
        new("mailboxes", "Mailbox", "servers/mail-users.md", ["mailboxes"]),
        new("vips", "VIP", "cluster/vips.md", ["vips", "vip-defaults"]),
        new("frontends", "Frontend", "start/concepts.md", ["frontends", "frontend-defaults"]),
        new("backends", "Backend", "servers/balancing.md", ["backends", "backend-defaults"]),
        new("servers", "Server", "servers/health-checks.md", ["server-defaults"]),
        new("checks", "Health check", "servers/health-checks.md", ["check-defaults"]),
        new("lists", "List", "web/downloaded-lists.md", ["lists", "list-defaults"]),
        new("clients", "Client", "servers/client-address.md", ["clients"]),
        new("userlists", "User list", "web/logins.md", ["userlists"]),
        new("scripts", "Script", "web/scripts.md", ["scripts"]),
        new("internal-ca", "Internal CA", "web/private-https.md", ["internal-ca"]),
        new("node", "Node", "reference/nodes.md", ["node"]),
        new("cluster", "Cluster", "cluster/partitions.md", ["cluster"]),
        new("placement", "Placement", "cluster/vips.md", ["placement"]),
        new("track", "Track", "cluster/vips.md", ["track", "track-defaults"]),
        new("providers", "Provider", "cluster/use-a-provider.md", ["providers", "provider-defaults"]),
        new("replication", "Replication", "cluster/replication.md", ["replication"]),
        new("alerts", "Alert", "operations/alerts.md", ["alerts"]),
        new("log", "Log", "operations/logs.md", ["log"]),
        new("admin", "Admin", "operations/admin.md", ["admin"]),
    ];

    private static readonly ILookup<string, KeyEntry> Blocks =
        KeyReference.All.Where(entry => entry.Path != "ha").ToLookup(entry => entry.Path.Split('.')[1]);

    [Fact]
    public void Every_block_has_one_page() =>
        Assert.Equal(Blocks.Select(block => block.Key).Order(), Pages.SelectMany(page => page.Blocks).Order());

    [Fact]
    public void List_of_the_blocks_is_up_to_date()
    {
        var rows = from page in Pages
                   let blocks = string.Join(", ", page.Blocks.Select(block => $"`ha.{block}`"))
                   select $"| [{page.Subject} keys](keys/{page.Name}.md) | {blocks} |";
        var introduction = Escape(KeyReference.All.Single(entry => entry.Path == "ha").Description);

        AssertCurrent(
            "configuration.md", "Configuration reference", [introduction, $"| page | blocks |\n|---|---|\n{string.Join('\n', rows)}"]);
    }

    [Fact]
    public void Page_of_each_block_is_up_to_date() => Assert.All(Pages, page => AssertCurrent(
        $"keys/{page.Name}.md",
        $"{page.Subject} keys",
        page.Entries.Select(entry => Describe(entry, page)).Prepend($"{Reloads} Guide: {LinkTo(page.Guide)}.")));

    [Fact]
    public void Every_key_of_sites_and_services_has_an_example_that_sets_it()
    {
        var keys = Pages.Where(page => page.Name is "sites" or "services")
            .SelectMany(page => page.Entries).Where(entry => !IsTopLevel(entry));

        Assert.All(keys, key => Assert.Matches($@"[ .]{key.Name}( =| \{{|\.)", KeyGuide.Find(key.Path)?.Example ?? "Add it to KeyGuide."));
    }

    private static bool IsTopLevel(KeyEntry entry) => entry.Path.Count('.') == 1;

    private static string Describe(KeyEntry entry, KeyPage page)
    {
        var first = page.Entries.First(other => other.Name == entry.Name && other.Description == entry.Description);
        var description = first == entry
            ? Mention().Replace(Escape(entry.Description), mention => LinkMention(mention, entry))
            : $"As [{first.Path}](#{AnchorOf(first)}).";
        List<string> parts =
        [
            $"{(IsTopLevel(entry) ? "##" : "###")} {entry.Path}",
            description,
            entry.IsBlock ? "" : ImpliedProperty().Replace(entry.Properties, "").TrimEnd(),
        ];
        if (KeyGuide.Find(entry.Path) is { } guide)
        {
            var link = LinkTo(guide.Page);
            var isLinked = guide.Page == page.Guide || description.Contains(link, StringComparison.Ordinal);
            parts.AddRange($"```hocon\n{guide.Example}\n```", isLinked ? "" : $"Guide: {link}.");
        }

        return string.Join("\n\n", parts.Where(part => part.Length > 0));
    }

    private static string AnchorOf(KeyEntry entry) => entry.Path.Replace(".", "").ToLowerInvariant();

    private static string LinkMention(Match mention, KeyEntry from)
    {
        if (mention.Groups["page"].Success)
            return LinkTo(mention.Groups["page"].Value);

        // "As in backend-defaults" means the key of the same name there.
        var key = mention.Groups["key"].Value;
        var block = key.Split('.')[0];
        var target = Blocks[block].FirstOrDefault(entry => key == block && entry.Path == $"ha.{key}.{from.Name}")
            ?? Blocks[block].FirstOrDefault(entry => entry.Path == $"ha.{key}");
        if (target is null || target == from)
            return mention.Value;
        var page = Pages.Single(each => each.Blocks.Contains(block));
        return $"[{mention.Value}]({page.Name}.md#{AnchorOf(target)})";
    }

    private static string LinkTo(string target)
    {
        var title = ManualPages.Read($"docs/{target.Split('#')[0]}").Split('\n')[0].TrimStart('#', ' ');
        return $"[{title}](../../{target})";
    }

    /// <summary>Matches the path of a page or of a key. Code spans are matched only so that their content is skipped.</summary>
    [GeneratedRegex(@"`[^`]*`|\bdocs/(?<page>[\w/-]+\.md)|(?<=[ (])(ha\.)?(?<key>[a-z-]+(\.[a-z0-9-]+)+|[a-z]+-defaults)")]
    private static partial Regex Mention();

    /// <summary>The default shows the type, and the page's first sentence covers reloads.</summary>
    [GeneratedRegex(@"^Type: \w+\. |A reload applies a change\.")]
    private static partial Regex ImpliedProperty();

    private sealed record KeyPage(string Name, string Subject, string Guide, string[] Blocks)
    {
        public IEnumerable<KeyEntry> Entries => Blocks.SelectMany(block => KeyReferencePageTests.Blocks[block]);
    }
}
