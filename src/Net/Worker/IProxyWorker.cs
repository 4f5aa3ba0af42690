using System.Collections.Immutable;
using HaActors.Net.Worker.Protocol;

namespace HaActors.Net.Worker;

/// <summary>The process that carries the traffic, as its supervisor sees it. Thread-safe.</summary>
public interface IProxyWorker
{
    /// <summary>Why there is no worker; null while one runs.</summary>
    WorkerFailure? Failure { get; }

    /// <summary>Called on another thread with each new <see cref="Failure"/>, and with null after a successful restart.</summary>
    Action<WorkerFailure?>? Observer { get; set; }

    /// <summary>Begins to start a worker with the current settings, unless one is running. Does not wait.</summary>
    void Restart();
}

/// <summary>A worker has ended, or could not start.</summary>
/// <param name="Text">A sentence without its full stop.</param>
/// <param name="HasRun">False if it could not start.</param>
public sealed record WorkerFailure(string Text, bool HasRun);

/// <summary>A worker cannot be started. The message has the reason.</summary>
public sealed class WorkerStartException(string reason) : Exception($"the worker cannot start: {reason}");

/// <summary>How the node starts its workers.</summary>
/// <param name="Command">The program and its arguments.</param>
public sealed record WorkerOptions(ImmutableArray<string> Command, ProxyLimits Limits)
{
    /// <summary>The number of event loops, 1-64. An upgrade in place keeps the number of the previous program.</summary>
    public int Loops { get; init; } = Proxy.DataPlane.DefaultLoops;

    /// <summary>True if a backend has <c>source-client</c>. If a reload adds the first one, the worker is replaced.</summary>
    public bool NeedsTransparentSockets { get; init; }
}
