using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Keeps one frontend open. Created by the traffic supervisor, one per frontend. Closes it for a drain, and
/// retries while it should be open. The frontend stays open when the actor stops, because the data plane outlives the actor system.
/// </summary>
internal sealed class ListenerActor : ReceiveActor, IWithTimers
{
    // The interval between attempts to open the frontend. Another process may have taken the port while the frontend was drained, and may
    // release it at any time.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ReplyQueue _replies = new(Context.Self);
    private readonly string _name;
    private readonly IDataPlane _dataPlane;
    private readonly NodeProblems _problems;
    private bool _drained;
    private bool _stopped;
    private string? _reportedFailure;
    private string? _loggedEndpoints;

    /// <param name="drained">True if the frontend should not listen for now.</param>
    public ListenerActor(string frontend, IDataPlane dataPlane, NodeProblems problems, bool drained)
    {
        (_name, _dataPlane, _problems, _drained) = (frontend, dataPlane, problems, drained);

        Receive<TrafficMessages.StopAccepting>(_ => Stop());
        Receive<OverrideTable>(overrides => SetDrained(overrides.StateOf("", _name) != AdminState.Ready));
        Receive<ReplyQueue.Arrived>(_ => _replies.Run());
        Receive<TrafficMessages.Flush>(flush => Context.Parent.Tell(flush));
        Receive<TryAgain>(_ => Open());
        Receive<Applied>(applied => OnResult(applied.Failure));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(string frontend, IDataPlane dataPlane, NodeProblems problems, bool drained) =>
        Akka.Actor.Props.Create(() => new ListenerActor(frontend, dataPlane, problems, drained));

    private void Open() => _replies.Add(ReplyQueue.GetRejectionAsync(_dataPlane.OpenFrontendAsync(_name)), OnResult);

    private void OnResult(string? failure)
    {
        if (_drained || _stopped)
            return;
        if (failure is not null)
            OnRejected(failure);
        else if (_dataPlane.Configuration?.Frontends.FirstOrDefault(each => each.Name == _name) is { } frontend)
            OnOpened(frontend);
    }

    private void OnOpened(FrontendSettings frontend)
    {
        var target = frontend.Backend switch
        {
            "" => "its rules",
            SiteSettings.UnknownBackend => "its sites",
            var backend => $"backend {backend}",
        };
        var endpoints = $"{string.Join(' ', frontend.Endpoints)} for {target}";
        if (endpoints != _loggedEndpoints)
            _log.Info("Frontend {0} listens on {1}", _name, _loggedEndpoints = endpoints);
        Timers.Cancel(nameof(TryAgain));
        ReportFailure(null);
        _problems.Clear(ProblemKind.Listen, _name);
    }

    private void OnRejected(string failure)
    {
        ReportFailure(failure);
        // Each retry raises the problem again. Once the frontend is drained or removed, the retries stop and the problem expires.
        _problems.Raise(
            ProblemKind.Listen, _name, $"frontend {_name} cannot listen: {failure}", lifetime: RetryInterval * 5);
        Timers.StartSingleTimer(nameof(TryAgain), TryAgain.Instance, RetryInterval);
    }

    private void ReportFailure(string? failure)
    {
        if (failure == _reportedFailure)
            return;

        _reportedFailure = failure;
        if (failure is not null)
            _log.Error("Frontend {0} cannot listen: {1}", _name, failure);

        Context.Parent.Tell(
            new TrafficMessages.FrontendWarning(_name, failure is null ? "is listening again" : $"cannot listen: {failure}"));
    }

    private void SetDrained(bool drained)
    {
        if (drained == _drained || _stopped)
            return;

        _drained = drained;
        if (drained)
            Close("drained");
        else
            Open();
    }

    private void Stop()
    {
        _stopped = true;
        Close("stopping");
    }

    private void Close(string cause)
    {
        Timers.Cancel(nameof(TryAgain));
        _reportedFailure = _loggedEndpoints = null;
        _replies.Add(
            _dataPlane.CloseFrontendAsync(_name), () => _log.Info("Frontend {0} stopped accepting: {1}", _name, cause));
    }

    /// <summary>A configuration in which the frontend should listen has become active.</summary>
    internal sealed record Applied(string? Failure) : INodeMessage;

    private sealed class TryAgain : INodeMessage
    {
        public static readonly TryAgain Instance = new();
    }
}
