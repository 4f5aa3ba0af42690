using System.Collections.Immutable;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>Keeps the meaning of the commands that scripts and agents send: weights, and the names of lists and tables.</summary>
internal sealed class SocketScripts(ImmutableArray<HaproxySection> sections, ImportWarnings warnings)
{
    private readonly Statement? _adminSocket = sections.SelectMany(section => section.Lines).FirstOrDefault(line =>
        line.Words is ["stats", "socket", ..] && line.Words.Zip(line.Words.Skip(1)).Contains(("level", "admin")));

    private readonly bool _hasAgent = sections.SelectMany(section => section.Lines).Any(line => line.Words.Contains("agent-check"));

    private IEnumerable<Statement> Lines => sections.SelectMany(section => section.Lines);

    /// <summary>Gives the servers without a weight the one that they had in HAProxy, if anything can tell the difference.</summary>
    /// <param name="servers">The blocks of the backend's servers.</param>
    public void WriteDefaultWeight(HaproxySection section, HoconBlock backend, List<HoconBlock> servers)
    {
        var setsWeights = _adminSocket is not null || _hasAgent;
        var rampsUp = servers.Exists(server => server.GetValue("slowstart") is not ("" or "0s" or "0ms"));
        if (setsWeights && !rampsUp)
        {
            if (!backend.Has("server-defaults") && backend.Has("servers"))
                backend.InsertBefore("servers", "server-defaults", new HoconBlock());
            if (!backend.GetOrAddBlock("server-defaults").Has("weight"))
                backend.GetOrAddBlock("server-defaults").Set("weight", "1");
            return;
        }

        ImportWeights.ApplyDefaults(servers);
        if (setsWeights)
        {
            warnings.AddNeedsAction(section.Head, section.Title, $"the default weight in {section.Name} is 100, not 1, because slowstart "
                + "cannot ramp up a weight of 1. Check the weights that scripts and agents set.");
        }
    }

    /// <summary>Call it when all frontends and backends are written.</summary>
    public void WriteNames(HoconBlock ha, ListImport lists)
    {
        var socket = ha.Find("admin")?.Block?.Find("haproxy-socket")?.Block;
        foreach (var frontend in ha.EntriesOf("frontends"))
        {
            foreach (var limit in frontend.Block!.EntriesOf("limits").Select(limit => limit.Block!))
            {
                if (socket is null || limit.GetValue("table") == frontend.Key)
                    limit.Remove("table");
            }
        }

        if (socket is null)
            return;
        if (lists.Copied.Count > 0)
            socket.SetList("copied-lists", lists.Copied.Keys);
        ReportLevel(socket);
        if (_adminSocket is null)
            return;
        foreach (var (file, line) in lists.Copied)
            warnings.AddNeedsAction(line, file, $"scripts cannot change {file} through the socket, because acls have a copy of it.");
        foreach (var line in Lines.Where(HasId))
            warnings.AddDifference(line, "-u has no effect. Let scripts name a list by its file, or by its ID in show acl.");
        if (Lines.Any(ReadsFile) && !Lines.Any(HasId))
            warnings.AddDifference(_adminSocket, "lists and maps have other IDs. Let scripts name them by their files, not by #ID.");
    }

    private static bool ReadsFile(Statement line) => line.Words.Any(word => word.Contains(",map", StringComparison.Ordinal))
        || (line.Words.Contains("-f") && line.Words.Any(word => word is "acl" or "if" or "unless"));

    private static bool HasId(Statement line) => line.Keyword == "acl" && AclPatterns.Read(line.WordsFrom(3).AsSpan()).HasId;

    // Up to 3.2, HAProxy runs the commands for lists and maps at any level, and "clear table" at the level operator.
    private void ReportLevel(HoconBlock socket)
    {
        var level = socket.GetValue("level");
        List<string> refused = [];
        if (Lines.Any(line => ReadsFile(line) || HasId(line)))
            refused.Add("the commands for lists and maps, such as add acl and set map");
        if (level == "operator" && Lines.Any(line => line.Keyword == "stick-table"))
            refused.Add("clear table");
        if (level == "admin" || refused.Count == 0)
            return;
        var line = Lines.First(each => each.Words is ["stats", "socket", ..]);
        warnings.AddDifference(line, $"at the socket's level {level}, a node refuses {string.Join(", and ", refused)}. "
            + "If scripts need that, set admin.haproxy-socket.level = admin, which also lets them change servers.");
    }
}
