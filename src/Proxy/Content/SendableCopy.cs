using HaActors.Net.Native;

namespace HaActors.Proxy.Content;

/// <summary>
/// A copy of a popular <see cref="StoredBody"/> in a <see cref="MemoryFile"/>, from which the kernel sends without copying. It is charged
/// to the budget until the body and the last response have released it. Any thread may call it, and it takes no lock.
/// </summary>
internal struct SendableCopy
{
    /// <summary>The responses after which a copy is made. Making it costs about as much as a few of them save.</summary>
    public const int MinUses = 16;

    // A shorter body does not repay the head's own system call. A longer one would keep a loop busy for more than a millisecond.
    private const int MinLength = 64 * 1024, MaxLength = 1024 * 1024;

    private int _uses;
    private int _holders;
    private bool _isHeldByBody;

    /// <summary>The descriptor. Valid between <see cref="TryRetain"/> and <see cref="Release"/>.</summary>
    public int File { get; private set; }

    /// <summary>Returns false if there is no copy. The caller must hold the body.</summary>
    public bool TryRetain(StoredBody body)
    {
        if (body.Length is >= MinLength and <= MaxLength && _uses < MinUses && Interlocked.Increment(ref _uses) == MinUses)
            Create(body);
        while (Volatile.Read(ref _holders) is > 0 and var holders)
        {
            if (Interlocked.CompareExchange(ref _holders, holders + 1, holders) == holders)
                return true;
        }

        return false;
    }

    public void Release(StoredBody body)
    {
        if (Interlocked.Decrement(ref _holders) > 0)
            return;
        if (File >= 0)
            _ = FileDescriptor.Close(File);
        body.Budget.ReleaseMemoryFile(body.Length);
    }

    public void OnBodyReleased(StoredBody body)
    {
        if (Interlocked.Exchange(ref _isHeldByBody, false))
            Release(body);
    }

    private void Create(StoredBody body)
    {
        if (!body.Budget.TryAddMemoryFile(body.Length))
            return;
        File = MemoryFile.Create();
        if (File < 0 || !TryWrite(body))
        {
            Release(body);
            return;
        }

        _isHeldByBody = true;
        Volatile.Write(ref _holders, 1);
    }

    private readonly bool TryWrite(StoredBody body)
    {
        for (var at = 0; at < body.Length;)
        {
            var part = body.Read(at, body.Length).Span;
            if (FileDescriptor.WriteAll(File, part) < part.Length)
                return false;
            at += part.Length;
        }

        return true;
    }
}
