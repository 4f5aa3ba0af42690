namespace HaActors.Host.Tests.Admin.Situations;

internal enum CrowdFault { None, Errors, Hang }

internal enum CrowdPolls
{
    None,

    /// <summary>Each returns after 25 s.</summary>
    Answered,

    /// <summary>The first returns at once. The client gives up each later one, and begins the next.</summary>
    Abandoned,
}

/// <summary>One site of a <see cref="CrowdedServer"/>, with its clients. Times are seconds.</summary>
/// <param name="Period">The time between two visitors; 0 for none.</param>
/// <param name="Patience">The time after which a visitor leaves.</param>
internal sealed record CrowdedSite(string Name, int Period = 0, int Patience = 10)
{
    public const string BrokenUrl = "/feed", PollUrl = "/poll", LoginUrl = "/login";
    public const int PollSeconds = 25;

    public int PageSeconds { get; init; }

    /// <summary>True if the home page redirects to the login page.</summary>
    public bool Redirects { get; init; }

    /// <summary>True if a bot requests a URL that always fails.</summary>
    public bool HasBrokenUrl { get; init; }

    public int BotPeriod { get; init; } = 5;

    /// <summary>How much later than the others its fault begins.</summary>
    public int FaultDelay { get; init; }

    public CrowdPolls Polls { get; init; }

    /// <summary>It hits all URLs.</summary>
    public CrowdFault Fault { get; init; }

    public IEnumerable<string> ListRequests(long now, int phase)
    {
        if (Period > 0 && (now + phase) % Period == 0)
            yield return Redirects ? LoginUrl : "/";
        if (HasBrokenUrl && (now + phase) % BotPeriod == 0)
            yield return BrokenUrl;
        if (Polls != CrowdPolls.None && (now == 1 || now % PollSeconds == 2))
            yield return PollUrl;
    }

    /// <summary>Returns the status of a request, or <see cref="VirtualApplication.Hangs"/> while it has no response.</summary>
    public int Respond(string url, long sentAt, long now, bool isFaulty)
    {
        if (isFaulty && Fault != CrowdFault.None)
            return Fault == CrowdFault.Errors ? 500 : VirtualApplication.Hangs;
        var (status, seconds) = url switch
        {
            BrokenUrl => (500, 0),
            PollUrl when Polls == CrowdPolls.Answered => (200, PollSeconds),
            PollUrl => (200, sentAt == 1 ? 0 : int.MaxValue),
            "/" when Redirects => (302, 0),
            _ => (200, PageSeconds),
        };
        return now - sentAt >= seconds ? status : VirtualApplication.Hangs;
    }
}
