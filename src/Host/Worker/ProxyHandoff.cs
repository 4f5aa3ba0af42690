using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Host.Lists;
using HaActors.Net.Model;

namespace HaActors.Host.Worker;

/// <summary>What a node passes to the program that replaces it in the same process: its workers and its descriptors.</summary>
/// <param name="Loops">The number of sockets of each listener.</param>
/// <param name="Broker">The receiving and the sending end of the broker's queue.</param>
public sealed partial record ProxyHandoff(
    int Loops, ImmutableArray<HeldWorker> Workers, ImmutableArray<HeldListener> Listeners, ImmutableArray<int> Broker, BrokerGrants Grants)
{
    public const int CurrentFormat = 1;

    public int Format { get; init; } = CurrentFormat;

    /// <summary>The counters of the workers that have ended, as a worker would send them; null if none has.</summary>
    public string? EndedCounters { get; init; }

    /// <summary>The process that serves the broker's queue meanwhile; null if there is none.</summary>
    public HeldBroker? Standby { get; init; }

    /// <summary>The endpoints with HTTP/3.</summary>
    public ImmutableArray<HeldQuicEndpoint>? Quic { get; init; }

    /// <summary>The lists and maps that scripts have changed.</summary>
    public ImmutableArray<HeldList>? Lists { get; init; }

    /// <summary>The descriptors that must stay open.</summary>
    [JsonIgnore]
    public IEnumerable<int> Descriptors => Workers.SelectMany(worker => new[] { worker.Output, worker.Control, worker.Lifeline })
        .Concat(Listeners.SelectMany(listener => listener.Sockets)).Concat(Broker).Concat(Standby is null ? [] : [Standby.Output])
        .Concat((Quic ?? []).SelectMany(endpoint => endpoint.Sockets));

    /// <exception cref="JsonException">The text is damaged, or of another format.</exception>
    public static ProxyHandoff FromJson(string json) => JsonSerializer.Deserialize(json, ProxyHandoffJson.Default.ProxyHandoff) switch
    {
        { Format: CurrentFormat } handoff => handoff,
        var other => throw new JsonException($"the proxy's state has format {other?.Format}; this version reads format {CurrentFormat}"),
    };

    public string ToJson() => JsonSerializer.Serialize(this, ProxyHandoffJson.Default.ProxyHandoff);

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(ProxyHandoff))]
    private sealed partial class ProxyHandoffJson : JsonSerializerContext;
}

/// <summary>A running worker and the node's ends of its sockets.</summary>
public sealed record HeldWorker(int Id, int Generation, bool IsRetired, int Output, int Control, int Lifeline)
{
    /// <summary>The build of the program that it runs. Null only for a worker without <see cref="DeliversMail"/>.</summary>
    public Guid? Build { get; init; }

    public bool HasTransparentSockets { get; init; }

    /// <summary>Always true. Release 0.13 refuses to take over a worker without it.</summary>
    public bool PlacesUsers { get; init; }

    /// <inheritdoc cref="WorkerProcess.Deadline"/>
    public long? Deadline { get; init; }

    /// <summary>False for a worker of a release before 0.13, which prevents the upgrade.</summary>
    public bool DeliversMail { get; init; }
}

/// <summary>A running standby broker, and the socket whose end stops it.</summary>
public sealed record HeldBroker(int Id, int Output);

/// <summary>The listening sockets of an endpoint.</summary>
public sealed record HeldListener(string Endpoint, ImmutableArray<int> Sockets);

/// <summary>The UDP sockets of an endpoint, in the kernel's order.</summary>
/// <param name="Rows">The last one gets the new connections.</param>
public sealed record HeldQuicEndpoint(string Endpoint, ImmutableArray<int> Sockets, ImmutableArray<HeldQuicRow> Rows);

/// <summary>The row of UDP sockets that the worker of a generation reads.</summary>
public sealed record HeldQuicRow(int Generation, int Row);

/// <summary>What the broker opens for workers.</summary>
/// <param name="Sockets">The paths of servers.</param>
public sealed record BrokerGrants(ImmutableArray<string> Sockets, ImmutableArray<StaticFolder> Folders)
{
    internal static readonly BrokerGrants None = new([], []);

    /// <summary>The item that stands for <see cref="BuffersResponses"/>.</summary>
    internal static readonly object Spool = new();

    /// <summary>True if a backend needs temporary files for its responses or uploads.</summary>
    public bool BuffersResponses { get; init; }

    internal IEnumerable<object> Items => Sockets.Concat<object>(Folders).Concat(BuffersResponses ? [Spool] : []);

    internal static BrokerGrants Of(IEnumerable<ServerPool> pools)
    {
        var servers = pools.SelectMany(pool => pool.Members.Concat(pool.Servers).Concat(pool.BoundOnly));
        return new(
            [.. servers.Where(server => server.IsUnixSocket).Select(server => server.Host).Distinct()],
            [.. pools.Select(pool => pool.Http.Folder).OfType<StaticFolder>().Distinct()])
        {
            BuffersResponses = pools.Any(
                pool => pool.Http is { BuffersResponses: true } or { SpoolsRequests: true } or { Php: not null, Folder: null }),
        };
    }
}
