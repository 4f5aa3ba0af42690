using System.Net;
using System.Numerics;

namespace HaActors.Net.Htaccess;

/// <summary>The addresses of several lines, which become one test. Complete before its first evaluation.</summary>
internal sealed class NetworkList
{
    public static readonly string[] Loopback = ["127.0.0.0/8", "::1"];

    private readonly List<string> _networks = [];

    public Truth Value => field ??= _networks.Count == 0 ? Truth.False : Truth.Of(ClientTest.ForNetworks(_networks));

    /// <summary>A word that is no network matches no client.</summary>
    public static Condition ToCondition(IEnumerable<string> words)
    {
        var list = new NetworkList();
        list.Add(words);
        return Condition.Of(list.Value);
    }

    /// <summary>Reads 10.1.2.3, 10.1, 10.1.0.0/16, 10.1.0.0/255.255.0.0 and IPv6. Returns null for anything else.</summary>
    public static string? Parse(string word)
    {
        var parts = word.Split('/');
        var octets = parts[0].TrimEnd('.').Split('.');
        IPAddress? address = null;
        if (parts[0].Contains(':'))
            _ = IPAddress.TryParse(parts[0], out address);
        else if (octets.Length <= 4 && Array.TrueForAll(octets, octet => byte.TryParse(octet, out _)))
            address = new IPAddress([.. octets.Select(byte.Parse), .. new byte[4 - octets.Length]]);
        if (address is null || parts.Length > 2)
            return null;
        var length = parts[0].Contains(':') ? 128 : 8 * octets.Length;
        if (parts is [_, var mask] && !int.TryParse(mask, out length))
            length = IPAddress.TryParse(mask, out var bits) ? bits.GetAddressBytes().Sum(octet => BitOperations.PopCount(octet)) : -1;
        return IPNetwork.TryParse($"{address}/{length}", out var network) ? network.ToString() : null;
    }

    /// <inheritdoc cref="ToCondition"/>
    public void Add(IEnumerable<string> words) =>
        _networks.AddRange(words.SelectMany(word => word.Split(',')).Select(Parse).OfType<string>());
}
