namespace HaActors.Host.Revisions;

/// <summary>A step of a configuration change has failed. The message is for the operator.</summary>
internal sealed class RevisionException(string message) : Exception(message)
{
    public static void ThrowIfAny<T>(IEnumerable<T> errors)
    {
        if (string.Join('\n', errors) is { Length: > 0 } message)
            throw new RevisionException(message);
    }

    /// <summary>True for failures that come from the configuration, a peer or the disk, rather than from a bug.</summary>
    public static bool IsExpected(Exception e) => e is RevisionException or IOException or UnauthorizedAccessException;
}
