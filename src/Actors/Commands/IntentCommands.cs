using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Net.Model;

namespace HaActors.Actors.Commands;

/// <summary>An operator's command, validated and translated into the key-value pairs to write to the replicated operator state.</summary>
/// <param name="Describe">Builds the reply text from the operator state as it is after the change.</param>
internal sealed record IntentCommand(ImmutableArray<IntentValue> Values, Func<OperatorIntent, string> Describe)
{
    /// <summary>Why the command is rejected, or null.</summary>
    public string? Refusal { get; init; }

    /// <summary>True if the requested state already applies.</summary>
    public bool IsRedundant { get; init; }

    /// <summary>For a drain or pin command, a test of whether a placement plan reflects the command. Null for other commands.</summary>
    public Func<Plan, bool>? IsFollowedBy { get; init; }

    public static IntentCommand Refused(string reason) => new([], _ => reason) { Refusal = reason };
}

/// <summary>Translates operator commands into changes to the replicated operator state. Has no side effects.</summary>
internal sealed class IntentCommands(ServiceSettings settings, ClusterSnapshot snapshot)
{
    public IntentCommand Pin(string vip, string node) => PlanningPolicy.ValidateMove(snapshot, settings, vip, node) is { } refusal
        ? IntentCommand.Refused(refusal)
        : EnforceEntryLimit(new IntentCommand(PinValues(vip, node), _ => $"{vip} is pinned to {node}")
        {
            IsFollowedBy = plan => plan.Pins.GetValueOrDefault(vip) == node,
        });

    public IntentCommand Unpin(string vip) => !snapshot.Intent.Pins.ContainsKey(vip) && !snapshot.Plan.Pins.ContainsKey(vip)
        ? IntentCommand.Refused($"{vip} is not pinned") with { IsRedundant = settings.Vips.Any(known => known.Name == vip) }
        : new IntentCommand(PinValues(vip, ""), _ => $"{vip} is released")
        {
            IsFollowedBy = plan => !plan.Pins.ContainsKey(vip),
        };

    public IntentCommand Drain(string node, bool drain) => PlanningPolicy.ValidateDrain(snapshot, node, drain) is { } refusal
        ? IntentCommand.Refused(refusal)
        : EnforceEntryLimit(new IntentCommand(
            [new IntentValue(new IntentKey(IntentKey.Drain, node), drain ? OperatorIntent.Drained : "")],
            _ => $"{node} is {(drain ? "drained" : "no longer drained")}")
        {
            IsFollowedBy = plan => plan.Drains.Contains(node) == drain,
        });

    public IntentCommand ForgetNode(string node)
    {
        if (snapshot.View.Nodes.ContainsKey(node))
            return IntentCommand.Refused($"{node} is a member of the cluster: stop it first");
        // A node that was stopped cleanly is not listed as down, but counts toward the majority of config apply.
        if (AbsentNodes.Find(settings, snapshot).Concat(snapshot.Absent.Entries.Values).FirstOrDefault(each => each.Node == node)
            is not { } absence)
        {
            return IntentCommand.Refused($"there is no node {node} that is down");
        }

        return EnforceEntryLimit(new IntentCommand(
            [new IntentValue(new IntentKey(IntentKey.Forgotten, node), absence.Address, MinStamp: absence.UnixMs + 1)],
            _ => $"{node} is forgotten"));
    }

    public IntentCommand SetServer(AdminMessages.SetServer command)
    {
        if (TrafficCommandValidator.Validate(settings, command) is { } refusal)
            return IntentCommand.Refused(refusal);

        var servers = settings.Backends.First(backend => backend.Name == command.Backend).Servers
            .Select(server => server.Name).Where(name => command.Server.Length == 0 || name == command.Server).ToList();
        return EnforceEntryLimit(new IntentCommand(
            [
                .. servers.SelectMany(server =>
                    OperatorIntent.ServerValues(command.Backend, server, command.State?.ToKeyword(), command.Weight)),
            ],
            intent => string.Join('\n', servers.Select(server => Describe(intent.Overrides.Entries[(command.Backend, server)])))));
    }

    public IntentCommand SetFrontend(AdminMessages.SetFrontend command) =>
        TrafficCommandValidator.Validate(settings, command) is { } refusal
            ? IntentCommand.Refused(refusal)
            : EnforceEntryLimit(new IntentCommand(
                [new IntentValue(new IntentKey(IntentKey.FrontendState, command.Frontend), command.State.ToKeyword())],
                _ => $"{command.Frontend}: {command.State.ToKeyword()}"));

    private static string Describe(TrafficOverride server) =>
        $"{server.Backend}/{server.Name}: {server.State}{(server.Weight >= 0 ? $", weight {server.Weight}" : "")}";

    private ImmutableArray<IntentValue> PinValues(string vip, string node) =>
    [
        .. SyncGroupPlanning.GroupOf(vip, PlanningPolicy.VipsOf(snapshot, settings))
            .Select(each => new IntentValue(new IntentKey(IntentKey.Pin, each), node)),
    ];

    public IntentCommand EnforceEntryLimit(IntentCommand command)
    {
        var known = snapshot.Intent.Entries;
        var added = command.Values.Count(value => !known.ContainsKey(value.Key));
        return added == 0 || known.Count + added <= OperatorIntent.MaxEntries
            ? command
            : IntentCommand.Refused(
                $"The cluster stores {known.Count} settings from operator commands, and this command would add {added}; the limit is"
                + $" {OperatorIntent.MaxEntries}. Make the change in the configuration instead.");
    }
}
