using System.Net;
using HaActors.Net.Model.Vips;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Imports <c>virtual_routes</c> and <c>virtual_rules</c> as a VIP's <c>routes</c> and <c>rules</c>. A line that those cannot express
/// becomes a command of ip(8), whose syntax all of them share.
/// </summary>
/// <param name="mayRunAsRoot">False if the VIP has notify programs that must not run as root.</param>
internal sealed class VirtualRouteImport(bool mayRunAsRoot, RoutingLines lines, ImportWarnings warnings)
{
    private const string NeedsRoot =
        "not imported: the notify programs of this VIP do not run as root. Add the equivalent ip commands to those programs.";

    private readonly List<(bool IsRoute, string Arguments)> _entries = [];
    private readonly List<HoconItem> _routes = [];
    private readonly List<HoconItem> _rules = [];

    public bool NeedsPrograms => _entries.Count > 0;

    /// <summary>Writes the keys, and collects the remaining lines for <see cref="BuildIpCommands(bool)"/>.</summary>
    public void Write(HoconBlock vip, KeepalivedBlock instance, IEnumerable<HoconItem> subnetRoutes)
    {
        // These come first, because the gateway of another route may be in such a subnet.
        foreach (var (route, at) in subnetRoutes)
            Add(isRoute: true, route.Split(' '), at!);
        foreach (var block in instance.Inner.Where(inner => inner.Keyword is "virtual_routes" or "virtual_rules"))
        {
            block.Head.Consume();

            // A line with a word that ip does not support stays unconsumed, so the audit reports it.
            foreach (var (line, _) in block.Inner.Where(inner => !inner.Head.Words.Intersect(["or", "track_group", "inet", "inet6"]).Any()))
            {
                var isRoute = block.Keyword == "virtual_routes";
                var words = line.Consume().Words.Where(word => word != "no_track").Select(word => word == "gw" ? "via" : word);
                if (RoutingLines.FindUnknownWord(line, isRoute) is { } unknown)
                    warnings.AddNeedsAction(line, $"not imported: keepalived does not know the word {unknown}, and also skips this line.");
                else
                    Add(isRoute, [.. words, .. lines.PriorityOf(line)], line);
            }
        }

        if (_routes.Count > 0)
            vip.SetList("routes", _routes);
        if (_rules.Count > 0)
            vip.SetList("rules", _rules);
    }

    /// <summary>Call it once each VIP has its <c>drain-timeout</c>.</summary>
    public static void ReportHangingConnections(HoconBlock ha, ImportWarnings warnings)
    {
        foreach (var vip in ha.EntriesOf("vips").Select(entry => entry.Block!).Where(vip => !vip.Has("drain-timeout")))
        {
            var addresses = vip.GetItems("addresses").Select(address => IPAddress.Parse(address.Value.Split('/')[0])).ToList();
            foreach (var rule in vip.GetItems("rules").Where(rule => addresses.Exists(VipRule.ParseWords(rule.Value).SelectsRepliesFrom)))
                warnings.AddChanged(rule.At!, $"rule {rule.Value}", $"this rule {RuleWarnings.HangingConnections}");
        }
    }

    /// <summary>Returns the shell commands that add or remove the routes and rules. The commands are idempotent.</summary>
    public IEnumerable<string> BuildIpCommands(bool isMaster) => BuildIpCommands(_entries, isMaster);

    /// <summary>Returns the commands that add the routes again. The kernel drops those with an address, but keeps the rules.</summary>
    public IEnumerable<string> BuildRestoreCommands() => BuildIpCommands(_entries.Where(entry => entry.IsRoute), isMaster: true);

    private static IEnumerable<string> BuildIpCommands(IEnumerable<(bool IsRoute, string Arguments)> entries, bool isMaster)
    {
        foreach (var (isRoute, arguments) in entries)
        {
            var ip = $"ip {(arguments.Contains(':') ? "-6 " : "")}{(isRoute ? "route" : "rule")}";
            yield return $"{ip} del {arguments} 2>/dev/null || true";

            // Unlike "replace", "prepend" keeps the machine's own route to the same destination.
            if (isMaster)
                yield return $"{ip} {(isRoute ? "prepend" : "add")} {arguments}";
        }
    }

    private static bool IsExpressible(string entry)
    {
        try
        {
            _ = RoutingEntry.Parse(entry);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }

    private void Add(bool isRoute, string[] words, Statement at)
    {
        var text = string.Join(' ', words);
        var subject = $"{(isRoute ? "route" : "rule")} {text}";
        if (IsExpressible(subject))
        {
            (isRoute ? _routes : _rules).Add(new HoconItem(text, at));
        }
        else if (mayRunAsRoot)
        {
            _entries.Add((isRoute, ProgramImport.ToShellCommand(words)));
            warnings.AddNeedsAction(at, subject, "imported as notify programs that run ip as root. They do not run if the node crashes.");
        }
        else
        {
            warnings.AddBlocker(at, subject, NeedsRoot);
        }
    }
}
