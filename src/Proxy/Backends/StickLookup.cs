using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Rules;
using HaActors.Proxy.Stick;

namespace HaActors.Proxy.Backends;

/// <summary>
/// Holds the stick table key of a session or request, and the server stored for it. Reused for successive lookups on the loop's thread.
/// </summary>
internal sealed class StickLookup
{
    private readonly byte[] _key = new byte[StickKeyCodec.MaxKeyLength];
    private int _length;        // 0 if there is no key
    private bool _needsRefresh;        // the entry must be written again, even for the same server
    private bool _mayStore;

    /// <summary>The server stored for the key, or null.</summary>
    public LoopServer? Server { get; private set; }

    /// <summary>Reads the key and looks up its server.</summary>
    /// <param name="message">Has no request in mode tcp.</param>
    public void Find(LoopBackend backend, scoped in MessageView message)
    {
        (Server, _length) = (null, 0);
        if (backend is not { Stick: { } table, StickRule: { } rule } || !rule.Applies(message))
            return;
        var settings = table.Settings;
        var key = _key.AsSpan(0, table.KeyLength);
        if (settings.On == StickKey.Source)
        {
            var client = message.Source;
            StickKeyCodec.WriteAddress(client.AddressBytes, key);
        }
        else if (rule.Key?.ReadFirst(message) is { } hash)
        {
            hash.Write(key);
        }
        else if (rule.Key is not null || message.Request is not { } head)
        {
            return;
        }
        else if (settings is { Learns: true, On: StickKey.Cookie })
        {
            FindSession(backend, rule.Name, head, message.Bytes, key);
            return;
        }
        else if (!table.Key.TryRead(head, message.Bytes, out var value) || value.IsEmpty)
        {
            return;
        }
        else if (settings.Learns)
        {
            KeyHash.Of(value).Write(key);
        }
        else
        {
            StickKeyCodec.WriteValue(value, key);
        }

        LookUp(backend, key);
    }

    /// <summary>Stores the server that was used, if the entry is missing, different or due for a refresh.</summary>
    public void RecordServer(LoopServer server)
    {
        if (_length == 0 || !_mayStore || (!_needsRefresh && ReferenceEquals(Server, server)))
            return;
        (_needsRefresh, Server) = (false, server);
        server.Backend.StoreStickEntry(_key.AsSpan(0, _length), server);
    }

    private void LookUp(LoopBackend backend, ReadOnlySpan<byte> key)
    {
        _length = key.Length;
        Server = backend.FindByStickKey(key, out _needsRefresh, out var hasEntry);
        // A learned entry moves with its client, because PHP adopts an unknown session without setting its cookie again.
        _mayStore = hasEntry || !backend.Stick!.Settings.OnlyMatches;
    }

    // A browser sends a cookie several times if it was also set for another path or a parent domain. The first known one counts.
    private void FindSession(LoopBackend backend, byte[] name, RequestHead head, ReadOnlySpan<byte> bytes, Span<byte> key)
    {
        var count = 0;
        foreach (ref readonly var field in head.Fields)
        {
            var cookies = field is { Name: FieldName.Cookie, Dropped: false } ? head.GetValue(bytes, field) : default;
            while (Server is null && count < TextKey.MaxCount && Cookies.TryReadNext(ref cookies, out var pair))
            {
                if (!Cookies.IsNamed(pair, name) || pair.Length == name.Length + 1)
                    continue;
                count++;
                KeyHash.Of(pair[(name.Length + 1)..]).Write(key);
                LookUp(backend, key);
            }
        }
    }
}
