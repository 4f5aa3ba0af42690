using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace HaActors.Net.Model;

/// <summary>
/// A <c>ha.frontends.NAME.limits.NAME</c> entry: a rate or connection limit per source, and the action when it is exceeded.
/// </summary>
/// <param name="Key">What identifies a source.</param>
/// <param name="Max">The highest allowed count, 0-1000000000000.</param>
/// <param name="Period">The counting period, 1 s-24 h; zero with <see cref="LimitCount.OpenConnections"/>.</param>
public sealed record LimitSettings(string Name, LimitKey Key, LimitCount Count, long Max, TimeSpan Period, LimitAction Then)
{
    /// <summary>The maximum number of limits per frontend, without those of sites. A session tracks them in a 32-bit mask.</summary>
    public const int MaxPerFrontend = 32;

    /// <summary>The default and the range of <see cref="Size"/>, also for the tables that rules track.</summary>
    public const int DefaultSize = 65536, MinSize = 64, MaxSize = 10_000_000;

    /// <summary>The longest period of a rate, in limits and in rules.</summary>
    public static readonly TimeSpan MaxPeriod = TimeSpan.FromHours(24);

    /// <summary>The number of sources that the table holds. When it is full, the least active sources are evicted.</summary>
    public int Size { get; init; } = DefaultSize;

    /// <summary>The name under which HAProxy's socket shows its counts; null for the name of the frontend.</summary>
    public string? Table { get; init; }

    /// <summary>The connections or requests that the limit applies to; null for all.</summary>
    public HttpCondition? When { get; init; }

    /// <summary>True if a request that any limit refuses is not counted, as in nginx. Only for limits on requests.</summary>
    public bool CountsOnlyAdmitted { get; init; }

    /// <summary>Null unless the key has a verified identity. The limit then counts after the login.</summary>
    public LimitLogin? Login { get; init; }

    /// <summary>With <see cref="Login"/>: true to admit a request whose login has not supplied the identity, without counting it.</summary>
    public bool IsOptional { get; init; }

    /// <summary>True if the limit counts only the requests of the site whose <see cref="SiteSettings.Id"/> is its name.</summary>
    public bool IsOfSite { get; init; }

    /// <summary>For a site's limit that is not by address: where it is written. Only sites that inherit it share a table.</summary>
    public string Origin { get; init; } = "";

    /// <summary>The limit as written in the configuration, without its action.</summary>
    public string Text { get; init; } = "";

    /// <summary>The action as written in the configuration.</summary>
    public string ThenText { get; init; } = "";

    /// <summary>Whether the limit requires mode http.</summary>
    public bool NeedsHttp => Count is LimitCount.Requests or LimitCount.Errors || Key.On != StickKey.Source || Then is LimitAction.Deny;
}

/// <summary>The identity in the key of a limit.</summary>
/// <param name="Kinds">The limit applies to the requests that have passed one of these.</param>
/// <param name="Values">The templates of the key's verified parts, such as <c>%[jwt(sub)]</c>.</param>
public sealed record LimitLogin(LoginKinds Kinds, ImmutableArray<string> Values);

/// <summary>What identifies a source.</summary>
/// <param name="Name">The header or cookie name, or the key's text; empty with <see cref="StickKey.Source"/>.</param>
/// <param name="Length4">The IPv4 prefix length, 1-32.</param>
/// <param name="Length6">The IPv6 prefix length, 1-128.</param>
public sealed record LimitKey(StickKey On, string Name = "", int Length4 = 32, int Length6 = 64);

/// <summary>What a limit counts, with the equivalent HAProxy stick table counters.</summary>
public enum LimitCount
{
    /// <summary><c>conn_cur</c>.</summary>
    OpenConnections,

    /// <summary><c>conn_rate</c>.</summary>
    Connections,

    /// <summary><c>http_req_rate</c>.</summary>
    Requests,

    /// <summary><c>http_err_rate</c>: responses with status 400 to 499, except those caused by limits and quotas.</summary>
    Errors,

    /// <summary><c>bytes_out_rate</c>: bytes to the client.</summary>
    BytesOut,
}

/// <summary>The action when a source exceeds a limit.</summary>
[JsonDerivedType(typeof(Log), nameof(Log))]
[JsonDerivedType(typeof(Reject), nameof(Reject))]
[JsonDerivedType(typeof(Deny), nameof(Deny))]
[JsonDerivedType(typeof(Tarpit), nameof(Tarpit))]
[JsonDerivedType(typeof(Ban), nameof(Ban))]
public abstract record LimitAction
{
    private LimitAction()
    {
    }

    /// <summary>Only logs a line.</summary>
    public sealed record Log : LimitAction;

    /// <summary>The connection is reset.</summary>
    public sealed record Reject : LimitAction;

    /// <summary>Responds with an error that specifies when to retry.</summary>
    public sealed record Deny(int Status) : LimitAction;

    /// <summary>Delays the client and then rejects it.</summary>
    /// <param name="Time">100 ms-1 min.</param>
    public sealed record Tarpit(TimeSpan Time) : LimitAction;

    /// <summary>Resets the connection and bans the source from all frontends for the given time.</summary>
    /// <param name="Time">1 s-365 d.</param>
    public sealed record Ban(TimeSpan Time) : LimitAction;
}
