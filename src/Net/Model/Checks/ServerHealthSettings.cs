using System.Collections.Immutable;

namespace HaActors.Net.Model.Checks;

/// <summary>A server's own health settings, in addition to its backend's check.</summary>
/// <param name="Agent">Null for no agent check.</param>
/// <param name="Track">
/// The server that this one tracks, followed by the server that it tracks in turn, and so on. The last server's check determines the health
/// state (HAProxy <c>track</c>). Empty if this server uses its own check.
/// </param>
/// <param name="SlowStart">
/// The time over which its weight ramps up after it comes up, 0-1 h; zero for full weight immediately (HAProxy <c>slowstart</c>).
/// </param>
/// <param name="ShutdownSessions">
/// Whether its sessions are closed when it goes down (HAProxy <c>on-marked-down shutdown-sessions</c>).
/// </param>
public sealed record ServerHealthSettings(AgentSettings? Agent, ImmutableArray<ServerName> Track, TimeSpan SlowStart, bool ShutdownSessions)
{
    /// <summary>The servers in <see cref="Track"/> that start in maintenance.</summary>
    public ImmutableArray<ServerName> TrackedDisabled { get; init; } = [];

    /// <summary>The database role that the check at the end of <see cref="Track"/> requires; null for none.</summary>
    public RoleSettings? TrackedRole { get; init; }

    /// <summary>Null to use the backend's check.</summary>
    public CheckSettings? Check { get; init; }

    public InitState InitState { get; init; }

    /// <summary>Whether its return closes the backups' sessions (HAProxy <c>on-marked-up shutdown-backup-sessions</c>).</summary>
    public bool ShutdownBackupSessions { get; init; }

    /// <summary>True if <c>on-marked-down = none</c> is written. Mode kernel then keeps the sessions to a silent host too.</summary>
    public bool KeepsSessions { get; init; }

    /// <summary>No server-specific settings.</summary>
    public static ServerHealthSettings None { get; } = new(null, [], TimeSpan.Zero, false);
}

/// <summary>The state assumed for a server until its first health check (HAProxy <c>init-state</c>).</summary>
public enum InitState
{
    /// <summary>
    /// After the node starts, the unchecked server is used only while no other server is up. This value acts like <c>Down</c> for a server
    /// with <c>on-marked-down = shutdown-sessions</c>.
    /// </summary>
    Auto,

    /// <summary>The server is not usable until its first check succeeds.</summary>
    Down,

    /// <summary>Not usable until <c>rise</c> checks have succeeded.</summary>
    FullyDown,

    /// <summary>The server is usable unless its first check fails.</summary>
    Up,

    /// <summary>Usable until <c>fall</c> checks have failed.</summary>
    FullyUp,
}

/// <summary>Identifies a server by the name of its backend and its own name.</summary>
public sealed record ServerName(string Backend, string Server);

/// <summary>An agent on the server that reports its state as text (HAProxy <c>agent-check</c>).</summary>
/// <param name="Host">Null for the server's host.</param>
/// <param name="Port">1-65535.</param>
/// <param name="Inter">The interval between queries, from start to start, 10 ms-1 h.</param>
/// <param name="Send">The text to send first; may be empty.</param>
public sealed record AgentSettings(string? Host, int Port, TimeSpan Inter, string Send);

/// <summary>Programs that run when a server of a backend changes state (keepalived <c>notify_up</c>, hfm <c>change_success</c>).</summary>
/// <param name="Up">Absolute path and arguments of the program for a server that comes up; empty for none.</param>
/// <param name="Down">The same for a server that goes down.</param>
/// <param name="Timeout">10 ms-1 h. After it the process group gets SIGINT, and a second later SIGKILL.</param>
public sealed record NotifySettings(ImmutableArray<string> Up, ImmutableArray<string> Down, TimeSpan Timeout)
{
    /// <summary>Whether a server's first check result also triggers a program.</summary>
    public bool First { get; init; }

    /// <summary>ACCOUNT or ACCOUNT:GROUP to run as; empty if not configured.</summary>
    public string User { get; init; } = "";

    /// <summary>No notification programs.</summary>
    public static NotifySettings None { get; } = new([], [], TimeSpan.FromSeconds(10));
}
