using System.Net;

namespace HaActors.Net.Model;

/// <summary>Helpers for listen endpoints.</summary>
public static class Binds
{
    private const int MinRangeLength = 10;

    /// <summary>Formats endpoints in their order, with a long run of ports as <c>ADDRESS:FIRST-LAST</c>.</summary>
    public static IEnumerable<string> FormatRanges(this IEnumerable<IPEndPoint> endpoints)
    {
        var all = endpoints.ToList();
        for (var i = 0; i < all.Count;)
        {
            var first = all[i];
            var length = all.Skip(i).TakeWhile((each, offset) => each.Port == first.Port + offset && each.Address.Equals(first.Address))
                .Count();
            var isRange = length >= MinRangeLength;
            yield return isRange ? $"{first}-{first.Port + length - 1}" : $"{first}";
            i += isRange ? length : 1;
        }
    }

    /// <summary>
    /// Whether two endpoints can match the same connection: the same port, and the same address or the wildcard of its family.
    /// </summary>
    public static bool Overlaps(this IPEndPoint one, IPEndPoint other) =>
        one.Port == other.Port && one.AddressFamily == other.AddressFamily
        && (one.Address.Equals(other.Address) || one.IsOnAllAddresses() || other.IsOnAllAddresses());

    /// <summary>Whether a socket on this endpoint can receive all that is sent to the other.</summary>
    public static bool Covers(this IPEndPoint one, IPEndPoint other) =>
        one.Equals(other) || (one.IsOnAllAddresses() && one.Overlaps(other));

    /// <summary>Returns the endpoint itself if it is open, or else an open wildcard that covers it, or null.</summary>
    public static IPEndPoint? FindReceiver(this IPEndPoint endpoint, IEnumerable<IPEndPoint> open) =>
        open.Where(each => each.Covers(endpoint)).MinBy(IsOnAllAddresses);

    /// <summary>Whether a TCP or UDP bind of the frontend has the port.</summary>
    public static bool HasPort(this FrontendSettings frontend, int port) =>
        frontend.Binds.Concat(frontend.Kernel?.UdpBinds ?? []).Any(bind => bind.Port == port);

    /// <summary>Whether the endpoint has the wildcard address of its family.</summary>
    public static bool IsOnAllAddresses(this IPEndPoint endpoint) =>
        endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any);
}
