using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;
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

    /// <summary>The server stored for the key, or null.</summary>
    public LoopServer? Server { get; private set; }

    /// <summary>Reads the key and looks up its server.</summary>
    /// <param name="head">Null in mode tcp, where only the client's address is available.</param>
    public void Find(LoopBackend backend, in SocketName client, RequestHead? head, ReadOnlySpan<byte> bytes)
    {
        (Server, _length) = (null, 0);
        if (backend.Stick is not { } table)
            return;
        var key = _key.AsSpan(0, table.KeyLength);
        if (table.Settings.On == StickKey.Source)
        {
            StickKeyCodec.WriteAddress(client.AddressBytes, key);
        }
        else if (head is not null && table.Key.TryRead(head, bytes, out var value) && !value.IsEmpty)
        {
            StickKeyCodec.WriteValue(value, key);
        }
        else
        {
            return;
        }

        _length = key.Length;
        Server = backend.FindByStickKey(key, out _needsRefresh);
    }

    /// <summary>Stores the server that was used, if the entry is missing, different or due for a refresh.</summary>
    public void RecordServer(LoopServer server)
    {
        if (_length == 0 || (!_needsRefresh && ReferenceEquals(Server, server)))
            return;
        (_needsRefresh, Server) = (false, server);
        server.Backend.StoreStickEntry(_key.AsSpan(0, _length), server);
    }
}
