namespace HaActors.Proxy.Login;

/// <summary>The bounds of the login phase. docs/reference/mail-login.md lists them.</summary>
internal static class LoginLimits
{
    /// <summary>The bytes of a command with its literals, and of all that a server sends until it has accepted the login.</summary>
    public const int MaxInputLength = 8 * 1024;

    /// <summary>The bytes that a state machine writes in one step. The longest output is a login whose every byte is escaped.</summary>
    public const int MaxOutputLength = 5 * 1024;

    /// <summary>In one command. ID can have 60 (RFC 2971 section 3.3).</summary>
    public const int MaxLiterals = 64;

    public const int MaxTagLength = 64;

    /// <summary>RFC 4616 section 2.</summary>
    public const int MaxNameLength = 255;

    public const int MaxPasswordLength = 2048;

    public const int MaxCommands = 32;

    /// <summary>In a row. A browser that a page has sent to this port is disconnected before its request's body.</summary>
    public const int MaxInvalidCommands = 3;

    /// <summary>From the greeting to the client's last login, as in Dovecot. A client may prompt for the password meanwhile.</summary>
    public const long ClientMilliseconds = 180_000;

    /// <summary>From the choice of the server to its reply. After wrong passwords, Dovecot delays the right one by 15 s.</summary>
    public const long ServerMilliseconds = 60_000;
}
