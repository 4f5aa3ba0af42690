using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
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
internal sealed class IntentCommands(NodeConfiguration settings, ClusterSnapshot snapshot)
{
    private CanaryMarks Marks => new(settings, snapshot.Intent);

    public IntentCommand Move(string vip, string node)
    {
        var isThere = settings.Vips.Any(each => each.Name == vip && !each.Preempt) && snapshot.Owners().GetValueOrDefault(vip) == node;
        return isThere ? new IntentCommand([], _ => $"{vip} is on {node} already, and needs no pin with preempt = false") : Pin(vip, node);
    }

    public IntentCommand Pin(string vip, string node) => PlanningPolicy.ValidateMove(snapshot, settings, vip, node) is { } refusal
        ? IntentCommand.Refused(refusal)
        : new IntentCommand(PinValues(vip, node), _ => $"{vip} is pinned to {node}")
        {
            IsFollowedBy = plan => plan.Pins.GetValueOrDefault(vip) == node,
        };

    public IntentCommand Unpin(string vip) => !snapshot.Intent.Pins.ContainsKey(vip) && !snapshot.Plan.Pins.ContainsKey(vip)
        ? IntentCommand.Refused($"{vip} is not pinned") with { IsRedundant = settings.Vips.Any(known => known.Name == vip) }
        : new IntentCommand(PinValues(vip, ""), _ => $"{vip} is released")
        {
            IsFollowedBy = plan => !plan.Pins.ContainsKey(vip),
        };

    public IntentCommand HoldForDrill(string vip, string node)
    {
        if (DrillPins.HolderOf(snapshot.Intent, vip) is { } holder && holder != settings.Node.Name)
            return IntentCommand.Refused($"a drill on {holder} holds {vip}");
        return snapshot.Intent.Pins.GetValueOrDefault(vip, node) == node
            ? PinForDrill(vip, node)
            : IntentCommand.Refused($"{vip} is pinned to another node");
    }

    public IntentCommand MoveForDrill(string vip, string node) => DrillPins.HolderOf(snapshot.Intent, vip) == settings.Node.Name
        ? PinForDrill(vip, node)
        : IntentCommand.Refused($"a later command has changed the pin of {vip}");

    public IntentCommand EndDrill()
    {
        var values = DrillPins.Restore(snapshot.Intent, node => node == settings.Node.Name);
        var pins = values.Where(value => value.Key.Kind == IntentKey.Pin).ToList();
        return new IntentCommand(values, _ => "the drill's pins are removed")
        {
            IsFollowedBy = plan => pins.TrueForAll(pin => plan.Pins.GetValueOrDefault(pin.Key.Subject, "") == pin.Value),
        };
    }

    public IntentCommand Drain(string node, bool drain) => PlanningPolicy.ValidateDrain(snapshot, node, drain) is { } refusal
        ? IntentCommand.Refused(refusal)
        : new IntentCommand(
            [new IntentValue(new IntentKey(IntentKey.Drain, node), drain ? OperatorIntent.Drained : "")],
            _ => $"{node} is {(drain ? "drained" : "no longer drained")}")
        {
            IsFollowedBy = plan => plan.Drains.Contains(node) == drain,
        };

    public IntentCommand ForgetNode(string node)
    {
        if (snapshot.View.Nodes.ContainsKey(node))
            return IntentCommand.Refused($"{node} is a member of the cluster: stop it first");
        // A node that was stopped cleanly is not listed as down, but counts toward the majority of config apply.
        var former = AbsentNodes.Find(settings, snapshot)
            .Concat(snapshot.Absent.With(snapshot.Intent.Forgotten).Entries.Values.Except(snapshot.Intent.Forgotten));
        if (former.FirstOrDefault(each => each.Node == node || (each.UnixMs == 0 && each.Address == node)) is not { } absence)
            return IntentCommand.Refused($"there is no node {node} that is down");

        return new IntentCommand(
            [new IntentValue(new IntentKey(IntentKey.Forgotten, absence.Node), absence.Address, MinStamp: absence.UnixMs + 1)],
            _ => $"{node} is forgotten");
    }

