using System.Net;
using System.Text.RegularExpressions;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Matching;

namespace HaActors.Host.Worker;

/// <summary>Applies <c>mask-addresses</c> to the report of a key that is over its limit.</summary>
internal static partial class MaskedHits
{
    public static LimitHit Apply(LimitHit hit, AddressMask? mask)
    {
        if (mask is null || hit.Client is null)
            return hit;
        // A key such as %[src]%[path] begins with the address itself.
        var name = hit.Limit.Key.Name;
        var source = AddressPart().IsMatch(hit.Source.Replace(name, "")) ? $"{name} …" : hit.Source;
        return hit with { Source = source, Client = mask.Apply(new SocketName(new IPEndPoint(hit.Client, 0))).ToEndPoint().Address };
    }

    [GeneratedRegex(@"\d\.\d|:")]
    private static partial Regex AddressPart();
}
