using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>An application in virtual time, as the counters of the proxy and the probes of the status see it.</summary>
internal sealed class VirtualApplication(ManualClock clock) : IProbeFactory
{
    /// <summary>The status of a request that gets no response.</summary>
    public const int Hangs = 0;

    private const int HoldSeconds = 10, ServerTimeoutSeconds = 50;

    private readonly VisitCounter _visits = new(clock);
    private readonly List<(VirtualProbe Probe, string Server)> _probes = [];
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

    public ExchangeCounters Counters => _visits.Read(_waiting.Count);

    /// <summary>Receives the requests of one second.</summary>
    public void Receive(IEnumerable<string> paths)
    {
        _waiting.AddRange(paths.Select(path => (path, Now)));
        _waiting.RemoveAll(request => TryEnd(request.Path, Now - request.SentAt));
        _probes.RemoveAll(each => TryEnd(each.Probe, each.Server));
    }

    public IProbe Create(string backend, CheckSettings check, ServerSettings server)
    {
        ProbeCount++;
        var probe = new VirtualProbe(check, Now);
        if (!TryEnd(probe, server.Address))
            _probes.Add((probe, server.Address));
        return probe;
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
        _visits.Count(path, status, age, hasReachedServer: StoppedAt is null);
        return true;
    }

    private bool TryEnd(VirtualProbe probe, string server)
    {
        var status = Respond(probe.Uri);
        if (status == 302)
            status = Respond("/login");
        if (StoppedAt is not null)
            probe.Refuse();
        else
            probe.Respond(server == BrokenServer ? 500 : status, Now);
        return probe.HasEnded;
    }
}
