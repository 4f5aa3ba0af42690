using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Matching;

/// <summary>The header or cookie that identifies a client in mode http, for limits and stick tables.</summary>
internal sealed class RequestKey
{
    private readonly byte[] _name;
    private readonly bool _isCookie;
    private readonly bool _isWhole;
    private readonly bool _isHost;

    public RequestKey(StickKey on, string name)
    {
        var header = name.ToLowerInvariant();
        (_isCookie, _isWhole, _isHost) = (on == StickKey.Cookie, HeaderItems.IsSingleValued(header), header == "host");
        _name = Encoding.ASCII.GetBytes(_isCookie ? name : header);
        IsAuthorization = !_isCookie && AuthorizationKey.IsHeader(_name);
    }

    public bool IsAuthorization { get; }

    /// <summary>
    /// Reads the key; returns false if the request has none. For a header it is the last value of the last line, like HAProxy's <c>hdr</c>.
    /// The last value is used because an upstream proxy appends its value at the end, whereas the client can forge the earlier values.
    /// </summary>
    public bool TryRead(RequestHead head, ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> value)
    {
        if (_isCookie)
            return Cookies.TryFind(bytes, head, _name, out value);
        if (!head.TryGetValue(bytes, _name, out value, isLast: true))
            return false;
        if (!_isWhole)
            value = HeaderItems.GetLastItem(value);
        if (_isHost && head.NormalizesHost)
            value = head.NormalizeHost(value, out var nameLength)[..nameLength];
        return true;
    }
}
