using HaActors.Net.Model;
using HaActors.Proxy.Core;
using HaActors.Proxy.Preface;

namespace HaActors.Proxy.Backends;

/// <summary>The client for which an <see cref="Exchange"/> acquires a server.</summary>
internal interface IExchangeClient : IFaultScope
{
    Connection Client { get; }

    ref ClientEndpoints Endpoints { get; }

    /// <summary>The frontend's timeouts, which apply unless the backend has its own.</summary>
    TrafficTimeouts Timeouts { get; }

    /// <summary>Counts bytes from and to the client.</summary>
    void CountBytes(long bytesIn, long bytesOut);
}
