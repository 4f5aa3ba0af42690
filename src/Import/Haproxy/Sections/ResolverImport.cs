using HaActors.Import.Haproxy.Syntax;
using HaActors.Net.Model;

namespace HaActors.Import.Haproxy.Sections;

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
            discovery.SetList("name-servers", section.LinesOf("nameserver")
                .Select(line => new HoconItem(line[2].Split('@')[^1], line.Consume(3))));
        }

        file.Warnings.AddNeedsAction(template.Line, template.SrvName!,
            "imported as discovery. Servers are named after their records. Check that the name servers accept TCP, "
            + "and set discovery.interval.");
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

        file.Warnings.AddChanged(server.Line, $"resolvers {name}",
            "this host prefers IPv4, and keeps its last address while lookups fail."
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

    /// <summary>Writes the shortest <c>timeout resolve</c> of the servers' resolvers. HAProxy's default is one second.</summary>
    public static void WriteInterval(HoconBlock backend, IEnumerable<ServerImport> servers, HaproxyFile file)
    {
        var intervals = servers.Where(server => server is { HasHostName: true, SrvName: null })
            .Where(server => server.PeekOption("resolvers") is not null)
            .Select(server => ReadInterval(FindResolversSection(server, file)?.FindLast("timeout", "resolve")))
            .ToArray();
        if (intervals.Length > 0)
            backend.Set("resolve-interval", $"{intervals.Min()}s");
    }

    /// <summary>Returns the nearest supported number of seconds, and consumes the line if that is its exact value.</summary>
    private static int ReadInterval(Statement? timeout)
    {
        var given = ImportDurations.TryParse(timeout?[2] ?? "", 1);
        var seconds = (int)Math.Clamp(Math.Round(given?.TotalSeconds ?? 1), 1, BackendSettings.MaxResolveInterval.TotalSeconds);
        if (given == TimeSpan.FromSeconds(seconds))
            timeout!.Consume(3);
        return seconds;
    }

    public static HaproxySection? FindResolversSection(ServerImport server, HaproxyFile file) =>
        file.Resolvers[server.PeekOption("resolvers") ?? "default"].FirstOrDefault();

    private static void Consume(HaproxySection section, ServerImport server)
    {
        server.GetOption("resolvers");
        section.Head.Consume(2);
        if (section.FindLast("nameserver") is null)
            section.Consume("parse-resolv-conf", values: 0);
    }
}
