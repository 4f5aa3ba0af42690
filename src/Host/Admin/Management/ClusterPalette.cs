using Akka.Actor;
using Akka.Cluster;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Host.Joining;
using HaActors.Host.Peers;
using HaActors.Host.Revisions;

namespace HaActors.Host.Admin.Management;

/// <summary>Shows and changes Akka.NET's cluster membership. Names and switches are those of Petabridge.Cmd.Cluster.</summary>
internal static class ClusterPalette
{
    private static readonly Argument Member = new("address", "Address of a member, such as akka.tcp://ha@10.0.0.11:4053.", "-a", "-A");

    public static readonly PbmCommand[] Commands =
    [
        new("cluster", "show", PbmLevel.User, "Shows the members of the cluster as this node sees them.",
            [Argument.Output],
            run => Task.FromResult(Show(Cluster.Get(run.Node.System), run.Output)))
        { RowType = typeof(MemberRow) },
        new("cluster", "join", PbmLevel.Admin, "Connects a configured node to a member. To add a machine, use haactors join.",
            [Member with { IsRequired = true }],
            run => WithAddress(run, (cluster, address) => Join(cluster, address, run.Console.ClusterPort))),
        new("cluster", "leave", PbmLevel.Admin, "Makes a member leave and rejoin; this node by default. See also haactors leave.",
            [Member],
            run => WithAddress(run, (cluster, address) => Remove(cluster, address, "leave", cluster.Leave))),
        new("cluster", "down", PbmLevel.Admin, "Removes a member that is unreachable and will not return.",
            [Member with { IsRequired = true }],
            run => WithAddress(run, (cluster, address) => Remove(cluster, address, "down", cluster.Down))),
        new("cluster", "token", PbmLevel.Admin, "Creates a token for haactors join. Its holder can become root on all nodes.",
            [Argument.Optional("expires", "How long the token is valid, at most 24h.", "1h")],
            run => Task.FromResult(CreateToken(run)))
        {
            NeedsAuthentication = true,
        },
        new("cluster", "tokens", PbmLevel.Admin, "Lists the unused tokens that this node has issued.",
            [],
            run => Task.FromResult(ListTokens(run)))
        {
            NeedsAuthentication = true,
        },
        new("cluster", "revoke", PbmLevel.Admin, "Revokes an unused token of any node. Fails if a node that may have it is unreachable.",
            [Argument.Required("token", "The token, its id from cluster tokens, or all.")],
            RevokeAsync)
        {
            NeedsAuthentication = true,
        },
        new("cluster", "retire", PbmLevel.Admin, "Drains this node, removes it from the cluster and stops it. haactors leave runs this.",
            [
                Argument.Optional("timeout", "Maximum time for the drain.", "5m"),
                Argument.Optional("force", "yes: leave even if the drain does not finish.", "no", "yes"),
            ],
            run => run.Maintenance.RetireAsync(run["timeout"], run["force"]))
        {
            NeedsAuthentication = true,
        },
    ];

    public static TimeSpan ParseLifetime(string text) =>
        Durations.TryParse(text, out var lifetime) && lifetime >= TimeSpan.FromSeconds(1) && lifetime <= TimeSpan.FromDays(1)
            ? lifetime
            : throw new RevisionException($"--expires {text}: must be a duration from 1s to 24h");

    private static JoinServer JoinsOf(Invocation run) => run.Node.Joins ?? throw new RevisionException("this node is not in service yet");

    private static CommandResult ListTokens(Invocation run) =>
        new(true, string.Join('\n', JoinsOf(run).Invitations.Describe().DefaultIfEmpty("This node has no unused tokens.")))
        {
            Changed = false,
        };

    private static async Task<CommandResult> RevokeAsync(Invocation run)
    {
        var revoker = run.Node.Revoker ?? throw new RevisionException("this node is not in service yet");
        var (count, result) = await revoker.RevokeAsync(JoinToken.Parse(run["token"])?.Id ?? run["token"], run.Console.Settings);
        if (result.Ok || count > 0)
            run.Console.RecordEvent("cluster", result.Text);
        return result;
    }

    private static CommandResult CreateToken(Invocation run)
    {
        var token = JoinsOf(run).Invite(ParseLifetime(run["expires"]));
        run.Console.RecordEvent("cluster", $"created a token that admits one machine within {run["expires"]}");
        return new CommandResult(true, token.Text);
    }

    private static CommandResult Show(Cluster cluster, string output) => output switch
    {
        _ when cluster.IsTerminated => new CommandResult(false, RejoiningException.Unavailable) { IsTransient = true },
        "table" => new CommandResult(true, MemberRow.ToTable(MemberRow.Read(cluster.State))),
        "json" => new CommandResult(true, MemberRow.ToJson(MemberRow.Read(cluster.State))),
        _ => new CommandResult(false, $"-o {output}: must be table, wide or json"),
    };

    private static CommandResult Join(Cluster cluster, Address address, ClusterPort? port)
    {
        if (port?.TryOpen("an operator ran cluster join") == false)
            return new CommandResult(false, "a cluster needs a key, and this node has none. Use haactors invite and haactors join");
        cluster.Join(address);
        return new CommandResult(true, $"{cluster.SelfAddress} joins {address}");
    }

    private static CommandResult Remove(Cluster cluster, Address address, string verb, Action<Address> remove)
    {
        var members = cluster.State.Members.Select(member => member.Address).ToList();
        if (!members.Contains(address))
            return new CommandResult(false, $"{address} is not a member; the members are: {string.Join(", ", members)}");
        remove(address);
        return new CommandResult(true, $"{verb} {address}: in progress");
    }

    /// <summary>Parses the address argument, which defaults to this node.</summary>
    private static Task<CommandResult> WithAddress(Invocation run, Func<Cluster, Address, CommandResult> handler)
    {
        var cluster = Cluster.Get(run.Node.System);
        if (cluster.IsTerminated)
            return Task.FromResult(new CommandResult(false, RejoiningException.Unavailable) { IsTransient = true });
        var text = run[Member.Name];
        try
        {
            var result = handler(cluster, text.Length == 0 ? cluster.SelfAddress : Address.Parse(text));
            if (result.Ok)
                run.Console.RecordEvent("cluster", result.Text);
            return Task.FromResult(result);
        }
        catch (FormatException)
        {
            return Task.FromResult(new CommandResult(false, $"'{text}' is not an address such as {cluster.SelfAddress}"));
        }
    }
}
