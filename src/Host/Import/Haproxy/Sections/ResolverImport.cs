using HaActors.Host.Import.Haproxy.Syntax;

namespace HaActors.Host.Import.Haproxy.Sections;

/// <summary>Imports servers from SRV records, and the <c>resolvers</c> that servers use (HAProxy manual, section 5.3).</summary>
internal static class ResolverImport
{
    /// <summary>
    /// Writes the backend's DNS discovery settings, and returns the block that holds the settings of the discovered servers.
    /// </summary>
    public static HoconBlock WriteDiscovery(HoconBlock backend, ServerImport template, HaproxyFile file)
    {
        var discovery = backend.GetOrAddBlock("discovery", template.Line);
        discovery.SetQuoted("srv", template.SrvName!);
        if (FindResolversSection(template, file) is { } section)
        {
            Consume(section, template);
            discovery.SetList("name-servers", section.Lines.Where(line => line.Keyword == "nameserver")
                .Select(line => new HoconItem(line[2].Split('@')[^1], line.Consume(3))));
        }

        file.Warnings.AddNeedsAction(template.Line, template.SrvName!,
            "imported as discovery. Servers are named after their records. Check that the name servers accept TCP.");
        return backend.GetOrAddBlock("server-defaults", template.Line);
    }

    /// <summary>
    /// Imports a server's <c>resolvers</c> option. HaActors uses the system's resolver, which is equivalent only if the <c>resolvers</c>
    /// section lists no name servers.
    /// </summary>
    public static void ReadHostResolvers(ServerImport server, HaproxyFile file)
    {
        var section = FindResolversSection(server, file);
        var usesSystem = section is not null && section.FindLast("nameserver") is null;
        if (usesSystem)
            Consume(section!, server);
        if (server.GetOption("resolvers") is not { } name)
            return;
        if (!server.HasHostName)
        {
            file.Warnings.AddCosmetic(server.Line, $"resolvers {name}", "not imported: the server has no host name to resolve.");
            return;
        }

        var interval = ImportDurations.TryParse(section?.FindLast("timeout", "resolve")?[2] ?? "", 1) ?? TimeSpan.FromSeconds(1);
        file.Warnings.AddChanged(server.Line, $"resolvers {name}",
            $"this host is resolved every 30s (HAProxy: every {ImportDurations.Format(interval)}), preferring IPv4, and keeps its last "
            + "address while lookups fail. Use discovery if addresses change often."
            + (usesSystem ? "" : " The system's name servers are used. Check /etc/resolv.conf."));
    }

    /// <summary>Marks the <c>resolvers</c> sections that no server refers to as handled.</summary>
    public static void ConsumeUnused(IEnumerable<HaproxySection> sections, HaproxyFile file)
    {
        var lines = sections.SelectMany(section => section.Lines).ToArray();
        foreach (var section in file.Resolvers.SelectMany(group => group).Where(section => !section.Head.IsConsumed(0)))
        {
            if (lines.Any(line => line.Words.Zip(line.Arguments).Contains(("resolvers", section.Name))))
                continue;
            section.Head.Consume();
            section.ConsumeOwnLines();
        }
    }

    private static HaproxySection? FindResolversSection(ServerImport server, HaproxyFile file) =>
        file.Resolvers[server.PeekOption("resolvers") ?? "default"].FirstOrDefault();

    private static void Consume(HaproxySection section, ServerImport server)
    {
        server.GetOption("resolvers");
        section.Head.Consume(2);
        if (section.FindLast("nameserver") is null)
            section.Consume("parse-resolv-conf", values: 0);
    }
}