    public IntentCommand ForgetSelf()
    {
        if (!snapshot.View.ReachablePeers.Any() || !snapshot.View.Nodes.TryGetValue(settings.Node.Name, out var self))
            return IntentCommand.Refused("no other node is reachable");
        return new([new IntentValue(new IntentKey(IntentKey.Forgotten, self.Name), self.Endpoint)], _ => $"{self.Name} is forgotten");
    }

    /// <summary>Ends the drain and pins of each node that has forgotten itself and stopped, so that no successor inherits them.</summary>
    public ImmutableArray<IntentEntry> ReleaseRetiredNodes()
    {
        var intent = snapshot.Intent;
        return
        [
            .. from mark in intent.Forgotten
               where snapshot.View.SelfIsUp && !snapshot.View.Nodes.ContainsKey(mark.Node)
               where intent.Entries[new IntentKey(IntentKey.Forgotten, mark.Node)].Node == mark.Node
               from key in intent.Pins.Where(pin => pin.Value == mark.Node).Select(pin => new IntentKey(IntentKey.Pin, pin.Key))
                   .Append(new IntentKey(IntentKey.Drain, mark.Node))
               where intent.ValueOf(key).Length > 0
               select IntentEntry.CreateNext(intent.Entries[key], key, "", nowUnixMs: 0, mark.Node),
        ];
    }

    public IntentCommand SetServer(AdminMessages.SetServer command)
    {
        if (TrafficCommandValidator.Validate(settings, command) is { } refusal)
            return IntentCommand.Refused(refusal);

        var map = ServiceMap.Of(settings);
        var servers = WithoutFollowers(map.SelectServers(command.Backend, command.Server));

        // A command for an address does not enable a server that the configuration of one backend has disabled.
        var isForAddress = map.SelectBackends(command.Backend).Count == 0;
        var changed = servers.FindAll(each => !isForAddress || !each.Server.Disabled || StateOf(each) != AdminState.Maint);
        var states = command.State switch
        {
            null => [],
            { } state when isForAddress && state != AdminState.Maint => AddressValues(command.Backend, changed, state),
            { } state => changed.Select(each => ServerValue(each.Backend, each.Server, state)),
        };
        var weights = command.Weight is { } weight ? WeightValues(isForAddress ? command.Backend : null, changed, weight) : [];
        return new IntentCommand(
            [.. states, .. weights, .. Marks.OnNewState(changed, command.State)], intent => string.Join('\n', Describe(servers, intent)));
    }

    public IntentCommand DrainAddress(ServerMessages.DrainAddress command)
    {
        // A drain can be undone even after its servers have left the configuration.
        var isUndo = !command.Drain && snapshot.Intent.ValueOf(AddressStates.KeyOf(command.Address)).Length > 0;
        if (!isUndo && TrafficCommandValidator.Validate(settings, command) is { } refusal)
            return IntentCommand.Refused(refusal);

        var servers = WithoutFollowers(ServiceMap.Of(settings).SelectAddress(command.Address, command.OnlyBackends));
        var state = command.Drain ? AdminState.Drain : AdminState.Ready;
        var changed = servers.FindAll(each => StateOf(each) != AdminState.Maint);
        List<IntentValue> values = [];
        if (command.OnlyBackends is null)
            AddWithGrace([.. AddressValues(command.Address, changed, state)], servers);
        else
            changed.ForEach(each => AddWithGrace([ServerValue(each.Backend, each.Server, state)], [each]));
        return new IntentCommand(
            [.. values, .. Marks.OnNewState(changed, state)],
            intent => string.Join('\n', Describe(servers, intent).DefaultIfEmpty($"{command.Address}: {state.ToKeyword()}")));

        void AddWithGrace(List<IntentValue> states, List<(string Backend, ServerSettings Server)> affected)
        {
            values.AddRange(states);
            // The mark has the subject and the earliest stamp of the state, so the nodes receive both together.
            var grace = states[0] with { Key = states[0].Key with { Kind = IntentKey.AddressGrace } };
            var map = ServiceMap.Of(settings);
            if (command.HasGrace && affected.Exists(each => map.FindBackend(each.Backend)!.RoleOf(each.Server)?.NeedsWrites == true))
                values.Add(grace);
            else if (snapshot.Intent.ValueOf(grace.Key).Length > 0)
                values.Add(new IntentValue(grace.Key, ""));
        }
    }

