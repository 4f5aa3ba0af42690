namespace HaActors.Net.Model;

/// <summary>
/// The administrative state of a server or frontend, set by an operator or a server's agent, independently of health (HAProxy's admin
/// state). If two states apply, the one declared later in this enum takes precedence.
/// </summary>
public enum AdminState
{
    Ready,

    /// <summary>No new sessions; open ones continue. A server still accepts sessions that are bound to it by persistence.</summary>
    Drain,

    /// <summary>No new sessions at all; open ones continue. Servers only.</summary>
    Maint,
}

/// <summary>The text form of an admin state, used on the command line, in tables and between nodes.</summary>
public static class AdminStates
{
    /// <summary>ready, drain or maint.</summary>
    public static string ToKeyword(this AdminState state) => state switch
    {
        AdminState.Ready => "ready",
        AdminState.Drain => "drain",
        AdminState.Maint => "maint",
        _ => throw new ArgumentOutOfRangeException(nameof(state), state, "no such admin state"),
    };

    /// <summary>Parses a keyword; null if it is unknown.</summary>
    public static AdminState? Parse(string? keyword) => keyword switch
    {
        "ready" => AdminState.Ready,
        "drain" => AdminState.Drain,
        "maint" => AdminState.Maint,
        _ => null,
    };
}
