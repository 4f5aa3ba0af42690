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
        if (FindResolversSection(server, file) is { } section && section.FindLast("nameserver") is null)
        {
            Consume(section, server);
        }
        else if (server.GetOption("resolvers") is { } name)
        {
            file.Warnings.AddChanged(
                server.Line, $"resolvers {name}", "the system's name servers resolve this host. Check /etc/resolv.conf.");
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