    public IntentCommand MarkCanaries(CanaryMessages.Mark command) => command.Servers.All(Marks.IsDrained)
        ? new IntentCommand([.. command.Servers.Select(server => new IntentValue(CanaryMarks.KeyOf(server), command.Run))], _ => "")
        : IntentCommand.Refused("another command has just changed the servers");

    public IntentCommand PromoteCanaries(CanaryMessages.Promote command)
    {
        if (!Marks.AreIntact(command.Run, command.Servers))
            return IntentCommand.Refused("another command has just changed the servers");
        var values = command.Undrains.SelectMany(undrain => DrainAddress(undrain).Values);
        return new IntentCommand([.. values.OrderByDescending(value => value.MinStamp).DistinctBy(value => value.Key)], _ => "");
    }

    public IntentCommand SetFrontend(AdminMessages.SetFrontend command)
    {
        var key = new IntentKey(IntentKey.FrontendState, command.Frontend);
        // A drain can be undone even after its frontend has left the configuration.
        var isUndo = command.State == AdminState.Ready && snapshot.Intent.ValueOf(key) == AdminState.Drain.ToKeyword();
        return !isUndo && TrafficCommandValidator.Validate(settings, command) is { } refusal
            ? IntentCommand.Refused(refusal)
            : new IntentCommand([new IntentValue(key, command.State.ToKeyword())], _ => $"{command.Frontend}: {command.State.ToKeyword()}");
    }

    /// <summary>
    /// Omits the servers of a path that follow those of its site, unless they have a setting of their own. One that this command stored
    /// would outlast a later command for the site's backend.
    /// </summary>
    private List<(string Backend, ServerSettings Server)> WithoutFollowers(IReadOnlyList<(string Backend, ServerSettings Server)> servers)
    {
        var map = ServiceMap.Of(settings);
        var backends = servers.Select(each => each.Backend).ToHashSet();
        return [.. servers.Where(each => !FollowsSelected(each.Backend) || HasOwnSetting(each.Backend, each.Server.Name))];

        bool FollowsSelected(string backend) => map.FindBackend(backend)!.SharesServersOf is { } pool && backends.Contains(pool);

        bool HasOwnSetting(string backend, string server) => snapshot.Intent.Overrides.StateOf(backend, server) != AdminState.Ready
            || snapshot.Intent.Overrides.WeightOf(backend, server, TrafficOverride.AsConfigured) != TrafficOverride.AsConfigured;
    }

    private AdminState StateOf((string Backend, ServerSettings Server) each) =>
        snapshot.Intent.Overrides.StateOf(each.Backend, each.Server.Name, each.Server.Disabled);

    // The stamps order the commands for a server and for its address, even if this node's clock is behind.
    private IntentValue ServerValue(string backend, ServerSettings server, AdminState state) => new(
        AddressStates.OwnKeyOf(backend, server),
        state.ToKeyword(),
        MinStamp: new AddressStates(settings, snapshot.Intent).FindLatest(backend, server)?.Stamp + 1 ?? 0);

    /// <summary>Sets the weight of each server, and of the address for the servers that get it later.</summary>
    /// <param name="address">Null for a command that names a backend or a site.</param>
    private List<IntentValue> WeightValues(string? address, List<(string Backend, ServerSettings Server)> servers, int weight)
    {
        var intent = snapshot.Intent;
        var values = servers.SelectMany(each => OperatorIntent.ServerValues(each.Backend, each.Server.Name, null, weight)).ToList();
        if (address is not null && values is [var first, ..])
            values.Add(first with { Key = AddressStates.KeyOf(address) with { Kind = IntentKey.AddressWeight } });

        // The stamps order the commands for a server and for its address, even if this node's clock is behind.
        var states = new AddressStates(settings, intent);
        var latest = servers.Select(each => states.FindLatestWeight(each.Backend, each.Server)).Max(entry => entry?.Stamp);
        return values.ConvertAll(value => value with { MinStamp = latest + 1 ?? 0 });
    }

