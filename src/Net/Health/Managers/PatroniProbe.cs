using HaActors.Net.Common;
using HaActors.Net.Health.Databases;
using HaActors.Net.Health.Http;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Managers;

/// <summary>
/// Checks a PostgreSQL server through the Patroni on its host. A check with an account also logs in, but a refused login does not count
/// against the server.
/// </summary>
internal sealed class PatroniProbe : IProbe
{
    private const int Confirms = 200, Denies = 503;

    // PostgreSQL starts a process for every connection, so a reachable port is not tried with every probe.
    private static readonly TimeSpan PortInterval = TimeSpan.FromSeconds(2);

    private readonly IProbe? _login;
    private readonly HttpProbe _api;
    private readonly PortProbe _port;
    private readonly RoleCheck _role;
    private readonly RoleSettings _settings;
    private readonly TimeSpan _halfTimeout;
    private readonly TimeProvider _time;
    private readonly string _path;
    private (int Status, string Body) _response = (0, "");
    private long? _portPassedAt;

    /// <param name="login">Null if the check has no account.</param>
    public PatroniProbe(IProbe? login, RoleCheck role, CheckSettings check, PatroniSettings patroni, ProbeTarget server, TimeProvider time)
    {
        _login = login;
        _role = role;
        _time = time;
        _settings = check.Probe.Role!;
        _halfTimeout = check.EffectiveTimeout / 2;
        _path = _settings.Required switch
        {
            DatabaseRole.Replica => "/replica",
            DatabaseRole.Any => "/read-only",
            _ => "/primary",
        };
        var request = new HttpProbeSettings("GET", _path, Host: null, [new(Confirms, Confirms), new(Denies, Denies)], patroni.Tls);
        var query = check with { Probe = request, AwaitsLateResponses = false };
        _api = new HttpProbe(query, request, server with { Port = patroni.Port, SendProxy = ProxyHeader.None }, time)
        {
            OnResponse = (status, body) => _response = (status, body),
        };
        _port = new PortProbe(query with { Timeout = _halfTimeout }, server, time);
    }

    /// <summary>Compares a result for the primary role with those of the backend's other servers.</summary>
    public required Func<ProbeResult, ProbeResult> ObserveCandidate { get; init; }

    public async Task<ProbeResult> RunAsync(CancellationToken cancel)
    {
        var result = await QueryAsync(cancel).ConfigureAwait(false);
        return _settings.Required == DatabaseRole.Primary ? ObserveCandidate(result) : result;
    }

    private async Task<ProbeResult> QueryAsync(CancellationToken cancel)
    {
        var query = _api.RunAsync(cancel);
        var own = await (_login?.RunAsync(cancel) ?? ProbePortIfSilentAsync(query, cancel)).ConfigureAwait(false);
        var api = await query.ConfigureAwait(false);
        if (!api.Ok)
            return EvaluateWithoutPatroni(own).LeaveUnconfirmed(ManagerOpinion.Unavailable, $"Patroni: {api.Detail}");

        if (_login is null)
            own = await VerifyPortAsync(EvaluateResponse() with { Duration = api.Duration }, own, cancel).ConfigureAwait(false);
        else if (own.Refusal is not null)
            own = EvaluateResponse() with { Duration = api.Duration, Refusal = own.Refusal };
        return _response.Status == Confirms ? own.Confirm("Patroni") : own.Deny(ManagerOpinion.Denied, $"Patroni denies {_path}");
    }

    // Distinguishes a silent Patroni from a dead server, within the check's timeout.
    private async Task<ProbeResult> ProbePortIfSilentAsync(Task<ProbeResult> query, CancellationToken cancel)
    {
        await ((Task)query).WaitAsync(_halfTimeout, _time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return query.IsCompleted && await query.ConfigureAwait(false) is { Ok: true } api
            ? api
            : await _port.RunAsync(cancel).ConfigureAwait(false);
    }

    /// <summary>Patroni reaches its database locally, so it cannot know whether this node does.</summary>
    /// <param name="earlier">The API's result, or that of the port if the API was slow.</param>
    private async Task<ProbeResult> VerifyPortAsync(ProbeResult reported, ProbeResult earlier, CancellationToken cancel)
    {
        if (!reported.Ok || _response.Status != Confirms || (_portPassedAt is { } passed && _time.GetElapsedTime(passed) < PortInterval))
            return reported;
        var port = earlier.Code == ProbeCode.L7OK ? await _port.RunAsync(cancel).ConfigureAwait(false) : earlier;
        _portPassedAt = port.Ok ? _time.GetTimestamp() : null;
        return port.Ok ? reported : port with { Detail = ProbeText.Shorten($"database port: {port.Detail}") };
    }

    // Patroni confirms the holder of the leader key also while its server is stopped or not yet promoted, so the body counts too.
    private ProbeResult EvaluateResponse()
    {
        var status = PatroniStatus.Parse(_response.Body, _time.GetUtcNow());
        if (!status.MayBeRunning)
            return new ProbeResult(ProbeCode.L7STS, ProbeText.ToPrintable($"PostgreSQL: {status.State}"), default);
        return Evaluate(status.Replication ?? new(_settings.NeedsWrites ? ReportedRole.Primary : ReportedRole.Replica) { HidesLag = true });
    }

    private ProbeResult EvaluateWithoutPatroni(ProbeResult own)
    {
        // Only the choice of a single primary compares the servers' own reports. Patroni may have excluded any other server.
        if (own is { Refusal: null, Code: not ProbeCode.L4OK })
            return own with { IsRoleAssumed = own.Ok && _settings.Required != DatabaseRole.Primary };

        // A replica whose position is unknown stays usable for max-lag.
        var mayLag = _settings.Required == DatabaseRole.Replica && !Evaluate(new(ReportedRole.Replica)).Ok;
        return mayLag
            ? own with { Code = ProbeCode.L7STS, Detail = "lag unknown without Patroni", Manager = ManagerOpinion.Unavailable }
            : own.AssumeRole();
    }

    private ProbeResult Evaluate(ReplicationState state)
    {
        var progress = new ProbeProgress();
        var (code, detail) = _role.Evaluate(state, progress);
        return new ProbeResult(code, detail, default) { Primary = progress.Primary, IsLagging = progress.IsLagging };
    }

    // Unlike a tcp check, it closes without a reset, which PostgreSQL would log.
    private sealed class PortProbe(CheckSettings check, ProbeTarget server, TimeProvider time) : Probe(check, server, time)
    {
        protected override Task<(ProbeCode Code, string Detail)> CheckAsync(ProbeConnection connection, CancellationToken cancel) =>
            Task.FromResult((ProbeCode.L4OK, ""));
    }
}
