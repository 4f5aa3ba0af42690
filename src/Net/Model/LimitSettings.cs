namespace HaActors.Net.Model;

/// <summary>One <c>ha.frontends.NAME.limits.NAME</c> entry: how much one source may do, and what follows if it does more.</summary>
/// <param name="Key">What counts as one source.</param>
/// <param name="Most">Most that passes, 0-1000000000000.</param>
/// <param name="Period">For how long it is counted, 1 s-1 h; zero with <see cref="LimitCount.OpenConnections"/>.</param>
public sealed record LimitSettings(string Name, LimitKey Key, LimitCount Count, long Most, TimeSpan Period, LimitAction Then)
{
    /// <summary>Most limits of a frontend: a session has a bit for each.</summary>
    public const int MostOfFrontend = 32;

    /// <summary>Sources that are counted at a time, 64-10000000; beyond them, those that did least are forgotten. 70 bytes each.</summary>
    public int Size { get; init; } = 65536;

    /// <summary>Connections or requests that it is about; null: all.</summary>
    public HttpCondition? When { get; init; }

    /// <summary>The limit as the configuration has it, without what follows, and that.</summary>
    public string Text { get; init; } = "";
    public string ThenText { get; init; } = "";

    /// <summary>Seconds until nothing is left of what a source did.</summary>
    public int RetryAfter => Math.Max(1, (int)Math.Ceiling(Period.TotalSeconds));

    /// <summary>Whether it is about requests, which only mode http knows.</summary>
    public bool NeedsHttp => Count is LimitCount.Requests or LimitCount.Errors || Key.On != StickKey.Source || Then is LimitAction.Deny;
}

/// <summary>What counts as one source.</summary>
/// <param name="Name">Of the header or cookie; empty with <see cref="StickKey.Source"/>.</param>
/// <param name="Length4">Bits of an IPv4 address that count, 1-32.</param>
/// <param name="Length6">Bits of an IPv6 address that count, 1-128.</param>
public sealed record LimitKey(StickKey On, string Name = "", int Length4 = 32, int Length6 = 64);

/// <summary>What a limit counts, in HAProxy's words for stick tables.</summary>
public enum LimitCount
{
    /// <summary><c>conn_cur</c>.</summary>
    OpenConnections,

    /// <summary><c>conn_rate</c>.</summary>
    Connections,

    /// <summary><c>http_req_rate</c>.</summary>
    Requests,

    /// <summary><c>http_err_rate</c>: answers with a status of 400 to 499, those of limits aside.</summary>
    Errors,

    /// <summary><c>bytes_out_rate</c>: bytes to the client.</summary>
    BytesOut,
}

/// <summary>What follows when a source is over a limit.</summary>
public abstract record LimitAction
{
    private LimitAction()
    {
    }

    /// <summary>Nothing but a line in the log.</summary>
    public sealed record Log : LimitAction;

    /// <summary>The connection is reset.</summary>
    public sealed record Reject : LimitAction;

    /// <summary>The request is answered by an error that says when to come again.</summary>
    public sealed record Deny(int Status) : LimitAction;

    /// <summary>The client waits for a refusal.</summary>
    /// <param name="Time">100 ms-1 min.</param>
    public sealed record Tarpit(TimeSpan Time) : LimitAction;

    /// <summary>The connection is reset, and all others of the source are for a time, on all frontends.</summary>
    /// <param name="Time">1 s-365 d.</param>
    public sealed record Ban(TimeSpan Time) : LimitAction;
}
