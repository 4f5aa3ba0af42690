using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Alerts;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Host.Admin.Maintenance;
using HaActors.Host.Commands;
using HaActors.Host.Joining;
using HaActors.Host.Rollout;
using HaActors.PbmProtocol;

namespace HaActors.Host.Admin.Management;

/// <summary>A management command. Its names and switches are a public interface.</summary>
/// <param name="Level">The lowest access level that may run it.</param>
internal sealed record PbmCommand(
    string Palette, string Name, PbmLevel Level, string Description, Argument[] Arguments, Func<Invocation, Task<CommandResult>> Handler)
{
    /// <summary>
    /// True if the command can read files or run programs as root. Such a command requires an authenticated administrator, regardless of
    /// the access level that the port grants.
    /// </summary>
    public bool NeedsAuthentication { get; init; }

    /// <summary>True if <see cref="PbmLevel.Deploy"/> may run it too. It must neither show a secret nor redirect traffic.</summary>
    public bool IsForDeployments { get; init; }

    /// <summary>
    /// Returns why a token that is limited to sites and services may not make this call, or null if it may. Without a check, such a token
    /// may run only a command of level user.
    /// </summary>
    public Func<ScopeCheck, Invocation, string?>? CheckScope { get; init; }

    /// <summary>The lowest levels that may run it, as they are written.</summary>
    public string LevelText => $"{(IsForDeployments ? "deploy or " : "")}{Level.ToString().ToLowerInvariant()}";

    /// <summary>True if the help of haactors omits the command, because another one replaces it for everyday use.</summary>
    public bool IsHidden { get; init; }

    /// <summary>The rows of a query, for the REST API's description. Null describes them as free-form objects.</summary>
    public Type? RowType { get; init; }

    /// <summary>Reads all rows of a <c>show</c> command. At level user, that makes the table a status page.</summary>
    public Func<NodeConsole, RowFormat, Task<CommandResult>>? ReadTable { get; init; }

    /// <summary>Offers the command to the live page: a change as <c>POST /order/NAME</c>, a query as <c>GET /NAME.json</c>.</summary>
    public string? PageName { get; init; }

    /// <summary>True if the command can activate a configuration. Its reply then waits for counts that were read afterwards.</summary>
    public bool ReplacesSettings { get; init; }

    public bool IsPermittedAt(PbmLevel level) => level >= Level || (level == PbmLevel.Deploy && IsForDeployments);

    /// <summary>Adds an argument with which a <c>show</c> command prints the details of one row.</summary>
    public PbmCommand WithDetail(string name, string description, Func<Invocation, Task<CommandResult>> detail) => this with
    {
        Arguments = [Argument.Optional(name, description) with { IsPositional = true }, .. Arguments],
        Handler = run => run[name].Length > 0 ? detail(run) : Handler(run),
    };

    /// <summary>Runs the command. An exception from the handler becomes a failed result.</summary>
    /// <param name="progress">Sends a line to the client before the result. Must be thread-safe.</param>
    /// <param name="disconnected">Signaled when the client has left.</param>
    public async Task<CommandResult> RunAsync(
        ManagedNode node, IEnumerable<(string Switch, string Value)> switches, Action<string> progress, CancellationToken disconnected)
    {
        if (NeedsAuthentication && !node.Origin.IsAuthenticated)
            return new CommandResult(false, $"{this} requires root or a member of ha.admin.pbm.group, using ha.admin.pbm.socket.");

        var values = Arguments.ToDictionary(
            argument => argument.Name,
            argument => switches.FirstOrDefault(given => argument.Switches.Contains(given.Switch)).Value is { Length: > 0 } value
                ? value
                : argument.Values.FirstOrDefault(""));
        var isWide = values.GetValueOrDefault(Argument.Output.Name) == "wide";
        if (isWide)
            values[Argument.Output.Name] = "table";
        var repeated = Arguments.Where(argument => argument.IsRepeatable).ToDictionary(
            argument => argument.Name,
            argument => switches.Where(given => argument.Switches.Contains(given.Switch)).Select(given => given.Value).ToArray());
        var result = await InvokeAsync(new Invocation(node, values, progress, disconnected) { Repeated = repeated });

        // Without the cells, pbm prints the text, which has all columns.
        return isWide ? result with { Table = null } : result;
    }

    /// <summary>Calls the handler and converts an exception to a failed result.</summary>
    public async Task<CommandResult> InvokeAsync(Invocation run)
    {
        try
        {
            if (run.Node.Origin.Scope is { } scope && CheckScope?.Invoke(new ScopeCheck(scope, run.Console), run) is { } refusal)
                return new CommandResult(false, refusal) { IsForbidden = true };
            var result = await Handler(run);
            // The change has succeeded even if this node begins to rejoin its cluster now.
            if (ReplacesSettings && result is { Ok: true, Changed: not false })
                await ((Task)run.Console.SettleAsync(result.Unreached)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return result;
        }
        catch (Exception e)
        {
            return new CommandResult(false, $"{this} failed: {e.Message}");
        }
    }

    public CommandHelp ToHelp() => new(Name, Description, [.. Arguments.Select(argument => argument.ToHelp())]);

    public override string ToString() => $"{Palette} {Name}";
}

/// <summary>The current actor system of the node, as the target of commands.</summary>
/// <param name="ActorSystem">Null for the web pages, whose commands need only the console.</param>
internal sealed record ManagedNode(NodeConsole Console, ActorSystem? ActorSystem = null)
{
    public ActorSystem System => ActorSystem ?? throw new InvalidOperationException("this interface does not offer the command");

    public RolloutCoordinator? Rollouts { get; init; }

    public JoinServer? Joins { get; init; }

    public TokenRevoker? Revoker { get; init; }

    public AlertTable Alerts { get; init; } = new(TimeProvider.System);

    /// <summary>Set for each command by the interface that received it.</summary>
    public CommandOrigin Origin { get; init; } = new("pbm");
}

/// <summary>The client that sent a command.</summary>
/// <param name="Issuer">Its name in events.</param>
/// <param name="IsAuthenticated">True if the kernel or a token has identified it as an administrator.</param>
/// <param name="WorkingDirectory">
/// The directory against which relative file names are resolved. Empty selects the node's working directory.
/// </param>
internal sealed record CommandOrigin(string Issuer, bool IsAuthenticated = false, string WorkingDirectory = "")
{
    /// <inheritdoc cref="RunCommand.IsInteractive"/>
    public bool IsInteractive { get; init; }

    /// <summary>True if the kernel has identified it as root or the node's own account.</summary>
    public bool IsOwner { get; init; }

    /// <summary>Null for that of the console. It is lazy, because identifying a TCP client is slow.</summary>
    public Lazy<Audience>? Audience { get; init; }

    /// <summary>Null unless the client's token is limited to sites and services.</summary>
    public TokenScope? Scope { get; init; }
}

/// <summary>One run of a command.</summary>
internal sealed record Invocation(
    ManagedNode Node, IReadOnlyDictionary<string, string> Values, Action<string> Progress, CancellationToken Disconnected)
{
    /// <summary>All values of each repeatable argument, including empty ones.</summary>
    public Dictionary<string, string[]> Repeated { get; init; } = [];

    /// <summary>A console that attributes changes to the client that sent the command.</summary>
    public NodeConsole Console => Node.Console.WithIssuer(Node.Origin.Issuer, Node.Origin.Audience);

    public MaintenanceConsole Maintenance => new(Console, Node.Origin.IsInteractive, Progress, Disconnected);

    /// <summary>The backends that the client may change; null for all.</summary>
    public ImmutableHashSet<string>? OwnBackends => Node.Origin.Scope?.FindBackends(Node.Console.Names);

    public string Output => this[Argument.Output.Name];

    /// <summary>The value of an argument, or its default.</summary>
    public string this[string argument] => Values[argument];
}
