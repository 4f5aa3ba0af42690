namespace HaActors.Net.Traffic;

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
