namespace HaActors.Proxy.Lmtp;

/// <summary>The bounds of a delivery. docs/reference/mail-delivery.md lists them.</summary>
internal static class LmtpLimits
{
    /// <summary>With the line ending. RFC 5321 section 4.5.3.1.4 demands 512 bytes, and extensions add to that.</summary>
    public const int MaxCommandLength = 4096;

    /// <summary>All lines of a server's reply, which may quote the text of a Sieve script.</summary>
    public const int MaxReplyLength = 16 * 1024;

    /// <summary>The replies of one server that wait for those of earlier recipients. Further ones stay in the socket.</summary>
    public const int MaxWaitingReplyBytes = 64 * 1024;

    /// <summary>Of one message. Postfix sends at most 50 by default.</summary>
    public const int MaxRecipients = 1000;

    public const int MaxErrorsInARow = 10;

    /// <summary>From the choice of a server to its reply to MAIL.</summary>
    public const int OpeningMilliseconds = 30_000;

    /// <summary>For the reply to RCPT or DATA, and for a server that accepts no part of the message.</summary>
    public const int CommandMilliseconds = 60_000;

    /// <summary>Half of the client's 10 minutes (RFC 5321 section 4.5.3.2.6), so that it still gets the other servers' replies.</summary>
    public const int MessageMilliseconds = 300_000;

    /// <summary>How long a move waits for the end of a message that the client is still sending. A command waits a little longer.</summary>
    public const int MoveMilliseconds = 20_000;
}
