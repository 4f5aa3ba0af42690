using System.Net;
using HaActors.Config.Tls;
using HaActors.Config.Values;

namespace HaActors.Config.Nodes;

/// <summary>Reads <c>ha.admin.http</c>.</summary>
internal static class StatusPageReader
{
    // Only pages without a login use hosts, so that key says that they are meant to be open. Release 0.13 accepts both lines.
    private const string LoginRule = "protect only the REST API, so everyone who reaches the port can read the pages. Write one of these "
        + "lines:\n  ha.admin.http.viewers = [\"guest:replace-this\"]\n  ha.admin.http.hosts = [\"lb1.example.com\"]\n"
        + "The first closes the pages; use your own password. The second keeps them open, and lists a host name for browsers";

    /// <summary>Returns null if the status pages are off.</summary>
    public static StatusPageSettings? Read(Section section)
    {
        var bind = section.GetScalar("bind");
        IPEndPoint? endpoint = null;
        if (bind is { Text.Length: > 0 } && !Endpoints.TryParseBind(bind.Text, out endpoint)
            && !Endpoints.TryParseIPv6Endpoint(bind.Text, out endpoint))
        {
            section.Reading.Fail(bind, "must be \"ADDRESS:PORT\" or \"*:PORT\", in quotes, or empty");
        }
        var logins = section.GetList("auth");
        var viewers = section.GetList("viewers");
        foreach (var login in logins.Concat(viewers).Where(login => !IsLogin(login.Text)))
        {
            section.Reading.Fail(login.Path, null,
                "must be \"USER:PASSWORD\", with neither part empty and no control characters", login.Source);
        }
        var chain = section.GetScalar("certificate") is { Text.Length: > 0 } file
            ? CertificateFiles.Expand(section.Reading, file).FirstOrDefault()
            : null;
        var key = CertificateFiles.ReadKey(section, chain is null ? 0 : 1);
        var certificate = chain is null ? null : CertificateFiles.Load(section.Reading, chain, key, isPartOfConfiguration: false);
        if (certificate is not null && PemFile.ValidateManagedKeyType(certificate.KeyAlgorithm) is { } typeError)
            section.Reading.Fail(chain!, typeError);
        var hosts = section.GetList("hosts");
        foreach (var host in hosts.Where(host => host.Text != "*" && !Names.IsHostName(host.Text)))
            section.Reading.Fail(host, "must be a host name without a port, or \"*\"");
        var tokens = ApiTokenReader.Read(section, isListening: bind is { Text.Length: > 0 });
        if (!tokens.IsEmpty && logins.IsEmpty && viewers.IsEmpty && hosts.IsEmpty && IsExposed(endpoint))
            section.Reading.FailUndecided($"{section.Path}.tokens", null, LoginRule, bind!.Source);
        var aliases = section.GetList("aliases");
        foreach (var alias in aliases.Where(alias => !alias.Text.StartsWith('/')))
            section.Reading.Fail(alias, "must start with a slash");
        var hasPublicMetrics = section.GetBool("public-metrics");
        section.RejectUnknownKeys();
        return endpoint is null
            ? null
            : new StatusPageSettings(endpoint, [.. logins.Select(login => login.Text)], certificate)
            {
                Viewers = [.. viewers.Select(login => login.Text)],
                HasPublicMetrics = hasPublicMetrics,
                Tokens = tokens,
                Hosts = [.. hosts.Select(host => host.Text)],
                Aliases = [.. aliases.Select(alias => alias.Text)],
            };
    }

    private static bool IsExposed(IPEndPoint? endpoint) => endpoint is not null && !IPAddress.IsLoopback(endpoint.Address);

    public static bool IsLogin(string text) =>
        text.IndexOf(':') is var colon and > 0 && colon < text.Length - 1 && !text.Any(char.IsControl);
}
