namespace HaActors.Net.Model;

/// <summary>A table that maps keys to servers and is the same on all nodes (HAProxy <c>stick-table</c> with <c>stick on</c>).</summary>
/// <param name="On">The key that identifies a session.</param>
/// <param name="Name">The header or cookie name, or the key's text; empty with <see cref="StickKey.Source"/>.</param>
/// <param name="Size">Entries on each node, 8-10000000. The least recently used are evicted first.</param>
/// <param name="Expire">The lifetime of an entry after its last use, 1 s-365 d.</param>
public sealed record StickSettings(StickKey On, string Name, int Size, TimeSpan Expire)
{
    /// <summary>The number of bytes of a header or cookie used as the key, 1-64.</summary>
    public int Length { get; init; } = 32;

    /// <summary>True if a response that sets the cookie or header creates an entry (HAProxy <c>stick store-response</c>).</summary>
    public bool Learns { get; init; }

    /// <summary>True if requests create no entries (HAProxy <c>stick match</c>).</summary>
    public bool OnlyMatches { get; init; }

    /// <summary>The connections or requests that stick; null for all.</summary>
    public HttpCondition? When { get; init; }

    /// <summary>True if the key's text or the condition reads the request.</summary>
    public bool ReadsRequest { get; init; }

    /// <summary>The backend whose table this one uses, because both are parts of a site with the same servers; otherwise null.</summary>
    public string? TableOf { get; init; }

    /// <summary>True if the table holds hashes instead of keys.</summary>
    public bool HasHashes => Learns || On == StickKey.Text;

    /// <summary>Whether the key requires mode http.</summary>
    public bool NeedsHttp => On is StickKey.Header or StickKey.Cookie || ReadsRequest;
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

    /// <summary>A text with variables, optionally after the word <c>raw</c>.</summary>
    Text,
}
