using System.Text;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Failures;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>Counts the requests of one site as the proxy does.</summary>
internal sealed class VisitCounter(ManualClock clock)
{
    private readonly CounterCell _cell = new(ExchangeCounter.Count);
    private readonly UrlHistory _urls = new();
    private readonly Dictionary<string, int> _hashes = [];

    private long Now => (long)clock.Elapsed.TotalMilliseconds;

    public ExchangeCounters Read(int waiting) => ExchangeCounters.FromCells([_cell], 0) with { WaitingVisits = waiting };

    /// <param name="waiting">The URLs of the requests that have no response yet.</param>
    public ExchangeCounters Read(IReadOnlyCollection<string> waiting) => Read(waiting.Count) with
    {
        PromptWaitingVisits = waiting.Count(url => _urls.Paths.ShouldBePrompt(HashOf(url.Split('?')[0]), Now)),
    };

    /// <summary>Continues an abandoned request, as on a server with <c>maxconn</c>.</summary>
    public AwaitedVisit Await(long seconds)
    {
        var visit = new AwaitedVisit(_cell, Now - (1000 * seconds));
        visit.Begin(Now);
        return visit;
    }

    /// <param name="status"><see cref="VirtualApplication.Hangs"/> if the client has left.</param>
    public void Count(string url, int status, long seconds, bool hasReachedServer = true)
    {
        var path = url.Split('?')[0];
        var target = new VisitTarget(HashOf(url), HashOf(path), url == "/", VisitTarget.IsAssetPath(Encoding.ASCII.GetBytes(path)));
        _cell.Add(ExchangeCounter.Visits, 1);
        if (status == VirtualApplication.Hangs)
        {
            target.CountAbandonment(_cell, _urls, 1000 * seconds, Now);
        }
        else if (status >= 500)
        {
            _cell.Add(ExchangeCounter.FailedVisits, 1);
            _cell.Set(ExchangeCounter.LastFailure, status);
            target.CountError(_cell, _urls, "app", hasReachedServer);
        }
        else if (status < 400)
        {
            target.RememberSuccess(_urls, 1000 * seconds, Now);
            target.CountSuccess(_cell, status, isStale: false);
        }
        else if (status == 404)
        {
            target.CountNotFound(_cell, _urls, "app");
        }
    }

    // The real hash differs from one process to the next, and so would its collisions.
    private int HashOf(string text)
    {
        _hashes.TryAdd(text, 8 * (_hashes.Count + 1));
        return _hashes[text];
    }
}
