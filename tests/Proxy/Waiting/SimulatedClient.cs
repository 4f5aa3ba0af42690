using System.Globalization;
using HaActors.Proxy.Tests.Cache;

namespace HaActors.Proxy.Tests.Waiting;

/// <summary>What a client has observed while it loaded one page.</summary>
internal sealed class Visit(long began, bool wasAdmitted)
{
    public long Began => began;

    /// <summary>True if the client had got a page with the same pass before.</summary>
    public bool WasAdmitted => wasAdmitted;

    /// <summary>The time until the page and its parts were complete; <see cref="long.MaxValue"/> if they never were.</summary>
    public long Took { get; set; } = long.MaxValue;

    /// <summary>The seconds of each waiting page.</summary>
    public List<int> Refreshes { get; } = [];
}

/// <summary>A client of a <see cref="SimulatedSite"/>. By default it is a browser.</summary>
internal sealed class SimulatedClient(SimulatedSite site)
{
    public const string Html = "Accept: text/html,application/xhtml+xml,*/*;q=0.8", Any = "Accept: */*";

    private string? _admittedCookie;

    public string Method { get; init; } = "GET";

    public string Path { get; init; } = "/";

    public string Headers { get; init; } = Html;

    /// <summary>Also whether it follows a refresh.</summary>
    public bool KeepsCookies { get; init; } = true;

    public long Timeout { get; init; } = 60_000;

    /// <summary>The requests that follow a page, all at once.</summary>
    public int Parts { get; init; }

    public string? Cookie { get; private set; }

    public Visit Visit()
    {
        var visit = new Visit(site.Now, wasAdmitted: Cookie is not null && Cookie == _admittedCookie);
        Navigate(visit);
        return visit;
    }

    private string Request(string headers) => CacheFixture.Request(Path, Cookie is null ? headers : $"{headers}|Cookie: {Cookie}", Method);

    private void Navigate(Visit visit)
    {
        var deadline = visit.Began + Timeout;
        var sent = Cookie;
        site.Send(Request(Headers), deadline - site.Now, response =>
        {
            if (KeepsCookies && response?["Set-Cookie"] is { } cookie)
                Cookie = cookie.Split(';')[0];
            if (response?.Status == 200 && sent is not null)
                _admittedCookie = sent;
            if (response?.Status == 200)
                LoadParts(visit);
            if (response?["Refresh"] is not { } refresh)
                return;
            visit.Refreshes.Add(int.Parse(refresh, CultureInfo.InvariantCulture));
            if (KeepsCookies && site.Now + (1000 * visit.Refreshes[^1]) < deadline)
                site.After(1000 * visit.Refreshes[^1], () => Navigate(visit));
        });
    }

    private void LoadParts(Visit visit)
    {
        var missing = Parts + 1;
        for (var i = 0; i < Parts; i++)
            site.Send(Request(Any), Timeout, response => OnLoaded(response?.Status == 200));
        OnLoaded(isGood: true);

        void OnLoaded(bool isGood)
        {
            if (isGood && --missing == 0)
                visit.Took = site.Now - visit.Began;
        }
    }
}
