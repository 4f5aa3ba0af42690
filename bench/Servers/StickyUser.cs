namespace HaActors.Bench.Servers;

/// <summary>A client whose session is on the first server that responded to it. Thread-safe.</summary>
internal sealed class StickyUser(int number)
{
    private Session? _session;

    public bool HasSession => _session is not null;

    public bool HasMoved { get; private set; }

    /// <summary>nginx has no cookie of its own, so it hashes <c>X-User</c>.</summary>
    public string Headers => $"X-User: {number}\r\n{(_session is { Cookie: { } cookie } ? $"Cookie: {cookie}\r\n" : "")}";

    /// <param name="hadSession">The value of <see cref="HasSession"/> before the request was sent.</param>
    public void OnResponse(string head, bool hadSession)
    {
        if (FindValue(head, "x-server: ") is not { } server)
            return;
        var first = Interlocked.CompareExchange(ref _session, new Session(server, FindValue(head, "set-cookie: ")), null);
        if (hadSession && first?.Server != server)
            HasMoved = true;
    }

    private static string? FindValue(string head, string prefix) =>
        head.Split("\r\n").FirstOrDefault(line => line.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))?[prefix.Length..]
            .Split(';')[0];

    private sealed record Session(string Server, string? Cookie);
}
