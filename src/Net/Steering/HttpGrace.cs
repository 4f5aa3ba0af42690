using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;

namespace HaActors.Net.Steering;

/// <summary>How the relay treats the web clients of a silent node.</summary>
/// <param name="Binds">The TCP endpoints of the HTTP frontends.</param>
/// <param name="Time">See <see cref="NodeSettings.HttpSilenceGrace"/>.</param>
public sealed record HttpGrace(ImmutableArray<IPEndPoint> Binds, TimeSpan? Time)
{
    public static readonly HttpGrace None = new([], null);

    public static HttpGrace Of(NodeConfiguration settings) => new(
        [.. settings.Frontends.Where(frontend => frontend is { Http: not null, Disabled: false }).SelectMany(frontend => frontend.Binds)],
        settings.Node.HttpSilenceGrace);
}
