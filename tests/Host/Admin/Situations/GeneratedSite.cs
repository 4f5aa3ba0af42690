namespace HaActors.Host.Tests.Admin.Situations;

internal enum SiteKind { Pages, Api, ApiWithQueries, Exports, LongPolls }

internal enum BotKind { None, Crawler, Poller }

internal enum SiteFault { None, Errors, Hang }

/// <summary>A site with its visitors and faults. Times are seconds.</summary>
/// <param name="Home">The status of <c>/</c>.</param>
/// <param name="Period">The time between two visitors.</param>
/// <param name="Patience">After this time a visitor leaves.</param>
/// <param name="SparesHome">True if <c>/</c> responds as usual during a fault.</param>
/// <param name="Start">The first fault. Another of the same length follows after 100 s.</param>
/// <param name="Pauses">True if no visitor comes between the faults.</param>
internal sealed record GeneratedSite(
    string Name, SiteKind Kind, int Home, int Period, int Patience, BotKind Bot, SiteFault Fault, bool SparesHome, int Start, int Length,
    bool Pauses)
{
    private const int Gap = 100;

    public bool IsSlow => Kind is SiteKind.Exports or SiteKind.LongPolls;

    public static GeneratedSite Draw(Random random, string name, bool mayOccupyWorkers)
    {
        var kind = (SiteKind)random.Next(mayOccupyWorkers ? 5 : 3);
        var hasPages = kind == SiteKind.Pages;
        var site = new GeneratedSite(
            name, kind, hasPages ? 200 : Pick(200, 404, 500), Pick(1, 1, 4, 30), Pick(3, 15), (BotKind)random.Next(3),
            (SiteFault)random.Next(mayOccupyWorkers ? 3 : 2), !hasPages && random.Next(2) == 0, random.Next(100, 130),
            Pick(4, 25, 50, 100, 1000), random.Next(4) == 0);
        return site.IsSlow ? site with { Period = kind == SiteKind.Exports ? 60 : 26, Patience = 1000, Fault = SiteFault.None } : site;

        int Pick(params int[] values) => values[random.Next(values.Length)];
    }

    public bool IsBroken(long now) => Fault != SiteFault.None && now >= Start && now < Start + Gap + (2 * Length)
        && (now - Start) % (Length + Gap) < Length;

    public string? FindVisit(long now, int phase)
    {
        if ((now + phase) % Period != 0 || (Pauses && now - Start - Length is >= 0 and < Gap - 10))
            return null;
        var turn = (now + phase) / Period % 3;
        return Kind switch
        {
            SiteKind.Pages => turn == 0 ? "/" : $"/page/{turn}",
            SiteKind.Api => $"/v1/{turn}",
            SiteKind.ApiWithQueries => $"/v1/search?q={now}",
            _ => "/slow",
        };
    }

    public string? FindBotRequest(long now) => Bot switch
    {
        BotKind.Crawler when now % 200 is >= 42 and < 84 && now % 7 == 0 => $"/unknown/{now}",
        BotKind.Poller when now > 90 => "/unknown/feed",
        _ => null,
    };

    public int Respond(string url, long now)
    {
        if (IsBroken(now) && !(url == "/" && SparesHome))
            return Fault == SiteFault.Hang ? VirtualApplication.Hangs : 500;
        if (url == "/")
            return Home;
        return url.StartsWith("/unknown", StringComparison.Ordinal) ? 500 : 200;
    }
}
