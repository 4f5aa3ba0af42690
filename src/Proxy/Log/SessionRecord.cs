using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Log;

/// <summary>
/// The log fields of an ended session or, in mode http, request. A struct, so logging allocates nothing. Times are in milliseconds; -1
/// means that the step was not reached.
/// </summary>
internal struct SessionRecord
{
    public SocketName Client;
    public string Frontend;
    public string Backend;
    public string Server;

    /// <summary>The local end of the server connection. Not set without one, or unless <see cref="LogFormat.NeedsSource"/>.</summary>
    public SocketName Source;

    /// <summary>True if the proxy terminates TLS for the client.</summary>
    public bool IsTls;

    /// <summary>
    /// When the session was accepted or, in mode http, the request began; by the system's coarse clock,
    /// <see cref="Environment.TickCount64"/>.
    /// </summary>
    public long Began;

    /// <summary>The time spent in queues (HAProxy Tw).</summary>
    public int Waited;

    /// <summary>The time to connect, including retries (Tc).</summary>
    public int Connect;

    /// <summary>The total time (Tt; Ta in mode http).</summary>
    public long Total;

    /// <summary>The bytes sent from the server to the client.</summary>
    public long Bytes;
    public SessionOutcome Outcome;
    public SessionPhase Phase;
    public int OpenOfNode;
    public int OpenOfFrontend;
    public int OpenOfBackend;
    public int OpenOfServer;
    public int Retries;
    public bool Redispatched;
    public int ServerQueue;
    public int BackendQueue;

    /// <summary>With <c>server-failover</c>: the first server that failed the request or kept it waiting; otherwise null.</summary>
    public string? FailedServer;
    public ServerFault Fault;

    /// <summary>The format of the line.</summary>
    public LogFormat Format;

    /// <summary>Null if no server was selected.</summary>
    public PoolServer? ServerSettings;

    /// <summary>The port that replaces the server's own, or 0.</summary>
    public ushort KeptPort;

    public readonly int ServerPort => KeptPort > 0 ? KeptPort : ServerSettings?.Endpoint.Port ?? 0;

    /// <summary>Null if the backend belongs to no site.</summary>
    public string? Site;

    /// <summary>
    /// The HTTP settings that applied when the request began. They supply the names of the captured headers. Null if there was no valid
    /// request.
    /// </summary>
    public HttpSettings? HttpSettings;

    /// <summary>The fields of a request in mode http.</summary>
    public HttpRecord Http;

    /// <summary>The milliseconds between two loop times, or -1 if either was not reached. For steps with a timeout.</summary>
    public static int Elapsed(long from, long to) => from < 0 || to < 0 ? -1 : int.CreateSaturating(to - from);
}
