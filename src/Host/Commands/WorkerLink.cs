using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Traffic;

namespace HaActors.Host.Commands;

/// <summary>Keeps commands from waiting for a silent worker. Thread-safe.</summary>
internal sealed class WorkerLink(IDataPlane plane)
{
    // The silent worker may be an old one. The current one then responds within this time.
    private static readonly TimeSpan PingGrace = TimeSpan.FromSeconds(1);

    // Statistics must not hang while the worker loads a configuration.
    private static readonly TimeSpan MaxRefreshTime = TimeSpan.FromSeconds(1);

    /// <summary>Up to a second old.</summary>
    public DataPlaneCounters Counters => plane.Counters;

    /// <summary>Returns the counters of this moment, unless the worker is slow to reply.</summary>
    public async Task<DataPlaneCounters> ReadFreshCountersAsync()
    {
        if (!plane.Silence.IsCompleted)
            await Task.WhenAny(plane.RefreshCountersAsync(), Task.Delay(MaxRefreshTime));
        return plane.Counters;
    }

    /// <inheritdoc cref="AwaitAsync"/>
    public Task<T> AskAsync<T>(ProxyQuery<T> query) => AwaitAsync(() => plane.AskAsync(query));

    /// <summary>Runs a call that waits for the worker.</summary>
    /// <exception cref="WorkerSilentException">The worker is silent.</exception>
    public async Task<T> AwaitAsync<T>(Func<Task<T>> call)
    {
        var silence = plane.Silence;
        if (silence.IsCompleted)
            throw new WorkerSilentException("nothing was done. Try again in 10 s");
        var reply = call();
        if (await Task.WhenAny(reply, silence) == reply)
            return await reply;
        _ = reply.ContinueWith(failed => failed.Exception, TaskContinuationOptions.OnlyOnFaulted);
        throw new WorkerSilentException("the command takes effect here when the worker responds or is replaced");
    }

    /// <param name="ask">Sends the query to the actors.</param>
    /// <exception cref="WorkerSilentException">Only the worker can reply, and it is silent.</exception>
    public async Task<T> AskAsync<T>(INodeQuery query, Func<Task<T>> ask)
    {
        if (query is not INeedsWorker)
            return await ask();

        // The other nodes need a purge anyway.
        var silence = plane.Silence;
        if (silence.IsCompleted && query is not CacheMessages.Purge)
            throw new WorkerSilentException("nothing was done. Try again in 10 s");
        var reply = ask();
        if (await Task.WhenAny(reply, silence) == reply)
            return await reply;

        _ = reply.ContinueWith(failed => failed.Exception, TaskContinuationOptions.OnlyOnFaulted);
        throw new WorkerSilentException(typeof(T) == typeof(AdminMessages.ChangeResult)
            ? "the command takes effect here when the worker responds or is replaced"
            : "try again in 10 s");
    }

    /// <summary>Runs a reload, and returns before its end if the worker has not responded since it began.</summary>
    public async Task<CommandResult> ReloadAsync(Func<Task<CommandResult>> reload)
    {
        var ping = plane.PingAsync();
        var result = reload();
        await Task.WhenAny(result, ping, plane.Silence);
        await Task.WhenAny(result, ping, Task.Delay(PingGrace));
        if (result.IsCompleted || ping.IsCompleted)
            return await result;
        var silent = new WorkerSilentException("the reload completes when it responds, or fails if it is replaced; see the log");
        return new CommandResult(false, silent.Message) { IsTransient = true };
    }
}

/// <summary>A request got no reply because the worker is silent. The message is for the operator.</summary>
internal sealed class WorkerSilentException(string effect) : AskTimeoutException($"the worker of this node does not respond; {effect}");
