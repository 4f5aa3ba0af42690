namespace HaActors.Net.Model;

/// <summary>A listening socket could not be opened. <see cref="Exception.Message"/> is one sentence for the operator.</summary>
public sealed class ListenException(string message, int errno) : Exception(message)
{
    /// <summary>Linux error number, errno(3).</summary>
    public int Errno { get; } = errno;
}
