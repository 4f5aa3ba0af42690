namespace HaActors.Host.Revisions;

/// <summary>Whether a failed change may succeed if it is repeated. The numbers are part of the wire format.</summary>
internal enum Retry
{
    Never = 0,

    /// <summary>Another change was in the way, or a node was busy.</summary>
    Later = 1,

    /// <summary>A publication of files was in the way. It is so short that an operator's change waits for it.</summary>
    AfterPublication = 2,
}

/// <summary>A step of a configuration change has failed. The message is for the operator.</summary>
internal sealed class RevisionException(string message, Retry retry = Retry.Never) : Exception(message)
{
    public Retry Retry => retry;

    public static void ThrowIfAny<T>(IEnumerable<T> errors, Retry retry = Retry.Never)
    {
        if (string.Join('\n', errors) is { Length: > 0 } message)
            throw new RevisionException(message, retry);
    }

    /// <summary>True for failures that come from the configuration, a peer or the disk, rather than from a bug.</summary>
    public static bool IsExpected(Exception e) => e is RevisionException or IOException or UnauthorizedAccessException;
}
