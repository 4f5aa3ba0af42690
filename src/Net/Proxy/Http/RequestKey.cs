using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Http.Rules;

namespace HaActors.Net.Proxy.Http;

/// <summary>What tells clients apart in mode http, for limits and stick tables: a header or a cookie of their requests.</summary>
internal sealed class RequestKey
{
    private readonly byte[] _name;
    private readonly bool _isCookie;
    private readonly bool _isWhole;
    private readonly bool _isHost;

    public RequestKey(StickKey on, string name)
    {
        var header = name.ToLowerInvariant();
        (_isCookie, _isWhole, _isHost) = (on == StickKey.Cookie, HeaderItems.IsSingle(header), header == "host");
        _name = Encoding.ASCII.GetBytes(_isCookie ? name : header);
    }

    /// <summary>
    /// Reads it; false: the request has none. Of a header it is what HAProxy's <c>hdr</c> yields, the last value of the last line: a proxy in front of us
    /// adds its word there, and all before it may be the client's invention.
    /// </summary>
    public bool TryRead(RequestHead head, ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> value)
    {
        if (_isCookie)
            return Cookies.TryFind(bytes, head, _name, out _, out value);
        if (!head.TryValue(bytes, _name, out value, isLast: true))
            return false;
        if (!_isWhole)
            value = HeaderItems.Last(value);
        if (_isHost && head.NormalizesHost)
            value = head.NormalizeHost(value, out var nameLength)[..nameLength];
        return true;
    }
}
