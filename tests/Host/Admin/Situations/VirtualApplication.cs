using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Failures;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>An application in virtual time, as the counters of the proxy and the probes of the status see it.</summary>
internal sealed class VirtualApplication(ManualClock clock) : IProbeFactory
{
    /// <summary>The status of a request that gets no response.</summary>
    public const int Hangs = 0;

    private const int HoldSeconds = 10, ServerTimeoutSeconds = 50;

    private readonly CounterCell _cell = new(ExchangeCounter.Count);
    private readonly UrlHistory _urls = new();
    private readonly List<string> _paths = [];
    private readonly List<(string Path, long SentAt)> _waiting = [];

    /// <summary>The status of each path. Status 302 leads to /login.</summary>
    public Func<string, int> Respond { get; set; } = _ => 200;

    /// <summary>A server that responds with 500 to everything, or null.</summary>
    public string? BrokenServer { get; set; }

    /// <summary>Since when no server has accepted connections, or null.</summary>
    public long? StoppedAt { get; set; }

    /// <summary>The seconds after which a client gives up.</summary>
    public int ClientTimeout { get; set; } = 15;

    public int ProbeCount { get; private set; }

    public long Now => (long)clock.Elapsed.TotalSeconds;

    public ExchangeCounters Counters => ExchangeCounters.FromCells([_cell], 0);

    /// <summary>Receives the requests of one second.</summary>
    public void Receive(IEnumerable<string> paths)
    {
        _waiting.AddRange(paths.Select(path => (path, Now)));
        _waiting.RemoveAll(request => TryEnd(request.Path, Now - request.SentAt));
        _cell.Set(ExchangeCounter.WaitingVisits, _waiting.Count);
    }

    public IProbe Create(string backend, CheckSettings check, ServerSettings server)
    {
        ProbeCount++;
        var status = Respond(((PageProbeSettings)check.Probe).Request.Uri);
        if (status == 302)
            status = Respond("/login");
        if (server.Address == BrokenServer)
            status = 500;
        var result = new TaskCompletionSource<ProbeResult>();
        if (StoppedAt is not null)
            result.SetResult(new(ProbeCode.L4CON, "Connection refused", default));
        else if (status == Hangs)
            clock.CreateTimer(_ => result.SetResult(new(ProbeCode.L7TOUT, "no answer", default)), null, check.Timeout, TimeSpan.Zero);
        else
            result.SetResult(new(status < 500 ? ProbeCode.L7OK : ProbeCode.L7STS, $"status {status}", default));
        return new Probe(result.Task);
    }

    public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => throw new NotSupportedException();

    private bool TryEnd(string path, long age)
    {
        var status = StoppedAt is null ? Respond(path) : Hangs;
        if (Now - StoppedAt > HoldSeconds)
            status = 503;
        else if (status == Hangs && age >= ServerTimeoutSeconds)
            status = 504;
        if (status == Hangs && age < ClientTimeout)
            return false;
        Count(path, status);
        return true;
    }

    private void Count(string path, int status)
    {
        if (!_paths.Contains(path))
            _paths.Add(path);
        var isAsset = VisitTarget.IsAssetPath(System.Text.Encoding.ASCII.GetBytes(path));
        var target = new VisitTarget(4 * (_paths.IndexOf(path) + 1), path == "/", isAsset);
        _cell.Add(ExchangeCounter.Visits, 1);
        if (status == Hangs)
        {
            _cell.Add(ExchangeCounter.AbandonedVisits, 1);
        }
        else if (status >= 500)
        {
            _cell.Add(ExchangeCounter.FailedVisits, 1);
            _cell.Set(ExchangeCounter.LastFailure, status);
            target.CountError(_cell, _urls, "app", hasReachedServer: StoppedAt is null);
        }
        else if (status < 400)
        {
            _urls.OnSuccess(target.Url);
            target.CountSuccess(_cell, status, isStale: false);
        }
    }

    private sealed class Probe(Task<ProbeResult> result) : IProbe
    {
        public Task<ProbeResult> RunAsync(CancellationToken cancel) => result;
    }
}
