namespace HaActors.Net.Model;

/// <summary>A protocol in which the proxy can read the name of a mail user.</summary>
public enum LoginProtocol
{
    Imap,
    Pop3,

    /// <summary>Has no login. Each recipient selects a server.</summary>
    Lmtp,
}

/// <summary>How a frontend reads the login of its clients, so that its backend can select the user's server.</summary>
public sealed record LoginSettings(LoginProtocol Protocol)
{
    /// <summary>True if the frontend's TLS begins at the client's STARTTLS or STLS, rather than with the connection.</summary>
    public bool UsesStartTls { get; init; }

    /// <summary>True if a client may send its password without TLS.</summary>
    public bool AllowsPlaintext { get; init; }

    /// <summary>True if the operator accepts that passwords reach the servers without verified TLS.</summary>
    public bool TrustsNetwork { get; init; }

    /// <summary>For LMTP, the characters that begin the tag of an address.</summary>
    public string RecipientDelimiters { get; init; } = "";

    /// <summary>The rule whose script may refuse a login; null for none.</summary>
    public HttpRule? Script { get; init; }
}
