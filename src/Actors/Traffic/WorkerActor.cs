using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Supervises the proxy's worker process: replaces a worker that has ended, and reports the node as unfit for VIPs if that happens
/// repeatedly. New clients wait in the accept queues meanwhile. One per node.
/// </summary>
internal sealed class WorkerActor : ReceiveActor, IWithTimers
{
    /// <summary>This many failures within <see cref="Window"/> make the node unfit, until a whole window has passed without one.</summary>
    public const int MaxFailures = 3;

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    /// <summary>The delay after a worker could not start. One that has run is replaced at once.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan EndedLifetime = TimeSpan.FromHours(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Queue<long> _failures = [];
    private readonly string _node;
    private readonly IProxyWorker _worker;
    private readonly NodeProblems _problems;
    private readonly TimeProvider _time;
    private WorkerFailure? _last;
    private bool _isStopping;

    public WorkerActor(string node, IProxyWorker worker, NodeProblems problems, TimeProvider time)
    {
        _node = node;
        _worker = worker;
        _problems = problems;
        _time = time;

        Receive<Changed>(changed => OnChanged(changed.Failure));
        Receive<Retry>(_ => Restart());
        Receive<TrafficMessages.StopAccepting>(_ => _isStopping = true);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(string node, IProxyWorker worker, NodeProblems problems, TimeProvider time) =>
        Akka.Actor.Props.Create(() => new WorkerActor(node, worker, problems, time));

    protected override void PreStart()
    {
        var self = Self;
        _worker.Observer = failure => self.Tell(new Changed(failure));
        // The worker may have ended or started while no actor system was running.
        if (_worker.Failure is { } earlier)
            OnFailed(earlier);
        else
            _problems.Clear(ProblemKind.NoWorker, "");
    }

    private void OnChanged(WorkerFailure? failure)
    {
        if (failure is not null)
        {
            OnFailed(failure);
            return;
        }

        _problems.Clear(ProblemKind.NoWorker, "");
        Context.Parent.Tell(TrafficMessages.WorkerReplaced.Instance);
    }

    private void OnFailed(WorkerFailure failure)
    {
        if (failure.HasRun)
        {
            Restart();
            var text = $"the proxy's {failure.Text}, and its connections were lost";
            // Gives the problem the time of this failure.
            _problems.Clear(ProblemKind.WorkerEnded, "");
            _problems.Raise(ProblemKind.WorkerEnded, "", text, lifetime: EndedLifetime);
            Warn(text);
        }
        else
        {
            Timers.StartSingleTimer(nameof(Retry), Retry.Instance, RetryDelay);
            _problems.Raise(ProblemKind.NoWorker, "", $"new clients wait, because {failure.Text}", ProblemSeverity.Bad);
            if (failure != _last)
                Warn(failure.Text);
        }

        _last = failure;
        CountFailure();
    }

    // Once the listeners are closed, a new worker would get no clients and only delay the stop.
    private void Restart()
    {
        if (!_isStopping)
            _worker.Restart();
    }

    private void CountFailure()
    {
        _failures.Enqueue(_time.GetTimestamp());
        if (_failures.Count > MaxFailures)
            _failures.Dequeue();
        var isUnfit = _problems.Current.Any(problem => problem.Kind == ProblemKind.UnstableWorker);
        if (isUnfit || (_failures.Count == MaxFailures && _time.GetElapsedTime(_failures.Peek()) <= Window))
        {
            _problems.Raise(
                ProblemKind.UnstableWorker, "", "the proxy's worker fails repeatedly, so VIPs prefer other nodes", lifetime: Window);
        }
    }

    private void Warn(string text)
    {
        _log.Error("This node: {0}", text);
        Context.Parent.Tell(new EventMessages.WarningRaised(_node, text));
    }

    private sealed record Changed(WorkerFailure? Failure) : INodeMessage;

    private sealed class Retry : INodeMessage
    {
        public static readonly Retry Instance = new();
    }
}
