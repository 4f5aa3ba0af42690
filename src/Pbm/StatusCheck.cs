namespace HaActors.Pbm;

/// <summary><c>pbm status -check yes</c> as a Nagios plugin: all output goes to standard output, and its first word sets the exit status.</summary>
internal static class StatusCheck
{
    private const int Unknown = 3;

    /// <summary>Indexed by exit status.</summary>
    private static readonly string[] States = ["OK:", "WARNING:", "CRITICAL:"];

    public static bool IsRequested(IReadOnlyList<string> words) =>
        words is ["status", ..] && words.Zip(words.Skip(1)).Contains(("-check", "yes"));

    /// <returns>0 ok, 1 warning, 2 critical, 3 unknown.</returns>
    public static async Task<int> RunAsync(NodeAddress node, IReadOnlyList<string> words, TextWriter output)
    {
        using var reply = new StringWriter();
        await new Session(node, reply, reply).RunAsync(words).ConfigureAwait(false);
        var text = reply.ToString();
        var state = Array.FindIndex(States, word => text.StartsWith(word, StringComparison.Ordinal));
        await output.WriteAsync(state < 0 ? $"UNKNOWN: {text}" : text).ConfigureAwait(false);
        return state < 0 ? Unknown : state;
    }
}
