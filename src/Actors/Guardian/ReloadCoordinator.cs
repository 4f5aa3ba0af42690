using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Discovery;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Guardian;

/// <summary>
/// Applies reloads, discovered servers and operator commands to the active settings, and publishes the differences. Runs in the guardian's
/// context. The reply to a reload is sent once the traffic follows the new settings, or after a rejection the previous ones again.
/// </summary>
internal sealed class ReloadCoordinator(ChildRouter children, ActiveSettings settings, NodeServices services)
{
    private readonly List<IActorRef> _startRequesters = [];
    private GuardianMessages.StartResult? _startResult;
    private ImmutableArray<CanaryShare> _leases = [];
    private IActorRef? _requester;
    private NodeConfiguration? _previous;     // until the data plane has replied to a reload
    private string? _rejection;             // while the previous settings are restored

    /// <summary>Set when a graceful stop has begun; reloads are refused from then on.</summary>
    public bool IsShuttingDown { get; set; }

    public void Start()
    {
        UpdateServers();
        services.HealthStates.Restrict(settings.Effective);
        children.StartAll();
    }

    public void OnReconfigure(NodeConfiguration next, IActorRef requester)
    {
        if (IsShuttingDown || _requester is not null)
        {
            requester.Tell(
                GuardianMessages.Reconfigured.Refused(IsShuttingDown ? "the node is stopping" : "another reload is in progress"));
            return;
        }

        _requester = requester;
        _previous = settings.Current;
        Activate(next);
    }

    /// <summary>The requester no longer waits, and counts the new settings as active. They are retried instead of undone.</summary>
    public void OnReloadAbandoned() => _previous = null;

    public void OnListenersReady(TrafficMessages.ListenersReady ready)
    {
        var failure = ready.Failures.IsEmpty ? null : string.Join("; ", ready.Failures);
        var previous = _previous;
        _previous = null;
        if (ready.IsRejected && previous is not null)
        {
            _rejection = failure;
            Activate(previous);
            return;
        }

        _startResult = new GuardianMessages.StartResult(failure);
        foreach (var requester in _startRequesters)
            requester.Tell(_startResult);

        _startRequesters.Clear();
        _requester?.Tell(_rejection is null ? new(failure) : GuardianMessages.Reconfigured.Refused(_rejection));
        _requester = null;
        _rejection = null;
    }

    public void OnGetStartResult(IActorRef requester)
    {
        if (_startResult is null)
            _startRequesters.Add(requester);
        else
            requester.Tell(_startResult);
    }

    /// <summary>Applies discovered servers and operator commands.</summary>
    public void OnServerSourcesChanged()
    {
        var (before, overrides) = (settings.Effective, services.Overrides.Last);
        UpdateServers();
        if (EffectiveServers.FindChangedBackends(before, settings.Effective).ToImmutableArray() is { IsEmpty: false } changed)
        {
            services.HealthStates.Prune(settings.Effective, changed.Select(backend => backend.Name).ToHashSet());
            children.Route(new ServerMessages.ServersReplaced(settings.Effective, changed));
        }

        PublishOverrides(overrides);
    }

    public void OnLeasesChanged(ImmutableArray<CanaryShare> leases)
    {
        if (leases.SequenceEqual(_leases))
            return;
        _leases = leases;
        OnServerSourcesChanged();
    }

    private void Activate(NodeConfiguration next)
    {
        _startResult = null;
        var (before, overrides) = (settings.Effective, services.Overrides.Last);
        settings.Current = next;
        UpdateServers();
        services.Tracks.Reconfigure(next.Tracks);
        services.HealthStates.Prune(settings.Effective, changed: null);
        children.OnSettingsChanged(new SettingsChanged(before, settings.Effective));
        PublishOverrides(overrides);
    }

    private void PublishOverrides(OverrideTable before)
    {
        if (!services.Overrides.Last.Entries.SequenceEqual(before.Entries))
            children.Route(services.Overrides.Last);
    }

    private void UpdateServers()
    {
        var intent = services.Intent.Current;
        settings.Effective = EffectiveServers.Compute(settings.Current, intent, services.Discovered);
        var overrides = new AddressStates(settings.Effective, intent).ToOverrides();
        services.Overrides.Last = new CanaryMarks(settings.Effective, intent).Apply(overrides, _leases);
    }
}