    /// <summary>Sets the state of an address, and of those of its servers that have an entry of their own.</summary>
    private IEnumerable<IntentValue> AddressValues(string address, List<(string Backend, ServerSettings Server)> servers, AdminState state)
    {
        var (intent, value) = (snapshot.Intent, state.ToKeyword());
        var addresses = servers.Select(each => each.Server.Address).ToHashSet();
        var ofRemovedSites = OrphanedCommands.Find(settings, intent).Where(entry => entry is { Kind: IntentKey.ServerState, Value: "drain" }
            && addresses.Any(each => ServerSettings.IsGeneratedName(entry.Subject.Split('/')[^1], each)));
        var keys = servers.Select(each => AddressStates.OwnKeyOf(each.Backend, each.Server))
            .Concat(ofRemovedSites.Select(entry => entry.Key))
            .Where(key => intent.ValueOf(key).Length > 0)
            .Prepend(AddressStates.KeyOf(address)).ToList();

        var states = new AddressStates(settings, intent);
        var isApplied = keys.TrueForAll(key => intent.ValueOf(key) == value)
            && servers.TrueForAll(each => states.StateOf(each.Backend, each.Server) == state);
        var latest = keys.Concat(servers.SelectMany(each => AddressStates.KeysOf(each.Server)))
            .Max(key => intent.Entries.GetValueOrDefault(key)?.Stamp ?? 0);
        return keys.Select(key => new IntentValue(key, value, MinStamp: isApplied ? 0 : latest + 1));
    }

    /// <summary>Returns a line for each server. Those that are known by their address share a line.</summary>
    private IEnumerable<string> Describe(IEnumerable<(string Backend, ServerSettings Server)> servers, OperatorIntent intent)
    {
        var map = ServiceMap.Of(settings);
        var states = new AddressStates(settings, intent);
        var weights = states.ToOverrides();
        return from each in servers
               let set = intent.Overrides.Entries.GetValueOrDefault((each.Backend, each.Server.Name))
               let weight = weights.WeightOf(each.Backend, each.Server.Name, TrafficOverride.AsConfigured)
               let state = states.FindLatest(each.Backend, each.Server) is null
                   ? set?.State ?? TrafficOverride.NoState
                   : states.StateOf(each.Backend, each.Server).ToKeyword()
               let ofNode = states.IsDrainedWithNode(each.Backend, each.Server) ? $", but drained with node {each.Server.Node}" : ""
               let values = $"{state}{ofNode}{(weight >= 0 ? $", weight {weight}" : "")}"
               let isAddress = each.Server.Title != each.Server.Name
               let name = isAddress ? each.Server.Address : map.Describe(each.Backend, each.Server.Name)
               group map.TitleOf(each.Backend) by (Line: $"{name}: {values}", isAddress) into same
               select same.Key.isAddress ? $"{same.Key.Line} ({NameList.Format(same, 3)})" : same.Key.Line;
    }

    private IntentCommand PinForDrill(string vip, string node)
    {
        var command = Pin(vip, node);
        return command with { Values = [.. command.Values.SelectMany(pin => DrillPins.Mark(snapshot.Intent, pin))] };
    }

    private ImmutableArray<IntentValue> PinValues(string vip, string node) =>
    [
        .. SyncGroupPlanning.GroupOf(vip, PlanningPolicy.VipsOf(snapshot, settings))
            .Select(each => new IntentValue(new IntentKey(IntentKey.Pin, each), node)),
    ];

    /// <summary>
    /// Limits the commands that create servers. All others refer to objects that exist, so their number is bounded, and a drain must work
    /// however full the table is.
    /// </summary>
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
