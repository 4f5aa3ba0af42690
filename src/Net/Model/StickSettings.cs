namespace HaActors.Net.Model;

/// <summary>A table that maps keys to servers and is the same on all nodes (HAProxy <c>stick-table</c> with <c>stick on</c>).</summary>
/// <param name="On">The key that identifies a session.</param>
/// <param name="Name">The header or cookie name; empty with <see cref="StickKey.Source"/>.</param>
/// <param name="Size">Entries on each node, 8-10000000. The least recently used are evicted first.</param>
/// <param name="Expire">The lifetime of an entry after its last use, 1 s-365 d.</param>
public sealed record StickSettings(StickKey On, string Name, int Size, TimeSpan Expire)
{
    /// <summary>The number of bytes of a header or cookie used as the key, 1-64.</summary>
    public int Length { get; init; } = 32;

    /// <summary>Whether the key requires mode http.</summary>
    public bool NeedsHttp => On != StickKey.Source;
}

/// <summary>The key that identifies a session in a stick table.</summary>
public enum StickKey
{
    /// <summary>The client's address (HAProxy <c>src</c>).</summary>
    Source,

    /// <summary>The value of a request header (HAProxy <c>hdr</c>); requests without it do not stick to a server.</summary>
    Header,

    /// <summary>The value of a cookie (HAProxy <c>cook</c>); requests without it do not stick to a server.</summary>
    Cookie,
}
