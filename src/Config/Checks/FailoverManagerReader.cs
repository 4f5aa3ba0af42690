using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Reads the keys of a check that name Sentinel or Patroni.</summary>
internal static partial class FailoverManagerReader
{
    private const int MaxSentinels = 16;

    /// <returns>Null if the check has no Sentinels.</returns>
    public static SentinelSettings? ReadSentinel(Section check, TlsSettings? tls, bool areDefaults)
    {
        var addresses = check.GetList("sentinels").Select(item => ReadAddress(check, item)).Distinct().ToImmutableArray();
        var name = check.GetMatchingText("sentinel-name", NamePattern(), "must be the name in Sentinel's line \"sentinel monitor NAME\"");
        var user = check.GetText("sentinel-user");
        var password = check.GetText("sentinel-password");
        if (addresses.Length > MaxSentinels)
            check.Reading.Fail(check.Find("sentinels")!, $"must have at most {MaxSentinels} addresses");
        if (!areDefaults && password.Length == 0 && user.Length > 0)
            check.Reading.Fail(check.Find("sentinel-user")!, "requires sentinel-password");
        if (!areDefaults && addresses.IsEmpty)
            RejectOwn(check, "requires sentinels", "sentinel-name", "sentinel-password");
        if (!areDefaults && !addresses.IsEmpty && check.GetText("role") != "primary")
            RejectOwn(check, "requires role = primary; for reads, leave out sentinels and sentinel-name", "sentinels");

        var login = new RedisProbeSettings(user.Length == 0 ? null : user, password.Length == 0 ? null : password, tls);
        return addresses.IsEmpty || check.GetText("role") != "primary" ? null : new SentinelSettings(addresses, name, login);
    }

    /// <returns>Null if the check does not query Patroni.</returns>
    public static PatroniSettings? ReadPatroni(Section check, TlsSettings tls, bool areDefaults)
    {
        var port = check.GetInt("patroni-port", 0, 65535);
        var usesTls = check.GetBool("patroni-tls");
        if (!areDefaults && usesTls && port == 0)
            RejectOwn(check, "requires patroni-port", "patroni-tls");
        if (port == 0)
            return null;
        string[] loginKeys = ["user", "password", "database"];
        var logsIn = loginKeys.Any(key => check.GetText(key).Length > 0) || check.GetText("tls") != "none";
        return new PatroniSettings(port, usesTls ? tls : null) { LogsIn = logsIn };
    }

    private static (string Host, int Port) ReadAddress(Section check, ConfigScalar item)
    {
        if (Endpoints.TryParseIPv6Endpoint(item.Text, out var v6))
            return (v6.Address.ToString(), v6.Port);
        if (!Endpoints.TryParseHostPort(item.Text, out var address))
            check.Reading.Fail(item, "must be \"HOST:PORT\", such as \"10.0.0.21:26379\"");
        return (address.Host, address.Port);
    }

    private static void RejectOwn(Section check, string rule, params string[] keys)
    {
        foreach (var value in keys.Select(check.FindOwn).OfType<ConfigValue>())
            check.Reading.Fail(value, rule);
    }

    [GeneratedRegex(@"^[^\s\p{Cc}]{1,200}\z")]
    private static partial Regex NamePattern();
}
