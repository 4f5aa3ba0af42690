using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Guardian;

/// <summary>
/// Runs the start and the reloads of the guardian's children, in the guardian's context. A reload stops the children that it affects,
/// activates the new settings, starts those children again and replies once every listener has tried to open its port. The redundancy
/// engine and the data plane keep serving throughout.
/// </summary>
internal sealed class ReloadCoordinator(ChildRouter children, ActiveSettings settings, RevisionSwitch revisions)
{
    private readonly List<IActorRef> _startRequesters = [];
    private GuardianMessages.StartResult? _startResult;
    private IActorRef? _requester;
    private HashSet<IActorRef> _stopping = [];
    private HashSet<IActorRef> _awaited = [];

    /// <summary>True while a reload waits for actors of the previous revision to stop.</summary>
    public bool IsReplacingChildren => _awaited.Count > 0;

    /// <summary>Set when a graceful stop has begun; reloads are refused from then on.</summary>
    public bool IsShuttingDown { get; set; }

    /// <summary>Starts the children. A reload that the previous guardian accepted but did not complete takes effect now.</summary>
    public void Start()
    {
        revisions.Begin();
        children.StartMissing();
    }

    public void OnReconfigure(ServiceSettings next, IActorRef requester)
    {
        if (IsShuttingDown || _requester is not null)
        {
            requester.Tell(
                GuardianMessages.Reconfigured.Refused(IsShuttingDown ? "the node is stopping" : "another reload is in progress"));
            return;
        }

        (_requester, _startResult, settings.Pending) = (requester, null, next);
        _stopping = children.StopForReload();
        _awaited = [.. _stopping];
        if (_awaited.Count == 0)
            StartRevision();
    }

    /// <summary>
    /// Handles the confirmation that a child has stopped, or that it has stopped its actors for the changed backends. Returns false if the
    /// reload was not waiting for this child.
    /// </summary>
    public bool OnStopped(IActorRef child)
    {
        if (!_awaited.Remove(child))
            return false;
        if (_awaited.Count == 0)
            StartRevision();
        return true;
    }

    public bool IsStopping(IActorRef child) => _stopping.Contains(child);

    public void OnListenersReady(TrafficMessages.ListenersReady ready)
    {
        _startResult = new GuardianMessages.StartResult(ready.Failures.IsEmpty ? null : string.Join("; ", ready.Failures));
        foreach (var requester in _startRequesters)
            requester.Tell(_startResult);

        _startRequesters.Clear();
        _requester?.Tell(new GuardianMessages.Reconfigured(_startResult.Failure));
        _requester = null;
    }

    public void OnGetStartResult(IActorRef requester)
    {
        if (_startResult is null)
            _startRequesters.Add(requester);
        else
            requester.Tell(_startResult);
    }

    /// <summary>Applies discovered and added servers. Unlike a reload, this restarts no actor and creates no revision.</summary>
    public void OnServerSourcesChanged()
    {
        var (before, overrides) = (settings.Effective, revisions.Overrides);
        revisions.UpdateServers();
        if (revisions.ServerChangesSince(before) is { Changed.IsEmpty: false } replaced)
            children.Route(replaced);
        PublishOverrides(overrides);
    }

    private void PublishOverrides(OverrideTable before)
    {
        if (!revisions.Overrides.Entries.SequenceEqual(before.Entries))
            children.Route(revisions.Overrides);
    }

    private void StartRevision()
    {
        var (before, overrides) = (settings.Effective, revisions.Overrides);
        revisions.Begin();
        children.OnSettingsChanged(new SettingsChanged(before, settings.Effective));
        PublishOverrides(overrides);
        children.StartMissing();
    }
}
