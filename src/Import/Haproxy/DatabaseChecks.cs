using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary>
/// Recognizes the checks that select a database's role. The translated check still decides the routing. A server that fails it becomes
/// "standby" only if its own response says that it is healthy, so a check that merely resembles one of these is not affected.
/// </summary>
internal sealed class DatabaseChecks(HaproxySection section, ImportWarnings warnings)
{
    private const string PatroniPort = "8008", ClustercheckPort = "9200";

    // The health check endpoints in Patroni's "REST API" manual. Which of the first group has a server depends on the replication mode.
    private static readonly string[] ModePaths = ["/sync", "/synchronous", "/async", "/asynchronous", "/quorum"];

    private static readonly string[] RolePaths =
    [
        .. ModePaths, "/primary", "/master", "/leader", "/standby-leader", "/read-write", "/replica", "/read-only", "/read-only-sync",
        "/read-only-quorum",
    ];

    public void Adapt(HoconBlock backend)
    {
        var servers = backend.EntriesOf("servers").ConvertAll(server => server.Block!);
        var shared = backend.Find("check")?.Block;
        var own = servers.Select(server => server.Find("check")?.Block).OfType<HoconBlock>().ToList();
        var port = own.Append(shared).Select(check => check?.GetValue("port")).FirstOrDefault(value => value is { Length: > 0 });
        string[] addresses = [.. servers.Select(server => server.GetValue("address").Trim('"'))];
        foreach (var check in shared is null ? own : [shared])
        {
            if (check.GetValue("type") is "http" or "https" && port is not null)
                AdaptPatroni(check, port);
            else if (check.GetValue("type") == "send-expect")
                AdaptRedis(check, addresses);
        }

        if (IsGalera(port, addresses))
        {
            warnings.AddOnce(section.Head, section.Title, "the check appears to query a script for Galera's state. A built-in check needs "
                + "no script: check { type = mysql, role = primary, user = NAME, password = SECRET }. See docs/servers/databases.md.");
        }
    }

    private void AdaptPatroni(HoconBlock check, string port)
    {
        var path = check.GetValue("uri").Trim('"').Split('?')[0].TrimEnd('/');
        if (!RolePaths.Contains(path) && !(path.Length == 0 && port == PatroniPort && !section.IsHttp))
            return;

        // Patroni sends the same status for all three methods, but its state only for GET, the default.
        if (check.GetValue("method") is "OPTIONS" or "HEAD" or "GET")
            check.Remove("method");
        check.SetQuoted("standby-string", "\"state\": \"running\"");
        if (ModePaths.Contains(path))
        {
            warnings.AddOnce(section.Head, section.Title, $"whether {path} has a server depends on Patroni's replication mode. If it has "
                + "none by design, set may-be-empty = on in this backend. Status otherwise reports an outage.");
        }
    }

    private void AdaptRedis(HoconBlock check, string[] addresses)
    {
        var steps = check.GetItems("script").Select(step => step.Value).ToList();
        if (steps.Exists(step => step is "expect string role:master" or "expect rstring role:master"))
            check.SetQuoted("standby-string", "role:slave");
        else if (steps.Exists(step => step is "expect string role:slave" or "expect rstring role:slave"))
            check.SetQuoted("standby-string", "role:master");

        var sent = steps.Select(step => step.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
        if (sent.FirstOrDefault(words => words is ["send", "SENTINEL" or "sentinel", _, _, ..]) is not [_, _, _, var name, ..])
            return;
        var sentinels = string.Join(", ", addresses.Select(address => $"\"{address}\""));
        warnings.AddOnce(section.Head, "SENTINEL", "the backends with this check only ask for the primary. Remove them, and give the "
            + $"Redis servers check {{ type = redis, role = primary, sentinel-name = {name}, sentinels = [{sentinels}] }}.");
    }

    private bool IsGalera(string? port, string[] addresses) =>
        (port == ClustercheckPort && Array.Exists(addresses, address => address.EndsWith(":3306", StringComparison.Ordinal)))
        || section.LinesOf("external-check").SelectMany(line => line.Words).Any(word =>
            word.Contains("galera", StringComparison.OrdinalIgnoreCase) || word.Contains("clustercheck", StringComparison.Ordinal));
}
