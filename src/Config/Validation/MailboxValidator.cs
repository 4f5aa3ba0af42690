using System.Net;
using HaActors.Config.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Refuses whatever could send a mail user to another server than the placement names.</summary>
internal sealed class MailboxValidator(ConfigValidationContext context)
{
    private const string Conflict = "cannot be combined with balance = user";

    // Each key with the values that divert nobody.
    private static readonly (string Key, string[] Harmless)[] Diversions =
    [
        ("stick", ["", "none"]),
        ("prefer-local", ["off", "false", "no"]),
        ("spill", ["off", "false", "no"]),
        ("server-failover", ["off", "false", "no"]),
        ("keep-port", ["off", "false", "no"]),
        ("redispatch", ["never"]),
        ("hash-balance-factor", ["0"]),
    ];

    public void Validate()
    {
        if (context.Services.Mailboxes is not { } mailboxes)
            return;

        var backends = mailboxes.Backends.Select(name => context.Services.Backends.First(each => each.Name == name)).ToList();
        foreach (var backend in backends)
        {
            ValidateKeys(backend);
            ValidateServers(backend);
            ValidateHosts(backend, backends[0]);
        }

        ValidateWeights(backends[0], mailboxes.Rules);
    }

    private static string PathOf(BackendSettings backend, string key) => $"ha.backends.{backend.Name}.{key}";

    private static string Describe(BackendSettings backend) => backend.Discovery is NodeDiscovery
        ? "the nodes"
        : string.Join(", ", HostNames.Of(backend).Select(host => host.Weight == 100 ? host.Name : $"{host.Name} weight={host.Weight}"));

    private static bool IsLoopback(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(host, out var ip) && IPAddress.IsLoopback(ip));

    private void ValidateKeys(BackendSettings backend)
    {
        foreach (var (key, harmless) in Diversions)
        {
            var path = PathOf(backend, key);
            if (context.IsWrittenInEntry(path) && !harmless.Contains(context.TextOf(path)))
                context.FailAtOrigin(path, context.TextOf(path), $"{Conflict}, because it could send a user to a second server");
        }

        if (backend.Discovery is { } source && (source is not NodeDiscovery || !backend.Servers.IsEmpty))
            context.FailAtOrigin(PathOf(backend, "discovery"), source.Type, $"{Conflict}; list the servers, or use to-nodes alone");
    }

    private void ValidateServers(BackendSettings backend)
    {
        var isCluster = context.Settings.Cluster.Seeds.Length > 1;
        foreach (var server in backend.Discovery is null ? backend.Servers : backend.Servers.Add(backend.ServerDefaults))
        {
            var rule = server switch
            {
                { Backup: true } => $"backup {Conflict}; with shared storage, the other servers take the users of a failed one",
                { TemplateSize: > 0 } => $"template {Conflict}; list the servers",
                { IsUnixSocket: true } => $"a Unix socket {Conflict}; write the host's address",
                { Health.Agent: not null } => $"an agent {Conflict}, because each node would get its own weights",
                { Health.SlowStart.Ticks: > 0 } => $"slowstart {Conflict}; the users of a server return together",
                _ when isCluster && IsLoopback(server.Host) => "is another machine on each node; with balance = user, write to-nodes",
                _ => null,
            };
            if (rule is not null)
                context.FailAtOrigin(PathOf(backend, "servers"), server.Host.Length > 0 ? server.Address : "to-nodes", rule);
        }
    }

    private void ValidateHosts(BackendSettings backend, BackendSettings first)
    {
        var path = PathOf(backend, "servers");
        var hosts = HostNames.Of(backend);
        if (hosts.Length > MailboxRules.MaxHosts)
            context.FailAtOrigin(path, $"{hosts.Length} servers", $"must be at most {MailboxRules.MaxHosts} with balance = user");
        else if (hosts.CountBy(host => host.Name).FirstOrDefault(each => each.Value > 1).Key is { } repeated)
            context.FailAtOrigin(path, repeated, "must be listed once with balance = user, which knows a server by its host");
        else if (!hosts.SequenceEqual(HostNames.Of(first)))
            context.FailAtOrigin(path, Describe(backend), $"must have the same hosts and weights as {first.Name}: {Describe(first)}");
    }

    private void ValidateWeights(BackendSettings backend, MailboxRules rules)
    {
        if (!context.IsValid("ha.mailboxes.storage"))
            return;
        var path = PathOf(backend, "servers");
        if (rules.Storage == MailStorage.Local && rules.Hosts.DistinctBy(host => host.Weight).Count() > 1)
            context.FailAtOrigin(path, Describe(backend), "needs no weights with storage = local, where the map names each user's server");
        if (rules.Storage == MailStorage.Shared && !rules.Hosts.IsEmpty && rules.Hosts.All(host => host.Weight == 0))
            context.FailAtOrigin(path, Describe(backend), "must have a server with a weight above 0, for the users outside the map");
    }
}
