using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>
/// Keeps many long-lived connections open across the addresses and repeatedly requests a page on each, alongside a stream of short
/// connections. Records every refusal, reset, close and timeout.
/// </summary>
public sealed class ConnectionLoad
{
    private const int WorkerThreads = 4;   // for the long-lived connections

    private static readonly TimeSpan SlowThreshold = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly List<NamespaceThread> _threads = [];
    private readonly ConcurrentQueue<string> _errors = new();
    private readonly ConcurrentQueue<string> _slow = new();
    private long _exchanges;
    private long _opened;
    private long _shortConnections;
    private volatile bool _stop;

    private readonly bool _tls;

    private ConnectionLoad(bool tls) => _tls = tls;

    /// <param name="lifetime">The time after which a long-lived connection is closed and reopened; null to keep it until the end.</param>
    /// <param name="tls">True if all connections use TLS.</param>
    public static ConnectionLoad Start(
        string host, IReadOnlyList<string> addresses, int port, int connections, TimeSpan? lifetime, bool tls = false)
    {
        var load = new ConnectionLoad(tls);
        var targets = addresses.Select(address => new IPEndPoint(IPAddress.Parse(address), port)).ToArray();
        for (var i = 0; i < WorkerThreads; i++)
        {
            var mine = Enumerable.Range(0, connections)
                .Where(number => number % WorkerThreads == i)
                .Select(number => targets[number / WorkerThreads % targets.Length])
                .ToArray();
            load._threads.Add(NamespaceThread.Start(host, () => load.RunLongConnections(mine, lifetime)));
        }

        load._threads.Add(NamespaceThread.Start(host, () => load.RunShortConnections(targets)));
        return load;
    }

    /// <summary>The number of long-lived connections opened so far.</summary>
    public long Opened => Interlocked.Read(ref _opened);

    /// <summary>The number of responses received on long-lived connections.</summary>
    public long Responses => Interlocked.Read(ref _exchanges);

    /// <summary>One message per failure so far.</summary>
    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>Closes all connections and returns the results.</summary>
    public ConnectionLoadResult Stop()
    {
        _stop = true;
        _threads.ForEach(thread => thread.Join());
        return new ConnectionLoadResult(
            Interlocked.Read(ref _opened),
            Interlocked.Read(ref _exchanges),
            Interlocked.Read(ref _shortConnections),
            [.. _errors],
            [.. _slow]);
    }

    private void RunLongConnections(IPEndPoint[] targets, TimeSpan? lifetime)
    {
        // Lower the priority: these threads send requests as fast as responses arrive, and real clients would not compete with the nodes
        // for CPU.
        LabNative.SetLowestPriority();
        var held = new (LoadConnection? Connection, long End)[targets.Length];
        while (!_stop)
        {
            for (var i = 0; i < held.Length && !_stop; i++)
            {
                RunAndRecord(held[i].Connection is null ? "new long" : "long", targets[i], () =>
                {
                    if (held[i].Connection is null)
                    {
                        // Vary the lifetimes so that the connections do not all close together.
                        var ticks =
                            (long)((lifetime ?? TimeSpan.FromDays(1)).TotalSeconds * (0.5 + (0.5 * i / held.Length)) * Stopwatch.Frequency);
                        held[i] = (new LoadConnection(targets[i], _tls), Stopwatch.GetTimestamp() + ticks);
                        Interlocked.Increment(ref _opened);
                    }

                    held[i].Connection!.RequestPage();
                    Interlocked.Increment(ref _exchanges);
                    if (Stopwatch.GetTimestamp() > held[i].End)
                        Close(ref held[i].Connection);
                }, () => Close(ref held[i].Connection));
            }

            Thread.Sleep(Pause);
        }

        for (var i = 0; i < held.Length; i++)
            Close(ref held[i].Connection);
    }

    private void RunShortConnections(IPEndPoint[] targets)
    {
        for (var i = 0; !_stop; i = (i + 1) % targets.Length)
        {
            LoadConnection? connection = null;
            RunAndRecord("short", targets[i], () =>
            {
                connection = new LoadConnection(targets[i], _tls);
                connection.RequestPage();
                Interlocked.Increment(ref _shortConnections);
            }, () => { });
            Close(ref connection);
            Thread.Sleep(Pause);
        }
    }

    private void RunAndRecord(string kind, IPEndPoint target, Action action, Action undo)
    {
        var start = Stopwatch.GetTimestamp();
        try
        {
            action();
            if (Stopwatch.GetElapsedTime(start) > SlowThreshold)
                _slow.Enqueue(Describe(kind, target, "answered", start));
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException)
        {
            _errors.Enqueue(Describe(kind, target, e.Message, start));
            undo();
        }
    }

    private static string Describe(string kind, IPEndPoint target, string outcome, long start) =>
        $"{DateTime.UtcNow:HH:mm:ss.fff} {kind} connection to {target.Address}: {outcome}, "
            + $"{Stopwatch.GetElapsedTime(start).TotalMilliseconds:0} ms after the request";

    private static void Close(ref LoadConnection? connection)
    {
        connection?.Dispose();
        connection = null;
    }
}

/// <summary>The results of a load run.</summary>
/// <param name="Opened">The long-lived connections that were opened.</param>
/// <param name="Exchanges">The requests completed on them.</param>
/// <param name="ShortConnections">The short connections, of one request each, that got a response.</param>
/// <param name="Errors">One message per failure.</param>
/// <param name="SlowThreshold">
/// One message per response that took longer than a second, including the connect time for a first response.
/// </param>
public sealed record ConnectionLoadResult(
    long Opened, long Exchanges, long ShortConnections, IReadOnlyList<string> Errors, IReadOnlyList<string> SlowThreshold);
