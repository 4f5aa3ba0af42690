using System.Collections.Immutable;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports <c>use-server</c>, which sends certain requests to one server while it is up. HaActors rules can only select backends, so that
/// server gets its own backend, in which the other servers are backups. All servers of the new backend track the health checks of the
/// original backend.
/// </summary>
internal static class UseServerImport
{
    public static string NameOf(HaproxySection backend, Statement line) => $"{backend.Name}-{line[1]}";

    /// <summary>Creates one backend for each server that a <c>use-server</c> line names.</summary>
    public static IEnumerable<HaproxySection> CreateBackends(HaproxySection backend) =>
        from line in backend.Lines
        where line.Keyword == "use-server"
            && !line[1].Contains('%')
            && backend.Lines.Any(server => server.Keyword == "server" && server[1] == line[1])
        group line by line[1] into lines
        let first = lines.First()
        select new HaproxySection(
            backend.Head.Rewrite("backend", NameOf(backend, first)),
            [
                .. from line in backend.Lines
                   where line.Keyword is not ("use-server" or "bind" or "stick" or "stick-table" or "cookie")
                   where !backend.IsFrontend || line.Keyword is not ("tcp-request" or "http-request" or "http-response" or "redirect")
                   select line.Keyword == "server" ? RewriteServerLine(line, lines.Key, backend.Name) : line,
                first.Rewrite("option", "allbackups"),
            ])
        { GeneratedFrom = backend.Name };

    private static Statement RewriteServerLine(Statement line, string chosen, string backend)
    {
        var words = ImmutableArray.CreateBuilder<string>();
        for (var i = 0; i < line.Words.Length; i++)
        {
            // Drop the weight: in HAProxy, a server that is only reached through use-server has weight 0.
            if (i > 2 && line[i] == "weight")
                i++;
            else if (i <= 2 || line[i] is not ("backup" or "check"))
                words.Add(line[i]);
        }

        if (line[1] != chosen)
            words.Add("backup");
        if (line.Words.Contains("check"))
            words.AddRange("track", $"{backend}/{line[1]}");
        return line.Rewrite(words.ToImmutable());
    }
}
