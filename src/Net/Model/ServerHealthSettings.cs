using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>What of a server's health is its own, beside its backend's check.</summary>
/// <param name="Agent">Null: nobody on the server is asked.</param>
/// <param name="Track">Empty: its own check decides. Else it follows these servers, each of which tracks the next, and the check of the last one
/// decides (HAProxy <c>track</c>).</param>
/// <param name="SlowStart">How long its weight grows after it came up, 0-1 h; zero: it has all of it at once (HAProxy <c>slowstart</c>).</param>
/// <param name="ShutdownSessions">Whether its sessions are ended when it goes down (HAProxy <c>on-marked-down shutdown-sessions</c>).</param>
public sealed record ServerHealthSettings(AgentSettings? Agent, ImmutableArray<ServerName> Track, TimeSpan SlowStart, bool ShutdownSessions)
{
    /// <summary>Those of <see cref="Track"/> that begin in maintenance.</summary>
    public ImmutableArray<ServerName> TrackedDisabled { get; init; } = [];

    /// <summary>Null: the backend's check is its check.</summary>
    public CheckSettings? Check { get; init; }

    public InitState InitState { get; init; }

    /// <summary>Nothing of all this.</summary>
    public static ServerHealthSettings None { get; } = new(null, [], TimeSpan.Zero, false);
}

/// <summary>What is assumed of a checked server before its first check (HAProxy <c>init-state</c>).</summary>
public enum InitState
{
    /// <summary>Usable after a node's start while no other server is up, unless its sessions end when it goes down.</summary>
    Auto,

    /// <summary>Not usable; the first check decides.</summary>
    Down,

    /// <summary>Not usable until <c>rise</c> checks have succeeded.</summary>
    FullyDown,

    /// <summary>Usable; the first check decides.</summary>
    Up,

    /// <summary>Usable until <c>fall</c> checks have failed.</summary>
    FullyUp,
}

/// <summary>A server of a backend.</summary>
public sealed record ServerName(string Backend, string Server);

/// <summary>A program on the server that says in words how it does (HAProxy <c>agent-check</c>).</summary>
/// <param name="Host">Null: the server's.</param>
/// <param name="Port">1-65535.</param>
/// <param name="Inter">From start to start of two questions, 10 ms-1 h.</param>
/// <param name="Send">What is sent first; empty: nothing.</param>
public sealed record AgentSettings(string? Host, int Port, TimeSpan Inter, string Send);

/// <summary>Programs that are run when a server of a backend changes (keepalived <c>notify_up</c>, hfm <c>change_success</c>).</summary>
/// <param name="Up">Absolute path and arguments; empty: none.</param>
/// <param name="Down">The same when one goes down.</param>
/// <param name="Timeout">Limit on one run, 10 ms-1 h; then its group gets SIGINT, and a second later SIGKILL.</param>
public sealed record NotifySettings(ImmutableArray<string> Up, ImmutableArray<string> Down, TimeSpan Timeout)
{
    /// <summary>Whether a server's first verdict is told, too.</summary>
    public bool First { get; init; }

    /// <summary>Whom they run as: ACCOUNT or ACCOUNT:GROUP; empty: the configuration leaves it open.</summary>
    public string User { get; init; } = "";

    /// <summary>None.</summary>
    public static NotifySettings None { get; } = new([], [], TimeSpan.FromSeconds(10));
}
