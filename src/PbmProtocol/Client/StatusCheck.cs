namespace HaActors.PbmProtocol.Client;

/// <summary>
/// <c>status --check</c> as a Nagios plugin: all output goes to standard output, and the first word of the output determines the
/// exit status.
/// </summary>
public static class StatusCheck
{
    private const int Unknown = 3;

    /// <summary>The prefixes of the Nagios states, indexed by exit status.</summary>
    private static readonly string[] States = ["OK:", "WARNING:", "CRITICAL:"];

    /// <summary>Below the 10 s after which NRPE kills a plugin by default.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <summary>
    /// True if the command is a status check, even a malformed one. Malformed checks count because Nagios would read the exit status 2
    /// for usage errors as critical.
    /// </summary>
    public static bool IsRequested(IReadOnlyList<string> words) =>
        words is ["status", ..]
        && words.SelectMany(word => word.Split('=', 2)).ToList() is var parts
        && parts.Index().Any(part => part.Item is "-check" or "--check" && parts.ElementAtOrDefault(part.Index + 1) != "no");

    /// <param name="query">Runs the command, and writes its output and its errors.</param>
    /// <returns>0 ok, 1 warning, 2 critical, 3 unknown.</returns>
    public static async Task<int> RunAsync(NodeAddress node, Func<TextWriter, Task> query, TextWriter output, TimeSpan timeout)
    {
        var reply = new StringWriter();
        try
        {
            await query(reply).WaitAsync(timeout).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return await FailAsync($"{node} did not respond within {timeout.TotalSeconds} s", output).ConfigureAwait(false);
        }

        var text = reply.ToString();
        var state = Array.FindIndex(States, word => text.StartsWith(word, StringComparison.Ordinal));
        if (state < 0)
            return await FailAsync(text.TrimEnd(), output).ConfigureAwait(false);
        await output.WriteAsync(text).ConfigureAwait(false);
        return state;
    }

    /// <summary>Reports that the state is unknown, and returns the exit status for that.</summary>
    public static async Task<int> FailAsync(string reason, TextWriter output)
    {
        await output.WriteLineAsync($"UNKNOWN: {reason}").ConfigureAwait(false);
        return Unknown;
    }
}
