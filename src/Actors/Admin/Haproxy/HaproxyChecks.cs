using System.Globalization;
using System.Text.RegularExpressions;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Admin.Haproxy;

/// <summary>Computes the HAProxy statistics columns for health checks and state changes.</summary>
internal static partial class HaproxyChecks
{
    /// <summary>Returns the columns for a server.</summary>
    /// <param name="state">Null if the server's state is unknown.</param>
    public static IEnumerable<(string Column, object Value)> Of(
        BackendSettings backend, ServerSettings server, HealthMessages.BackendServer? state, TimeProvider time)
    {
        foreach (var value in Of(state?.History, time))
            yield return value;
        if (!server.Health.Track.IsEmpty)
            yield return ("tracked", string.Join('/', server.Health.Track[0].Backend, server.Health.Track[0].Server));
        if (state is null || backend.CheckOf(server) is not { } check)
            yield break;
        yield return ("chkfail", state.FailedChecks);
        // HAProxy has no result for a server in maintenance, and some tools count each passed check as a server that is up.
        if (state.Admin == AdminState.Maint)
            yield break;
        var (code, text) = EffectiveResult(state.Last);
        yield return ("check_status", code == ProbeCode.Unknown ? "INI" : code);
        yield return ("check_desc", Describe(code));
        yield return ("check_duration", Math.Round(state.Last.Duration.TotalMilliseconds));
        yield return ("check_rise", check.Rise);
        yield return ("check_fall", check.Fall);
        yield return ("check_health", GetHealthCounter(state.State, check));
        yield return ("last_chk", text);
        if (StatusCodePattern().Match(text) is { Success: true } status)
            yield return ("check_code", int.Parse(status.Groups[1].Value, CultureInfo.InvariantCulture));
    }

    /// <summary>Returns the state change columns for a server or a backend.</summary>
    public static IEnumerable<(string Column, object Value)> Of(ServerHistory? history, TimeProvider time) => history is null ? [] :
    [
        ("chkdown", history.Downs),
        ("lastchg", (long)time.GetElapsedTime(history.Changed).TotalSeconds),
        ("downtime", (long)history.DownTime(time).TotalSeconds),
    ];

    /// <summary>
    /// If another node probes the server for this node, the check code is parsed from the detail text, for example "h2: L4OK ...".
    /// </summary>
    private static (ProbeCode Code, string Text) EffectiveResult(ProbeResult last) =>
        last.Code == ProbeCode.Unknown
        && PeerResultPattern().Match(last.Detail) is { Success: true } relied
        && Enum.TryParse<ProbeCode>(relied.Groups[1].Value, out var code)
            ? (code, last.Detail)
            : (last.Code == ProbeCode.L7ROLE ? ProbeCode.L7OKC : last.Code, last.Detail);

    // HAProxy's health counter runs from 0 to rise + fall - 1. Below rise, the server is down.
    private static int GetHealthCounter(HealthState state, CheckSettings check) => state switch
    {
        HealthState.Up or HealthState.Draining or HealthState.Standby => check.Rise + check.Fall - 1,
        HealthState.GoingDown => Math.Max(check.Rise, check.Rise + check.Fall - 2),
        HealthState.GoingUp => Math.Min(1, check.Rise - 1),
        _ => 0,
    };

    private static string Describe(ProbeCode code) => code switch
    {
        ProbeCode.L4OK => "Layer4 check passed",
        ProbeCode.L4TOUT => "Layer4 timeout",
        ProbeCode.L4CON => "Layer4 connection problem",
        ProbeCode.L6OK => "Layer6 check passed",
        ProbeCode.L6TOUT => "Layer6 timeout",
        ProbeCode.L6RSP => "Layer6 invalid response",
        ProbeCode.L7OK => "Layer7 check passed",
        ProbeCode.L7OKC => "Layer7 check conditionally passed",
        ProbeCode.L7TOUT => "Layer7 timeout",
        ProbeCode.L7RSP => "Layer7 invalid response",
        ProbeCode.L7STS => "Layer7 wrong status",
        ProbeCode.PROCOK => "External check passed",
        ProbeCode.PROCTOUT => "External check timeout",
        ProbeCode.PROCERR => "External check error",
        ProbeCode.SOCKERR => "Socket error",
        _ => "Initializing",
    };

    // Matches the status code of HTTP and of protocols whose replies start with a number.
    [GeneratedRegex(@"^(?:HTTP/\S+ )?([1-5]\d\d)\b")]
    private static partial Regex StatusCodePattern();

    [GeneratedRegex(@"^[^ ]+: ([A-Z0-9]+)\b")]
    private static partial Regex PeerResultPattern();
}
