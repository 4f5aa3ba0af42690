using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>One node with one site in virtual time.</summary>
internal sealed class VirtualNode
{
    public const string Site = "shop.test", First = "10.0.0.21:80", Second = "10.0.0.22:80";

    private const int SecondsToFall = 2;

    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private readonly Dictionary<string, long> _stoppedAt = [];

    public VirtualNode(int servers)
    {
        App = new VirtualApplication(_clock);
        Pipeline = new StatusPipeline([Site], servers, App, _clock);
    }

    public StatusPipeline Pipeline { get; }

    public VirtualApplication App { get; }

    /// <summary>What the worker thinks of the first server.</summary>
    public ServerFault? Suspicion { get; set; }

    public AdminState Admin { get; set; }

    public StatusReport Status => Pipeline.Status;

    /// <summary>The level of the status in each second.</summary>
    public List<StatusLevel> Levels { get; } = [];

    public List<Alert> Messages => Pipeline.Messages;

    public List<IncidentRow> Incidents => Pipeline.ListIncidents(Site);

    /// <summary>Lets the application respond in this way from now on.</summary>
    public VirtualNode Respond(Func<string, int> status) => Do(_ => App.Respond = status);

    public VirtualNode Respond(int status) => Respond(_ => status);

    public VirtualNode Stop(string server = First) => Do(_ => _stoppedAt[server] = App.Now);

    public VirtualNode Start(string server = First) => Do(_ => _stoppedAt.Remove(server));

    public VirtualNode StepClock(int seconds) => Do(_ => _clock.Start += TimeSpan.FromSeconds(seconds));

    public VirtualNode Reload() => Do(_ => Pipeline.Monitor.Forget([Site]));

    public VirtualNode Do(Action<VirtualNode> action, int times = 1)
    {
        for (var i = 0; i < times; i++)
            action(this);
        return this;
    }

    /// <param name="paths">Separated by spaces. Each is requested once in every period.</param>
    public VirtualNode Run(int seconds, string paths = "", int period = 1)
    {
        for (var second = 0; second < seconds; second++)
        {
            _clock.AdvanceSeconds(1);
            var servers = Pipeline.Settings.Backends[0].Servers.Select(Check).ToList();
            App.StoppedAt = _stoppedAt.Count == servers.Count ? _stoppedAt.Values.Max() : null;
            App.Receive(second % period == 0 ? paths.Split(' ', StringSplitOptions.RemoveEmptyEntries) : []);
            var first = new ServerCounters(Site, servers[0].Server, 0, 0, 0, 0, 0) { Suspicion = Suspicion };
            Pipeline.Add(new([], [new(Site, 0) { Exchanges = App.Counters, Servers = [first] }]), servers);
            Levels.Add(Status.Findings[0].Level);
        }

        return this;
    }

    /// <summary>Asserts the level of the status in each of the last seconds.</summary>
    public VirtualNode Was(StatusLevel level, int seconds = 1) => Do(_ => Assert.Equal([level], Levels.TakeLast(seconds).Distinct()));

    /// <summary>Asserts that the last message has this text.</summary>
    public VirtualNode Sent(string text) => Do(_ => Assert.Contains(text, Messages.LastOrDefault()?.Title));

    private HealthMessages.BackendServer Check(ServerSettings server)
    {
        var isDown = _stoppedAt.TryGetValue(server.Address, out var since) && App.Now - since >= SecondsToFall;
        var last = new ProbeResult(ProbeCode.L4CON, "Connection refused", default);
        return new(server.Name, server.Address, 100, isDown ? HealthState.Down : HealthState.Up, last, _clock.Start.AddSeconds(since))
        {
            Admin = Admin,
        };
    }
}
