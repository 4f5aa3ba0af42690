using System.Globalization;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>The key of an entry of <c>ha.sites</c>: a host name, <c>*.DOMAIN</c> or <c>*</c>, with an optional port.</summary>
/// <param name="Port">0 if none is written.</param>
internal sealed record SiteName(ConfigScalar Host, int Port)
{
    public bool IsForAnyHost => Host.Text == SiteSettings.AnyHost;

    public static SiteName Read(ConfigScalar key, ConfigReadContext reading)
    {
        if (key.Text.Split(':') is not [var host, var digits]
            || !ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port == 0)
        {
            return new SiteName(key.Text == SiteSettings.AnyHost ? key : ReadHost(key, reading), 0);
        }

        var name = host is "" or "*" ? key with { Text = SiteSettings.AnyHost } : ReadHost(key with { Text = host }, reading);
        return new SiteName(name, port);
    }

    /// <summary>Returns the name as clients send it: in lower case, and in Punycode if it has characters outside ASCII.</summary>
    public static ConfigScalar ReadHost(ConfigScalar host, ConfigReadContext reading)
    {
        var text = ToAscii(host.Text.ToLowerInvariant());
        if (!Names.IsHostName(text is ['*', '.', ..] ? text[2..] : text) && !Endpoints.TryParseIPv4(text, out _))
            reading.Fail(host, FindHostRule(text));
        return host with { Text = text.TrimEnd('.') };
    }

    /// <summary>Returns an entry of <see cref="SiteSettings.Hosts"/>.</summary>
    public ConfigScalar WithPort(ConfigScalar host, bool usesTls) => Port == 0 || Port == (usesTls ? 443 : 80)
        ? host
        : host with { Text = $"{(host.Text == SiteSettings.AnyHost ? "" : host.Text)}:{Port}" };

    private static string ToAscii(string name)
    {
        try
        {
            return name.All(char.IsAscii) ? name : new IdnMapping().GetAscii(name);
        }
        catch (ArgumentException)
        {
            return name;
        }
    }

    /// <summary>Shows the equivalent of the parts that a site address of Caddy can have.</summary>
    private static string FindHostRule(string text)
    {
        if (text.AsSpan().ContainsAny(", "))
            return "must be one host name; write \"example.com\" { aliases = [\"www.example.com\"] }";
        if (text.Split("://") is ["http" or "https", _])
            return "must be a host name without a scheme; for plain HTTP, write https = off";
        if (text.Contains("://", StringComparison.Ordinal))
            return "must be the host name of a web site";
        if (text.Contains('/'))
            return "must be a host name without a path; write \"example.com\" { paths { \"/api\" { to = \"10.0.0.31:8080\" } } }";
        if (text.Contains(':'))
            return "must be a host name; only the site's own name can have a port, 1-65535, which its aliases share";
        return "must be a host name or \"*.DOMAIN\"; the site \"*\" serves all other names";
    }
}
