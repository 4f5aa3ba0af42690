using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Reads a <c>check</c> block.</summary>
internal static class CheckReader
{
    private static readonly TimeSpan MinDuration = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan MaxDuration = TimeSpan.FromHours(1);

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(1);

    // Postfix greets after two name lookups, which take 5 s each if a name server is silent. postscreen delays a new client by 6 s.
    private static readonly TimeSpan SmtpTimeout = TimeSpan.FromSeconds(12);

    private static readonly Dictionary<string, ObserveLayer> Layers = new()
    {
        ["none"] = ObserveLayer.None,
        ["layer4"] = ObserveLayer.Layer4,
        ["layer7"] = ObserveLayer.Layer7,
    };

    private static readonly Dictionary<string, (ProxyHeader? Header, bool IsKnown)> ProxyHeaders = new()
    {
        ["as-traffic"] = (null, true),
        ["none"] = (ProxyHeader.None, true),
        ["v1"] = (ProxyHeader.Version1, true),
        ["v2"] = (ProxyHeader.Version2, true),
    };

    private static readonly Dictionary<string, TrafficErrorAction> Effects = new()
    {
        ["fastinter"] = TrafficErrorAction.FastInter,
        ["fail-check"] = TrafficErrorAction.FailCheck,
        ["sudden-death"] = TrafficErrorAction.SuddenDeath,
        ["mark-down"] = TrafficErrorAction.MarkDown,
    };

    private static readonly Dictionary<string, CheckStatus> Statuses = new()
    {
        ["enabled"] = CheckStatus.Enabled,
        ["always-fail"] = CheckStatus.AlwaysFail,
        ["always-success"] = CheckStatus.AlwaysSuccess,
    };

    /// <param name="areDefaults">True for a block of defaults, which may hold the keys of any check type.</param>
    public static CheckSettings Read(Section section, bool areDefaults = false)
    {
        var probe = ProbeReader.Read(section, areDefaults);
        var inter = section.GetDuration("inter", MinDuration, MaxDuration);
        var timeout = section.GetScalar("timeout") is { Text: not "auto" } written
            ? section.GetDuration(written, MinDuration, MaxDuration, ", or the word auto")
            : (TimeSpan?)null;
        var awaitsGreeting = timeout is null && probe is MailProbeSettings { Protocol: MailProtocol.Smtp };
        var outlastsInter = section.GetScalar("outlast-inter") is { Text: "auto" }
            ? timeout > inter || awaitsGreeting
            : section.GetBool("outlast-inter");
        var isProbedLocally = section.GetScalar("probed-by") is { Text: "local" };
        return new CheckSettings(
            probe,
            inter,
            ReadIntervalOrDefault(section, "fastinter", inter),
            ReadIntervalOrDefault(section, "downinter", inter),
            timeout ?? (awaitsGreeting ? SmtpTimeout : DefaultTimeout),
            section.GetInt("rise", 1, 100),
            section.GetInt("fall", 1, 100))
        {
            Host = ReadHost(section),
            Port = section.GetInt("port", 0, 65535),
            SendProxy = section.GetChoice("send-proxy", ProxyHeaders).Header,
            MayExceedInter = outlastsInter,
            ConnectTimeout = awaitsGreeting ? DefaultTimeout : null,
            StartDelay = section.GetDuration("start-delay", TimeSpan.Zero, MaxDuration),
            Runs = section.GetInt("runs", 0, 65535),
            Status = section.GetChoice("status", Statuses),
            WarnsIfFull = section.GetBool("full-warning"),
            SpreadPercent = section.GetInt("spread-checks", 0, 50),
            ProbedBy = isProbedLocally ? 1 : section.GetInt("probed-by", 0, 100),
            IsProbedLocally = isProbedLocally,
            Observe = section.GetChoice("observe", Layers),
            ErrorLimit = section.GetInt("error-limit", 1, 1000),
            OnError = section.GetChoice("on-error", Effects),
        };
    }

    private static string? ReadHost(Section section)
    {
        if (section.GetScalar("addr") is not { Text.Length: > 0 } text)
            return null;
        if (!Endpoints.TryParseIPv4(text.Text, out _) && !Endpoints.TryParseIPv6(text.Text, out _) && !Names.IsHostName(text.Text))
            section.Reading.Fail(text, "must be an address or a host name");
        return text.Text;
    }

    /// <summary>
    /// Reads an interval such as fastinter or downinter. The literal value <c>inter</c> means the same interval as the <c>inter</c> key,
    /// which is also HAProxy's default for both.
    /// </summary>
    private static TimeSpan ReadIntervalOrDefault(Section section, string key, TimeSpan inter) => section.GetScalar(key) switch
    {
        null or { Text: "inter" } => inter,
        var scalar => section.GetDuration(scalar, MinDuration, MaxDuration, ", or the word inter"),
    };
}
